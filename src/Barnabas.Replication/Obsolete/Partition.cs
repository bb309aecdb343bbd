using System.Runtime.CompilerServices;
using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Storage;

namespace Barnabas.Replication;

public sealed partial class Partition
{
    [Obsolete("Use Leader.LowWatermark.")]
    public Offset LowWatermark => Leader.LowWatermark;

    [Obsolete("Use Leader.IsHighWatermarkKnown.")]
    public bool IsHighWatermarkKnown => Leader.IsHighWatermarkKnown;

    [Obsolete("Use Leader.CheckIsr.")]
    public IsrProposal? FindLaggards(MonotonicTime now) => Leader.CheckIsr(now);

    [Obsolete("Use Leader.FindReadReplica.")]
    public BrokerId? FindReadReplica(Offset offset, Func<BrokerId, bool> isNear) =>
        Leader.FindReadReplica(offset, isNear);

    [Obsolete("Use Leader.FollowerLags.")]
    public FollowerLag[] FollowerLags(MonotonicTime now) => Leader.FollowerLags(now);

    [Obsolete("Use Leader.OnFlushed.")]
    public void OnFlushed() => Leader.OnFlushed();

    [Obsolete("Use Leader.OnFollowerFetch.")]
    public ErrorCode OnFollowerFetch(in FollowerFetch fetch, out IsrProposal? proposal) =>
        Leader.OnFollowerFetch(fetch, out proposal);

    [Obsolete("Use Leader.Withdraw.")]
    public void Withdraw(IsrProposal proposal) => Leader.Withdraw(proposal);

    [Obsolete("Use the overload with an inspector.")]
    [OverloadResolutionPriority(-1)]
    public AppendResult AppendAsLeader(
        Span<byte> records,
        AppendOrigin origin,
        bool needsMinInSync,
        long nowMs,
        in TransactionClaim claim,
        ExpansionBudget? budget) =>
        AppendAsLeader(records, origin, needsMinInSync, nowMs, claim, budget, inspector: null);
}
