using Barnabas.Protocol;
using static Barnabas.Operations.Wording;
using MeasuredLog = Barnabas.Protocol.DescribeClusterResponse.MeasuredLog;

namespace Barnabas.Operations;

/// <summary>Decides by a <see cref="LogComparison"/> whether a replica may be removed (I-121). Pure.</summary>
internal static class RemovalRule
{
    public const string Repair = "see docs/recover/damage.md#deleted-segment-files";

    /// <param name="comparison">Has ended, or has run out of rounds.</param>
    public static RemovalVerdict Decide(ReplicaPair pair, LogComparison comparison, LogCheckReader checks)
    {
        int[] kept = Array.FindAll(pair.Kept, broker => !checks.LacksFiles(broker, pair.Id));
        if (kept.Length == 0)
        {
            return new RemovalVerdict.Refuse(
                $"segment files are missing on {Nodes("broker", pair.Kept)}. Repair that first; {Repair}");
        }

        IReadOnlyDictionary<int, MeasuredLog> logs = comparison.Logs;
        long compactedTo = logs.Values.Select(static log => log.CompactedTo).DefaultIfEmpty().Max();

        // Followers delete what precedes the start of their leader, so no successor may have lost its oldest segments.
        if (pair.Removed == pair.Partition.Leader
            && comparison.WholeLogs is { } whole
            && whole.GetValueOrDefault(pair.Removed)?.UnexpiredFrom is >= 0 and long unexpired
            && Array.FindAll(kept, broker => whole.GetValueOrDefault(broker)?.LogStart > unexpired) is [_, ..] late)
        {
            return new RemovalVerdict.Read(late, long.MaxValue, compactedTo) { UnexpiredFrom = unexpired };
        }

        int[] measured = Array.FindAll(kept, logs.ContainsKey);
        if (!logs.TryGetValue(pair.Removed, out MeasuredLog? own) || measured.Length == 0 || comparison.Shorter is null)
        {
            // Apache Kafka measures nothing, and a fenced broker is not asked.
            return checks.ResultOf(pair.Removed) is not (null or LogCheckResult.Unsupported)
                && kept.Any(broker => checks.ResultOf(broker) is not (null or LogCheckResult.Unsupported))
                    ? new RemovalVerdict.Read(kept, long.MaxValue, compactedTo)
                : pair.BytesOf(pair.Removed) > kept.Max(pair.BytesOf)
                    ? new RemovalVerdict.Read(kept, long.MaxValue, compactedTo) { IsSampled = true }
                : new RemovalVerdict.Allow();
        }

        (long from, long to) = comparison.Range;
        long surplus = from < to ? own.Bytes - measured.Max(broker => logs[broker].Bytes) : 0;
        if (surplus > 0)
        {
            return new RemovalVerdict.Refuse(
                DescribeMissing(pair.Removed, measured, $"between the offsets {from} and {to}"));
        }

        // A replica with a gap of its own may still have records that the others lack.
        return surplus < 0 || own.GapEnd > own.From || checks.LacksFiles(pair.Removed, pair.Id)
                ? new RemovalVerdict.Read(kept, long.MaxValue, compactedTo)
            : compactedTo > 0 && !measured.Any(broker => pair.BytesOf(broker) == pair.BytesOf(pair.Removed))
                ? new RemovalVerdict.Read(kept, compactedTo, compactedTo)
            : new RemovalVerdict.Allow();
    }

    public static string DescribeMissing(int removed, int[] kept, string where) =>
        $"broker {removed} has records that {Nodes("broker", kept)} {Verb(kept.Length, "lacks", "lack")}, {where}. "
        + "If the topic was compacted until Apache Kafka or an earlier release ended that, compaction may have removed "
        + "them, and reassign-partitions can make the move. Otherwise copy the incomplete replicas again while it "
        + $"leads; {Repair}";
}
