using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using static Barnabas.Metadata.AccessOperation;

namespace Barnabas.Broker;

/// <summary>What is required to find and abort the transactions of others (KIP-664).</summary>
internal static class TransactionAdminAccess
{
    public static AccessRule<WriteTxnMarkersRequest> WriteTxnMarkers { get; } = new(
        static (request, message) => request.HoldsOnCluster(Alter) || request.AllowsOnCluster(ClusterAction)
            ? null
            : new WriteTxnMarkersResponse { Markers = message.Markers.ConvertAll(Refuse) },
        Permission.Cluster(ClusterAction),
        Permission.Cluster(Alter));

    public static AccessRule<ListTransactionsRequest> ListTransactions { get; } = new(
        static (request, _) =>
        {
            request.Amend<ListTransactionsResponse>(response => response.TransactionStates.RemoveAll(
                state => !request.Sees(Permission.TransactionalId(Describe), state.TransactionalId)));
            return null;
        },
        Permission.TransactionalId(Describe));

    public static AccessRule<DescribeTransactionsRequest> DescribeTransactions { get; } = new(
        static (request, message) =>
        {
            request.Amend<DescribeTransactionsResponse>(response => response.TransactionStates.ForEach(
                state => state.Topics.RemoveAll(topic => !request.Sees(Permission.Topic(Describe), topic.Topic))));
            return DeniedItems.Refuse(
                request,
                message.TransactionalIds,
                id => request.ErrorOf(Permission.TransactionalId(Describe), id),
                static (DescribeTransactionsResponse response, string id, short error) =>
                    response.TransactionStates.Add(new() { TransactionalId = id, ErrorCode = error }));
        },
        Permission.TransactionalId(Describe),
        Permission.Topic(Describe));

    public static AccessRule<DescribeProducersRequest> DescribeProducers { get; } = new(
        static (request, message) => DeniedItems.Refuse(
            request,
            message.Topics,
            topic => request.ErrorOf(Permission.Topic(Read), topic.Name),
            static (DescribeProducersResponse response, DescribeProducersRequest.TopicRequest topic, short error) =>
                response.Topics.Add(new()
                {
                    Name = topic.Name,
                    Partitions = topic.PartitionIndexes.ConvertAll(index =>
                        new DescribeProducersResponse.PartitionResponse { PartitionIndex = index, ErrorCode = error }),
                })),
        Permission.Topic(Read));

    private static WriteTxnMarkersResponse.WritableTxnMarkerResult Refuse(
        WriteTxnMarkersRequest.WritableTxnMarker marker) => new()
        {
            ProducerId = marker.ProducerId,
            Topics = marker.Topics.ConvertAll(static topic => new WriteTxnMarkersResponse.WritableTxnMarkerTopicResult
            {
                Name = topic.Name,
                Partitions = topic.PartitionIndexes.ConvertAll(static index =>
                    new WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult
                    {
                        PartitionIndex = index,
                        ErrorCode = (short)ErrorCode.ClusterAuthorizationFailed,
                    }),
            }),
        };
}
