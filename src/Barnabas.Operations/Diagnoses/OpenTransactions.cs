using Barnabas.Kernel;
using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>The open transactions of some partitions, the oldest first.</summary>
/// <param name="Gap">Why some partitions were not checked; null if all with a leader were.</param>
internal sealed record OpenTransactions(IReadOnlyList<TransactionStatus> Open, string? Gap)
{
    /// <summary>Most transactions end much sooner.</summary>
    public static readonly TimeSpan LongOpen = TimeSpan.FromSeconds(10);

    /// <summary>The default of <c>transaction.max.timeout.ms</c>.</summary>
    public static readonly TimeSpan TimeoutMax = TimeSpan.FromMinutes(15);

    private const int FindingsMax = 10;

    /// <summary>The partitions that are known to have markers of transactions.</summary>
    public IReadOnlySet<TopicPartition> WithMarkers { get; init; } = new HashSet<TopicPartition>();

    /// <summary>One finding for each producer.</summary>
    public IEnumerable<HealthFinding> Findings(ClusterStatus cluster)
    {
        Dictionary<(string, int), PartitionStatus> partitions =
            cluster.Partitions().ToDictionary(static partition => (partition.Topic, partition.Partition));
        foreach (var ofProducer in
            Open.GroupBy(static transaction => (transaction.ProducerId, transaction.IsHanging)).Take(FindingsMax))
        {
            PartitionStatus[] held =
                [.. ofProducer.Select(transaction => partitions[(transaction.Topic, transaction.Partition)])];
            yield return Describe(ofProducer.First(), held, cluster.Time).About(held);
        }

        if (Gap is not null)
        {
            yield return HealthFinding.Of(
                Severity.Info,
                "not-checked",
                "Open transactions were not checked",
                Gap,
                Gap.EndsWith(nameof(ErrorCode.TopicAuthorizationFailed), StringComparison.Ordinal)
                    ? new Remedy(RemedyKind.GrantPermission, "Repeat this with the permission Read on the topic")
                    : new Remedy(RemedyKind.Wait, "Repeat this when the leaders serve their partitions"));
        }
    }

    /// <summary>How an open transaction ends.</summary>
    /// <param name="left">The time until its timeout, if that is known.</param>
    public static Remedy[] Remedies(string? id, string? state, TimeSpan? left) =>
        IsEnding(state)
            ? [new(RemedyKind.Diagnose, "The coordinator cannot write its markers yet. Run: barnabas cluster health")]
        : id is null
            ? [new(RemedyKind.Diagnose, "As a user who may describe all of them, run: barnabas transactions list")]
        :
        [
            new(
                RemedyKind.Wait,
                $"Let the producer end it, or wait for its timeout{(left is { } time ? $" in {Duration(time)}" : "")}"),
            new(
                RemedyKind.AbortTransaction,
                "To abort it now, run: barnabas transactions forceTerminateTransaction --transactional-id "
                + Quoted(id))
            {
                TransactionalId = id,
                Loses = "the records and offsets of that transaction",
            },
        ];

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
            return HealthFinding.Of(
                Severity.Critical,
                "transaction-hanging",
                summary,
                $"a transaction of {producer} is open{since}, and its coordinator does not know that",
                new Remedy(
                    RemedyKind.AbortTransaction,
                    $"Run: barnabas transactions abort --topic {first.Topic} --partition {first.Partition} "
                    + $"--start-offset {first.FirstOffset}")
                {
                    Topic = first.Topic,
                    Partition = first.Partition,
                    Loses = "the records of that transaction in this partition",
                });
        }

        return HealthFinding.Of(
            age > LongOpen ? Severity.Warning : Severity.Info,
            "transaction-open",
            summary,
            $"a transaction of {producer} is open{since}"
            + (IsEnding(first.State) ? $", in the state {first.State}" : ""),
            Remedies(first.TransactionalId, first.State, TimeSpan.FromMilliseconds(first.TimeoutMs ?? 0) - age));
    }

    private static bool IsEnding(string? state) => state is "PrepareCommit" or "PrepareAbort";
}
