namespace Barnabas.Coordination;

/// <summary>
/// Counters of groups for metrics, with the names of Kafka's (<c>kafka.server:type=group-coordinator-metrics</c>).
/// Thread-safe.
/// </summary>
public sealed class GroupCounters
{
    private const int Kinds = (int)GroupKind.Streams + 1;
    private const int States = (int)EpochGroupState.NotReady + 1;

    private readonly long[] _counts = new long[(int)Count.Groups + (Kinds * States)];
    private GroupCounters? _total;

    private enum Count
    {
        Offsets,
        OffsetCommits,
        OffsetExpirations,
        OffsetDeletions,
        CompletedRebalances,
        ExpiredSessions,

        // A counter for each kind of group.
        Rebalances,

        // A counter for each kind of group and each state.
        Groups = Rebalances + Kinds,
    }

    /// <summary><c>offset-commit-count</c>: the number of offsets committed.</summary>
    public long OffsetCommits => Read(Count.OffsetCommits);

    /// <summary><c>offset-expiration-count</c>.</summary>
    public long OffsetExpirations => Read(Count.OffsetExpirations);

    /// <summary><c>offset-deletion-count</c>: on request, or because the topic was deleted.</summary>
    public long OffsetDeletions => Read(Count.OffsetDeletions);

    /// <summary><c>group-completed-rebalance-count</c>: the number of generations that became stable.</summary>
    public long CompletedRebalances => Read(Count.CompletedRebalances);

    /// <summary>The number of members whose session has expired.</summary>
    public long ExpiredSessions => Read(Count.ExpiredSessions);

    /// <summary><c>NumOffsets</c>, of <c>kafka.coordinator.group:type=GroupMetadataManager</c>.</summary>
    public long Offsets => Read(Count.Offsets);

    /// <summary><c>NumGroupsEmpty</c>, and the same for the other states.</summary>
    public long Groups(ClassicGroupState state) => Read(Count.Groups + (int)state);

    /// <summary><c>group-count</c> with this protocol; for classic groups also <c>NumGroups</c>.</summary>
    public long Groups(GroupKind kind = GroupKind.Classic) => Sum(First(kind));

    /// <summary><c>consumer-group-count</c> by state, and the same for share and streams groups.</summary>
    public long Groups(GroupKind kind, EpochGroupState state) => Read(First(kind) + (int)state);

    /// <summary><c>consumer-group-rebalance-count</c>, and the same for share and streams groups.</summary>
    public long Rebalances(GroupKind kind) => Read(Count.Rebalances + (int)kind);

    internal void CountCommits(int count) => Add(Count.OffsetCommits, count);

    internal void CountExpirations(int count) => Add(Count.OffsetExpirations, count);

    internal void CountDeletions(int count) => Add(Count.OffsetDeletions, count);

    internal void CountCompletedRebalance() => Add(Count.CompletedRebalances, 1);

    internal void CountExpiredSession() => Add(Count.ExpiredSessions, 1);

    internal void CountGroup(ClassicGroupState state, int change) => Add(Count.Groups + (int)state, change);

    internal void CountGroup(GroupKind kind, EpochGroupState state, int change) =>
        Add(First(kind) + (int)state, change);

    internal void CountRebalance(GroupKind kind) => Add(Count.Rebalances + (int)kind, 1);

    internal void CountOffset(int change) => Add(Count.Offsets, change);

    /// <summary>
    /// Adds these counters to those of all shards, and from now on whatever they count. Before that, a shard can count
    /// on another thread.
    /// </summary>
    internal void AddTo(GroupCounters total)
    {
        _total = total;
        for (int i = 0; i < _counts.Length; i++)
        {
            total.Add((Count)i, _counts[i]);
        }
    }

    private static Count First(GroupKind kind) => Count.Groups + ((int)kind * States);

    private long Read(Count counter) => Volatile.Read(ref _counts[(int)counter]);

    private long Sum(Count first)
    {
        long sum = 0;
        for (int i = 0; i < States; i++)
        {
            sum += Read(first + i);
        }

        return sum;
    }

    private void Add(Count counter, long count)
    {
        Interlocked.Add(ref _counts[(int)counter], count);
        _total?.Add(counter, count);
    }
}
