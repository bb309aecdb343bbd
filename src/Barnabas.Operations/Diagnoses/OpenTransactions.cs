using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>The open transactions of some partitions, the oldest first.</summary>
/// <param name="Gap">Why some partitions were not checked; null if all with a leader were.</param>
internal sealed record OpenTransactions(IReadOnlyList<TransactionStatus> Open, string? Gap)
{
    /// <summary>Most transactions end much sooner.</summary>
    private static readonly TimeSpan LongOpen = TimeSpan.FromSeconds(10);

    /// <summary>The default of <c>transaction.max.timeout.ms</c>.</summary>
    public static readonly TimeSpan TimeoutMax = TimeSpan.FromMinutes(15);

    private const int FindingsMax = 10;

    /// <summary>One finding for each producer.</summary>
    public IEnumerable<HealthFinding> Findings(ClusterStatus cluster)
    {
        Dictionary<(string, int), PartitionStatus> partitions =
            cluster.Partitions().ToDictionary(static one => (one.Topic, one.Partition));
        foreach (var ofProducer in Open.GroupBy(static one => (one.ProducerId, one.IsHanging)).Take(FindingsMax))
        {
            PartitionStatus[] held = [.. ofProducer.Select(one => partitions[(one.Topic, one.Partition)])];
            yield return Describe(ofProducer.First(), held, cluster.Time).About(held);
        }

        if (Gap is not null)
        {
            yield return new HealthFinding(
                Severity.Info,
                "not-checked",
                "Open transactions were not checked",
                Gap,
                "Repeat this as a user with the permission Read on the topic");
        }
    }

    private static HealthFinding Describe(TransactionStatus first, PartitionStatus[] held, DateTimeOffset now)
    {
        TimeSpan? age = now - (first.Started ?? first.LastWrite);
        string producer = $"producer {first.ProducerId} (epoch {first.ProducerEpoch})"
            + (first.TransactionalId is { } id ? $" with transactional id {id}" : "");
        string summary = $"read_committed consumers stop at offset {first.FirstOffset} of {held[0].Id}"
            + (held[0].HighWatermark - first.FirstOffset is > 0 and long rest ? $", {Count(rest, "record")} early" : "")
            + (held.Length > 1 ? $", and in {Count(held.Length - 1, "more partition")}" : "");
        string since = age is { } known ? $" for {Duration(known)}" : "";
        if (first.IsHanging)
        {
            return new HealthFinding(
                Severity.Critical,
                "transaction-hanging",
                summary,
                $"a transaction of {producer} is open{since}, and its coordinator does not know that",
                $"Run: barnabas transactions abort --topic {first.Topic} --partition {first.Partition} "
                + $"--start-offset {first.FirstOffset}");
        }

        bool isEnding = first.State is "PrepareCommit" or "PrepareAbort";
        return new HealthFinding(
            age > LongOpen ? Severity.Warning : Severity.Info,
            "transaction-open",
            summary,
            $"a transaction of {producer} is open{since}" + (isEnding ? $", in the state {first.State}" : ""),
            isEnding ? "The coordinator cannot write its markers yet. Run: barnabas cluster health"
            : first.TransactionalId is null ? "Run: barnabas transactions list, as a user who may describe all of them"
            : "Let the producer end it, or wait for its timeout"
                + (first.TimeoutMs is { } ms && age is { } passed
                    ? $" in {Duration(TimeSpan.FromMilliseconds(ms) - passed)}"
                    : "")
                + ". To abort it now, run: barnabas transactions forceTerminateTransaction --transactional-id "
                + Quoted(first.TransactionalId));
    }
}
