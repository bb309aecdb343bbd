using Barnabas.Coordination;
using Barnabas.Kernel;

using Asked = Barnabas.Protocol.WriteShareGroupStateRequest;
using Told = Barnabas.Protocol.WriteShareGroupStateResponse;

namespace Barnabas.Broker;

/// <summary>WriteShareGroupState (85). Version 1 has the count of KIP-1226.</summary>
internal sealed class WriteShareGroupStateApi : ShareStateApi<Asked, Told>
{
    public override ShareStateOperationKind Kind => ShareStateOperationKind.Write;

    protected override Asked Request(string groupId, IEnumerable<IGrouping<Uuid, ShareStateEntry>> topics) => new()
    {
        GroupId = groupId,
        Topics =
        [
            .. topics.Select(static topic =>
                new Asked.WriteStateData { TopicId = topic.Key, Partitions = [.. topic.Select(Write)] }),
        ],
    };

    protected override IEnumerable<IEnumerable<ShareStateEntry>> Topics(Asked request) =>
        request.Topics.Select(topic => topic.Partitions.Select(asked => new ShareStateEntry(
            new SharePartitionKey(request.GroupId, topic.TopicId, asked.Partition), Read(asked))));

    protected override Told Response(IEnumerable<IGrouping<Uuid, ShareStateAnswer>> topics) => new()
    {
        Results =
        [
            .. topics.Select(static topic =>
                new Told.WriteStateResult { TopicId = topic.Key, Partitions = [.. topic.Select(Write)] }),
        ],
    };

    protected override IEnumerable<ShareStateAnswer> Answers(Told response) =>
        response.Results.SelectMany(static topic => topic.Partitions.Select(told =>
            new ShareStateAnswer(topic.TopicId, told.Partition, ResultOf(told.ErrorCode, told.ErrorMessage))));

    private static Asked.PartitionData Write(ShareStateEntry entry) => new()
    {
        Partition = entry.Key.Partition,
        StateEpoch = entry.Arguments.StateEpoch,
        LeaderEpoch = entry.Arguments.LeaderEpoch,
        StartOffset = entry.Arguments.StartOffset,
        DeliveryCompleteCount = entry.Arguments.DeliveryCompleteCount,
        StateBatches =
        [
            .. entry.Arguments.Batches.Select(static batch => new Asked.StateBatch
            {
                FirstOffset = batch.FirstOffset,
                LastOffset = batch.LastOffset,
                DeliveryState = (sbyte)batch.State,
                DeliveryCount = batch.DeliveryCount,
            }),
        ],
    };

    private static Told.PartitionResult Write(ShareStateAnswer answer) => new()
    {
        Partition = answer.Partition,
        ErrorCode = (short)answer.Result.Error,
        ErrorMessage = answer.Result.Message,
    };

    private static ShareStateUpdate Read(Asked.PartitionData asked) => new(
        asked.StateEpoch,
        asked.LeaderEpoch,
        asked.StartOffset,
        asked.DeliveryCompleteCount,
        [
            .. asked.StateBatches.Select(static batch => new ShareStateBatch(
                batch.FirstOffset, batch.LastOffset, (DeliveryState)batch.DeliveryState, batch.DeliveryCount)),
        ]);
}
