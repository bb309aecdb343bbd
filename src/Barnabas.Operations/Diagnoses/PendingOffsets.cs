using Barnabas.Kernel;
using static Barnabas.Operations.Wording;
using Described = Barnabas.Protocol.DescribeTransactionsResponse.TransactionStateData;

namespace Barnabas.Operations;

/// <summary>The offsets of a group in one open transaction. A member that gets such a partition waits. Pure.</summary>
/// <param name="ProducerId">Null if the group's coordinator does not report it, as in Apache Kafka.</param>
/// <param name="Transaction">Null if no coordinator describes it for this user.</param>
internal sealed record PendingOffsets(IReadOnlySet<TopicPartition> Ids, long? ProducerId, Described? Transaction)
{
    /// <param name="hasMoved">The group has committed in these partitions while it was watched.</param>
    public HealthFinding Finding(ClusterStatus cluster, bool hasMoved)
    {
        PartitionStatus[] partitions = [.. cluster.Partitions().Where(partition => Ids.Contains(partition.Id))];
        TimeSpan? age = Transaction is { TransactionStartTimeMs: >= 0 and var start }
            ? TimeSpan.FromMilliseconds(cluster.Time.ToUnixTimeMilliseconds() - start)
            : null;
        string cause = "a transaction" + (ProducerId is { } producer ? $" of producer {producer}" : "")
            + (Transaction is null ? "" : $" with transactional id {Transaction.TransactionalId}")
            + " contains these offsets, and is open" + (age is { } known ? $" for {Duration(known)}" : "");
        HealthFinding finding = HealthFinding.Of(
            (age is null ? !hasMoved : age > OpenTransactions.LongOpen) ? Severity.Warning : Severity.Info,
            "group-offsets-pending",
            $"A member that is assigned {Partitions(partitions)} must wait for the group's offsets",
            cause,
            OpenTransactions.Remedies(
                Transaction?.TransactionalId,
                Transaction?.TransactionState,
                TimeSpan.FromMilliseconds(Transaction?.TransactionTimeoutMs ?? 0) - age));
        return finding.About(partitions);
    }
}
