using Barnabas.Coordination;
using Barnabas.Kernel;

using StateRequest = Barnabas.Protocol.ReadShareGroupStateSummaryRequest;
using StateResponse = Barnabas.Protocol.ReadShareGroupStateSummaryResponse;

namespace Barnabas.Broker;

/// <summary>ReadShareGroupStateSummary (87). Version 1 has the count of KIP-1226.</summary>
internal sealed class ReadShareGroupStateSummaryApi
    : ShareStateMapping<StateRequest, StateResponse, StateRequest.PartitionData, StateResponse.PartitionResult>
{
    public override ShareStateOperationKind Kind => ShareStateOperationKind.ReadSummary;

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
    };

    protected override StateResponse.PartitionResult Write(int partition, ShareStateResult result) => new()
    {
        Partition = partition,
        ErrorCode = (short)result.Error,
        ErrorMessage = result.Message,
        StateEpoch = result.StateEpoch,
        LeaderEpoch = result.LeaderEpoch,
        StartOffset = result.StartOffset,
        DeliveryCompleteCount = result.DeliveryCompleteCount,
        LogEpochs =
        [
            .. (result.History?.Epochs ?? []).Select(static epoch =>
                new StateResponse.LogEpoch { Epoch = epoch.Epoch, StartOffset = epoch.StartOffset }),
        ],
        CompleteBatches =
        [
            .. result.Batches.Select(static batch =>
                new StateResponse.CompleteBatch { FirstOffset = batch.FirstOffset, LastOffset = batch.LastOffset }),
        ],
    };

    protected override (int Partition, ShareStateUpdate Arguments) Read(StateRequest.PartitionData data) =>
        (data.Partition, ShareStateUpdate.None);

    protected override (int Partition, ShareStateResult Result) Read(StateResponse.PartitionResult result) =>
        (result.Partition, ResultOf(result.ErrorCode, result.ErrorMessage) with
        {
            StateEpoch = result.StateEpoch,
            LeaderEpoch = result.LeaderEpoch,
            StartOffset = result.StartOffset,
            DeliveryCompleteCount = result.DeliveryCompleteCount,
            History = LogHistory.Of(
                result.LogEpochs.Select(static epoch => new LogEpoch(epoch.Epoch, epoch.StartOffset))),
            Batches =
            [
                .. result.CompleteBatches.Select(static batch =>
                    new ShareStateBatch(batch.FirstOffset, batch.LastOffset, DeliveryState.Archived, 0)),
            ],
        });
}
