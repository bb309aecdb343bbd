using Barnabas.Kernel;
using MeasuredLog = Barnabas.Protocol.DescribeClusterResponse.MeasuredLog;

namespace Barnabas.Operations;

/// <summary>
/// Finds the in-sync replicas of a partition that lack records without knowing it, such as a copy of a replica with a
/// gap (I-120). Complete replicas have the same bytes between two offsets, unless they were compacted. Their logs
/// begin and end at different offsets, so each round narrows the range to what all of them have. Pure.
/// </summary>
internal sealed class LogComparison(TopicPartition partition, int[] brokers)
{
    public TopicPartition Partition => partition;

    /// <summary>Those whose replicas are compared.</summary>
    public IReadOnlyList<int> Brokers { get; private set; } = brokers;

    /// <summary>The range for the next round.</summary>
    public (long From, long To) Range { get; private set; } = (0, long.MaxValue);

    /// <summary>What the brokers have measured in the last round.</summary>
    public IReadOnlyDictionary<int, MeasuredLog> Logs { get; private set; } = new Dictionary<int, MeasuredLog>();

    /// <summary>What they have measured in the first round; null before it.</summary>
    public IReadOnlyDictionary<int, MeasuredLog>? WholeLogs { get; private set; }

    /// <summary>The brokers that have fewer bytes than another one; null until the comparison has ended.</summary>
    public IReadOnlyList<int>? Shorter { get; private set; }

    /// <summary>
    /// The comparisons for the partitions whose replicas differ in size, the largest differences first, because the
    /// time may not suffice for all.
    /// </summary>
    public static IEnumerable<LogComparison> For(ClusterStatus cluster, IReadOnlySet<int> brokers) =>
        from partition in cluster.Partitions()
        let replicas = partition.Replicas
            .Where(replica => replica is { IsInSync: true, Bytes: not null, Reason: null }
                && brokers.Contains(replica.Broker))
            .ToArray()
        let difference = replicas.Max(static replica => replica.Bytes) - replicas.Min(static replica => replica.Bytes)
        where difference > 0
        orderby difference descending
        select new LogComparison(partition.Id, [.. replicas.Select(static replica => replica.Broker)]);

    /// <summary>Takes the result of a round.</summary>
    /// <param name="find">What a broker has measured; null if it has left the log out.</param>
    /// <returns>The brokers that have not measured it, and so drop out.</returns>
    public IReadOnlyList<int> Take(Func<int, MeasuredLog?> find)
    {
        (int Broker, MeasuredLog Log)[] measured =
            [.. from id in Brokers let log = find(id) where log is { Bytes: >= 0 } select (id, log)];
        int[] dropped = [.. Brokers.Except(measured.Select(static item => item.Broker))];
        Brokers = [.. measured.Select(static item => item.Broker)];
        Logs = measured.ToDictionary();
        WholeLogs ??= Logs;
        Range = measured.Length < 2
            ? default
            : (measured.Max(static item => item.Log.From), measured.Min(static item => item.Log.To));
        if (Range.From >= Range.To)
        {
            Shorter = [];
        }
        else if (measured.All(item => (item.Log.From, item.Log.To) == Range))
        {
            long most = measured.Max(static item => item.Log.Bytes);
            Shorter = [.. measured.Where(item => item.Log.Bytes < most).Select(static item => item.Broker)];
        }

        return dropped;
    }
}
