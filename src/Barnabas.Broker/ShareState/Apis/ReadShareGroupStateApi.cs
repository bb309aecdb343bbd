using Barnabas.Coordination;
using Barnabas.Kernel;

using StateRequest = Barnabas.Protocol.ReadShareGroupStateRequest;
using StateResponse = Barnabas.Protocol.ReadShareGroupStateResponse;

namespace Barnabas.Broker;

/// <summary>ReadShareGroupState (84). Sent by the leader of a partition.</summary>
internal sealed class ReadShareGroupStateApi
    : ShareStateMapping<StateRequest, StateResponse, StateRequest.PartitionData, StateResponse.PartitionResult>
{
    public override ShareStateOperationKind Kind => ShareStateOperationKind.Read;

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
        LeaderEpoch = arguments.LeaderEpoch,
        LogEpochs =
        [
            .. (arguments.History?.Epochs ?? []).Select(static epoch =>
                new StateRequest.LogEpoch { Epoch = epoch.Epoch, StartOffset = epoch.StartOffset }),
        ],
    };

    protected override StateResponse.PartitionResult Write(int partition, ShareStateResult result) => new()
    {
        Partition = partition,
        ErrorCode = (short)result.Error,
        ErrorMessage = result.Message,
        StateEpoch = result.StateEpoch,
        StartOffset = result.StartOffset,
        TruncatedAt = result.TruncatedAt,
        StateBatches =
        [
            .. result.Batches.Select(static batch => new StateResponse.StateBatch
            {
                FirstOffset = batch.FirstOffset,
                LastOffset = batch.LastOffset,
                DeliveryState = (sbyte)batch.State,
                DeliveryCount = batch.DeliveryCount,
            }),
        ],
    };

    protected override (int Partition, ShareStateUpdate Arguments) Read(StateRequest.PartitionData data) =>
        (data.Partition, ShareStateUpdate.None with
        {
            LeaderEpoch = data.LeaderEpoch,
            History =
                LogHistory.Of(data.LogEpochs.Select(static epoch => new LogEpoch(epoch.Epoch, epoch.StartOffset))),
        });

    protected override (int Partition, ShareStateResult Result) Read(StateResponse.PartitionResult result) =>
        (result.Partition, ResultOf(result.ErrorCode, result.ErrorMessage) with
        {
            StateEpoch = result.StateEpoch,
            StartOffset = result.StartOffset,
            TruncatedAt = result.TruncatedAt,
            Batches =
            [
                .. result.StateBatches.Select(static batch => new ShareStateBatch(
                    batch.FirstOffset, batch.LastOffset, (DeliveryState)batch.DeliveryState, batch.DeliveryCount)),
            ],
        });
}
