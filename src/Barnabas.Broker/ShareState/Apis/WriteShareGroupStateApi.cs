using Barnabas.Coordination;
using Barnabas.Kernel;

using StateRequest = Barnabas.Protocol.WriteShareGroupStateRequest;
using StateResponse = Barnabas.Protocol.WriteShareGroupStateResponse;

namespace Barnabas.Broker;

/// <summary>WriteShareGroupState (85). Version 1 has the count of KIP-1226.</summary>
internal sealed class WriteShareGroupStateApi
    : ShareStateMapping<StateRequest, StateResponse, StateRequest.PartitionData, StateResponse.PartitionResult>
{
    public override ShareStateOperationKind Kind => ShareStateOperationKind.Write;

    protected override StateRequest NewRequest(string groupId) => new() { GroupId = groupId };

    protected override void AddTopic(StateRequest request, Uuid id, List<StateRequest.PartitionData> partitions) =>
        request.Topics.Add(new() { TopicId = id, Partitions = partitions });

    protected override void AddTopic(StateResponse response, Uuid id, List<StateResponse.PartitionResult> partitions) =>
        response.Results.Add(new() { TopicId = id, Partitions = partitions });

    protected override IEnumerable<(string, Uuid, List<StateRequest.PartitionData>)> TopicsOf(StateRequest request) =>
        request.Topics.Select(topic => (request.GroupId, topic.TopicId, topic.Partitions));

    protected override IEnumerable<(Uuid, List<StateResponse.PartitionResult>)> TopicsOf(StateResponse response) =>
        response.Results.Select(static topic => (topic.TopicId, topic.Partitions));

    protected override StateRequest.PartitionData Write(int partition, ShareStateUpdate arguments) => new()
    {
        Partition = partition,
        StateEpoch = arguments.StateEpoch,
        LeaderEpoch = arguments.LeaderEpoch,
        StartOffset = arguments.StartOffset,
        DeliveryCompleteCount = arguments.DeliveryCompleteCount,
        StateBatches =
        [
            .. arguments.Batches.Select(static batch => new StateRequest.StateBatch
            {
                FirstOffset = batch.FirstOffset,
                LastOffset = batch.LastOffset,
                DeliveryState = (sbyte)batch.State,
                DeliveryCount = batch.DeliveryCount,
            }),
        ],
    };

    protected override StateResponse.PartitionResult Write(int partition, ShareStateResult result) => new()
    {
        Partition = partition,
        ErrorCode = (short)result.Error,
        ErrorMessage = result.Message,
    };

    protected override (int Partition, ShareStateUpdate Arguments) Read(StateRequest.PartitionData data) =>
        (data.Partition, new ShareStateUpdate(
            data.StateEpoch,
            data.LeaderEpoch,
            data.StartOffset,
            data.DeliveryCompleteCount,
            [
                .. data.StateBatches.Select(static batch => new ShareStateBatch(
                    batch.FirstOffset, batch.LastOffset, (DeliveryState)batch.DeliveryState, batch.DeliveryCount)),
            ]));

    protected override (int Partition, ShareStateResult Result) Read(StateResponse.PartitionResult result) =>
        (result.Partition, ResultOf(result.ErrorCode, result.ErrorMessage));
}
