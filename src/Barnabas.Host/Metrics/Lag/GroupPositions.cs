using System.Collections.Concurrent;
using Barnabas.Coordination;
using Barnabas.Protocol;

namespace Barnabas.Host;

/// <summary>
/// Asks this broker's coordinator for the offsets of its groups, and then the leaders for the ends of those partitions.
/// The responses are processed on the thread pool, so that the coordinator is not held up. Used once.
/// </summary>
internal sealed class GroupPositions(GroupCoordinator groups, IPartitionEnds leaders) : IPartitionEnds
{
    /// <summary>The maximum number of share groups, and of other groups. It bounds the work of one scrape.</summary>
    private const int GroupsMax = 1000;

    // The first version with several groups.
    private static readonly RequestContext Context = new(ApiVersion: 8, "metrics", "");

    private readonly ConcurrentDictionary<TopicPartition, long> _ends = new();

    /// <summary>Those of classic, consumer and streams groups.</summary>
    public async Task<List<GroupPosition>> ReadCommittedAsync()
    {
        OffsetFetchRequest request = new()
        {
            Groups = (await ListAsync(shareGroups: false)).ConvertAll(static id =>
                new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = id, Topics = null }),
        };
        if (request.Groups.Count == 0)
        {
            return [];
        }

        OffsetFetchResponse response =
            await Ask<OffsetFetchResponse>(reply => groups.FetchOffsets(request, Context, reply));
        List<GroupPosition> positions =
        [
            .. from fetched in response.Groups
               from topic in fetched.Topics
               from committed in topic.Partitions
               where committed.CommittedOffset >= 0
               select new GroupPosition(
                   fetched.GroupId, new(topic.Name, committed.PartitionIndex), committed.CommittedOffset, End: null),
        ];

        TaskCompletionSource answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Countdown answers = new(answered.SetResult);
        Read([.. positions.Select(static one => one.Partition).Distinct()
            .Select(id => (id, answers.Expect<(ErrorCode, Offset)>(static _ => { })))]);
        answers.Close();
        await answered.Task;
        return positions.ConvertAll(one => one with { End = EndOf(one.Partition) });
    }

    /// <summary>Those of share groups, in the partitions from which they have fetched.</summary>
    public async Task<List<GroupPosition>> ReadSharedAsync()
    {
        DescribeShareGroupOffsetsRequest request = new()
        {
            Groups = (await ListAsync(shareGroups: true)).ConvertAll(static id =>
                new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup
                {
                    GroupId = id,
                    Topics = null,
                }),
        };
        if (request.Groups.Count == 0)
        {
            return [];
        }

        DescribeShareGroupOffsetsResponse response = await Ask<DescribeShareGroupOffsetsResponse>(
            reply => groups.DescribeShareGroupOffsets(request, this, reply));
        return
        [
            .. from described in response.Groups
               from topic in described.Topics
               from state in topic.Partitions
               where state.StartOffset >= 0 || state.ErrorCode != 0
               let id = new TopicPartition(topic.TopicName, state.PartitionIndex)
               let end = EndOf(id)
               let completed = state.Lag >= 0 ? Math.Max(0, (end ?? 0) - state.StartOffset - state.Lag) : 0
               select new GroupPosition(described.GroupId, id, state.StartOffset, end, completed),
        ];
    }

    /// <summary>Remembers the ends, because the description of a share group contains only its lag.</summary>
    public void Read(
        IReadOnlyList<(TopicPartition Partition, Action<(ErrorCode Error, Offset End)> Done)> partitions) =>
        leaders.Read([.. partitions.Select(asked => (asked.Partition, Remember(asked.Partition) + asked.Done))]);

    public void ReadEpochEnds(
        LeaderEpoch epoch,
        IReadOnlyList<(TopicPartition Partition, Action<(ErrorCode Error, LeaderEpoch Epoch, Offset End)> Done)> asked)
        => leaders.ReadEpochEnds(epoch, asked);

    private static Task<TResponse> Ask<TResponse>(Action<IReplyTo<TResponse>> send)
    {
        Reply<TResponse> reply = new();
        send(reply);
        return reply.Task;
    }

    private async Task<List<string>> ListAsync(bool shareGroups)
    {
        ListGroupsResponse listed =
            await Ask<ListGroupsResponse>(reply => groups.ListGroups(new ListGroupsRequest(), reply));
        return
        [
            .. listed.Groups
                .Where(group => group.GroupType.Equals("share", StringComparison.OrdinalIgnoreCase) == shareGroups)
                .Take(GroupsMax)
                .Select(static group => group.GroupId),
        ];
    }

    private Action<(ErrorCode Error, Offset End)> Remember(TopicPartition partition) => answer =>
    {
        if (answer.Error == ErrorCode.None)
        {
            _ends[partition] = answer.End.Value;
        }
    };

    private long? EndOf(TopicPartition partition) => _ends.TryGetValue(partition, out long end) ? end : null;

    private sealed class Reply<TResponse>()
        : TaskCompletionSource<TResponse>(TaskCreationOptions.RunContinuationsAsynchronously), IReplyTo<TResponse>
    {
        void IReplyTo<TResponse>.Reply(TResponse response) => SetResult(response);
    }
}
