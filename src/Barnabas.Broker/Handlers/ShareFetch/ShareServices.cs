using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>What the requests of share consumers work with.</summary>
/// <param name="BytesMax"><c>fetch.max.bytes</c>.</param>
internal sealed record ShareServices(
    ShareDelivery Delivery, ClusterView Cluster, LocalTopics Topics, TrafficCounters Traffic, int BytesMax)
{
    public static Permission ReadTopic { get; } = Permission.Topic(AccessOperation.Read);

    /// <summary>Finds a partition that the client may read and this broker leads, or else the error.</summary>
    public ErrorCode Resolve(Request request, TopicIdPartition id, out Partition? partition)
    {
        partition = Topics.TryFind(id.TopicId, out LocalTopic? topic) ? topic.Find(id.Partition) : null;
        ErrorCode error = Authorize(request, id.TopicId, topic);
        if (error != ErrorCode.None)
        {
            return error;
        }

        return partition?.CheckServing(LeaderEpoch.None)
            ?? new AbsentPartitions(Cluster, id.TopicId, default).ErrorOf(id.Partition, out _);
    }

    private static ErrorCode Authorize(Request request, Uuid id, LocalTopic? topic)
    {
        if (request.Authorizer is null)
        {
            return ErrorCode.None;
        }

        if (topic is null)
        {
            return request.ErrorOfTopic(AccessOperation.Read, "", id);
        }

        return request.Allows(ReadTopic, topic.NameUtf8.Span) ? ErrorCode.None : ReadTopic.Error;
    }
}
