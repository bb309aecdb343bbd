using Barnabas.Coordination;
using Barnabas.Kernel;

using Asked = Barnabas.Protocol.InitializeShareGroupStateRequest;
using Told = Barnabas.Protocol.InitializeShareGroupStateResponse;

namespace Barnabas.Broker;

/// <summary>InitializeShareGroupState (83). Sent by group coordinators.</summary>
internal sealed class InitializeShareGroupStateApi : ShareStateApi<Asked, Told>
{
    public override ShareStateOperationKind Kind => ShareStateOperationKind.Initialize;

    protected override Asked Request(string groupId, IEnumerable<IGrouping<Uuid, ShareStateEntry>> topics) => new()
    {
        GroupId = groupId,
        Topics =
        [
            .. topics.Select(static topic =>
                new Asked.InitializeStateData { TopicId = topic.Key, Partitions = [.. topic.Select(Write)] }),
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
                new Told.InitializeStateResult { TopicId = topic.Key, Partitions = [.. topic.Select(Write)] }),
        ],
    };

    protected override IEnumerable<ShareStateAnswer> Answers(Told response) =>
        response.Results.SelectMany(static topic => topic.Partitions.Select(told =>
            new ShareStateAnswer(topic.TopicId, told.Partition, ResultOf(told.ErrorCode, told.ErrorMessage))));

    private static Asked.PartitionData Write(ShareStateEntry entry) => new()
    {
        Partition = entry.Key.Partition,
        StateEpoch = entry.Arguments.StateEpoch,
        StartOffset = entry.Arguments.StartOffset,
    };

    private static Told.PartitionResult Write(ShareStateAnswer answer) => new()
    {
        Partition = answer.Partition,
        ErrorCode = (short)answer.Result.Error,
        ErrorMessage = answer.Result.Message,
    };

    private static ShareStateUpdate Read(Asked.PartitionData asked) =>
        ShareStateUpdate.None with { StateEpoch = asked.StateEpoch, StartOffset = asked.StartOffset };
}
