using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// The only way by which this broker appends to the partitions that it leads. Each append requests the flush that
/// <c>flush.messages</c> requires; without that flush the records would never be committed. From any thread.
/// </summary>
internal sealed class LogAppender(FlushBeforeAcknowledge flushes, TimeProvider time)
{
    /// <summary>Appends the batch of a Produce request; see <c>Partition.AppendAsLeader</c>.</summary>
    /// <param name="awaitsFlush">True if the producer has to wait for a flush, whatever its acks are.</param>
    public AppendResult AppendFromClient(
        Partition partition,
        Span<byte> records,
        bool needsMinInSync,
        in TransactionClaim claim,
        ExpansionBudget? budget,
        RecordInspector? inspector,
        IBlockingCaller? caller,
        out bool awaitsFlush)
    {
        AppendResult result = partition.AppendAsLeader(
            records, AppendOrigin.Client, needsMinInSync, time.UnixMilliseconds, claim, budget, inspector, caller);
        awaitsFlush = RequestFlush(partition, result.Error);
        return result;
    }

    /// <summary>Appends a commit or abort marker.</summary>
    /// <param name="raisesEpoch">The marker has the producer's next epoch (transaction version 2).</param>
    public AppendResult AppendMarker(Partition partition, Span<byte> batch, bool raisesEpoch)
    {
        AppendResult result = partition.AppendAsLeader(
            batch,
            AppendOrigin.Coordinator,
            needsMinInSync: true,
            time.UnixMilliseconds,
            TransactionClaim.Marker(raisesEpoch));
        RequestFlush(partition, result.Error);
        return result;
    }

    /// <summary>Appends state of a coordinator, unless another leader epoch has begun.</summary>
    public AppendResult AppendFromCoordinator(
        Partition partition, Span<byte> batch, LeaderEpoch epoch, in TransactionClaim claim, bool needsMinInSync)
    {
        AppendResult result = needsMinInSync
            ? partition.AppendInEpoch(batch, epoch, AppendOrigin.Coordinator, time.UnixMilliseconds, claim)
            : partition.AppendIgnoringMinInSync(batch, epoch, AppendOrigin.Coordinator, time.UnixMilliseconds);
        RequestFlush(partition, result.Error);
        return result;
    }

    private bool RequestFlush(Partition partition, ErrorCode error) =>
        error == ErrorCode.None && !partition.IsRetired && flushes.Request(partition);
}
