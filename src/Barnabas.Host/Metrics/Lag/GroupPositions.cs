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

    /// <summary>The positions of classic, consumer and streams groups.</summary>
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
            await Send<OffsetFetchResponse>(reply => groups.FetchOffsets(request, Context, reply));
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
        Countdown responses = new(answered.SetResult);
        Read([.. positions.Select(static position => position.Partition).Distinct()
            .Select(id => (id, responses.Expect<(ErrorCode, Offset)>(static _ => { })))]);
        responses.Close();
        await answered.Task;
        return positions.ConvertAll(position => position with { End = EndOf(position.Partition) });
    }

    /// <summary>The positions of share groups, in the partitions from which they have fetched.</summary>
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

        DescribeShareGroupOffsetsResponse response = await Send<DescribeShareGroupOffsetsResponse>(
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
        leaders.Read(
            [.. partitions.Select(requested => (requested.Partition, Remember(requested.Partition) + requested.Done))]);

    public void ReadEpochEnds(
        LeaderEpoch epoch,
        IReadOnlyList<(TopicPartition Partition, Action<(ErrorCode Error, LeaderEpoch Epoch, Offset End)> Done)>
            requested) =>
        leaders.ReadEpochEnds(epoch, requested);

    private static Task<TResponse> Send<TResponse>(Action<IReplyTo<TResponse>> send)
    {
        Reply<TResponse> reply = new();
        send(reply);
        return reply.Task;
    }

    private async Task<List<string>> ListAsync(bool shareGroups)
    {
        ListGroupsResponse listed =
            await Send<ListGroupsResponse>(reply => groups.ListGroups(new ListGroupsRequest(), reply));
        return
        [
            .. listed.Groups
                .Where(group => group.GroupType.Equals("share", StringComparison.OrdinalIgnoreCase) == shareGroups)
                .Take(GroupsMax)
                .Select(static group => group.GroupId),
        ];
    }

    private Action<(ErrorCode Error, Offset End)> Remember(TopicPartition partition) => result =>
    {
        if (result.Error == ErrorCode.None)
        {
            _ends[partition] = result.End.Value;
        }
    };

    private long? EndOf(TopicPartition partition) => _ends.TryGetValue(partition, out long end) ? end : null;

    private sealed class Reply<TResponse>()
        : TaskCompletionSource<TResponse>(TaskCreationOptions.RunContinuationsAsynchronously), IReplyTo<TResponse>
    {
        void IReplyTo<TResponse>.Reply(TResponse response) => SetResult(response);
    }
}
