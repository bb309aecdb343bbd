using System.Collections.Immutable;

using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Replication;

/// <summary>
/// The leader's view of its followers, from which the high watermark and the in-sync replicas are computed. Pure: no
/// lock, clock or I/O. Exists for one leader epoch; guarded by the partition.
/// </summary>
/// <remarks>
/// The high watermark is the lowest log end offset among the maximal in-sync replicas: those that the controller has
/// confirmed and those that are proposed, because the next leader may be elected from either set (KIP-497). This
/// includes a follower that has caught up and is about to join; under steady load it could otherwise never reach the
/// high watermark.
/// </remarks>
internal sealed class LeaderState
{
    private readonly BrokerStandings _brokers;
    private readonly Offset _epochStart;
    private FollowerProgress[] _followers = [];
    private PartitionLeadership _leadership;

    /// <summary>The ISR without brokers that are not replicas, which one from ZooKeeper can list.</summary>
    private ImmutableArray<BrokerId> _assignedIsr;
    private IsrProposal? _pending;
    private MonotonicTime _now;
    private MonotonicTime? _stalledAt;

    /// <param name="epochStart">The end of the log when this leader epoch began.</param>
    public LeaderState(
        PartitionLeadership leadership, Offset epochStart, BrokerStandings brokers, MonotonicTime now)
    {
        _brokers = brokers;
        _epochStart = epochStart;
        _leadership = leadership;
        _now = now;
        TakeFollowers();
    }

    public TopicIdPartition Id { get; init; }

    /// <summary>The same leadership with new replicas or in-sync replicas, so there is no pending proposal.</summary>
    public void Update(PartitionLeadership leadership, MonotonicTime now)
    {
        Invariant.That(leadership.Epoch == _leadership.Epoch);
        if (leadership.PartitionEpoch > _leadership.PartitionEpoch)
        {
            _pending = null;
        }

        foreach (BrokerId removed in _leadership.InSyncReplicas.Except(leadership.InSyncReplicas))
        {
            Find(removed)?.OnRemoved(now);
        }

        _leadership = leadership;
        _now = now;
        TakeFollowers();
    }

    /// <summary>
    /// Records a follower's fetch. Returns NOT_LEADER_OR_FOLLOWER for an earlier process of the broker, and
    /// UNKNOWN_LEADER_EPOCH if the metadata here do not contain it as a replica yet; in both cases it retries.
    /// </summary>
    /// <param name="hasDeleted">The follower's log starts later than before.</param>
    public ErrorCode OnFetch(in FollowerFetch fetch, Offset leaderEnd, out bool hasDeleted)
    {
        hasDeleted = false;
        if (Find(fetch.Replica) is not { } follower)
        {
            return ErrorCode.UnknownLeaderEpoch;
        }

        _now = fetch.At;
        Offset start = follower.LogStartOffset;
        bool isTaken = follower.TryAdvance(fetch, leaderEnd, _brokers);
        hasDeleted = follower.LogStartOffset > start;
        return isTaken ? ErrorCode.None : ErrorCode.NotLeaderOrFollower;
    }

    /// <summary>False if the follower's fetches can still change something: it is behind, or not in sync.</summary>
    public bool TryMarkIdle(BrokerId replica, Offset leaderEnd, FetchSessionPartition sleeping)
    {
        if (Find(replica) is not { } follower
            || follower.LogEndOffset != leaderEnd
            || !_leadership.InSyncReplicas.Contains(replica))
        {
            return false;
        }

        follower.MarkIdle(sleeping);
        return true;
    }

    /// <summary>See <see cref="LeaderReplica.LowWatermark"/>.</summary>
    public Offset LowWatermark(Offset logStart)
    {
        Offset lowest = logStart;
        foreach (FollowerProgress follower in _followers)
        {
            if (_brokers.Image.TryGetBroker(follower.Id, out BrokerRegistration? broker) && !broker.Fenced)
            {
                lowest = Offset.Min(lowest, follower.LogStartOffset);
            }
        }

        return lowest;
    }

    /// <summary>
    /// The offset up to which all replicas that may become leader have the log. Never below <paramref name="present"/>;
    /// does not advance while there are fewer than <paramref name="minInSync"/> in-sync replicas, because eligible
    /// leader replicas would lack committed records (KIP-966).
    /// </summary>
    public Offset HighWatermark(Offset present, Offset leaderEnd, int minInSync)
    {
        if (_assignedIsr.Length < minInSync)
        {
            return present;
        }

        Offset lowest = leaderEnd;
        foreach (FollowerProgress follower in _followers)
        {
            if (follower.LogEndOffset < lowest && (IsMaximal(follower.Id) || IsJoining(follower, leaderEnd)))
            {
                lowest = follower.LogEndOffset;
            }
        }

        return Offset.Max(present, lowest);
    }

    /// <summary>
    /// The in-sync replicas including this follower. Null if it has not reached the high watermark and the start of
    /// this epoch (I-15), is already in sync, or may not join.
    /// </summary>
    public IsrProposal? ProposeExpansion(BrokerId replica, Offset highWatermark)
    {
        if (_pending is not null
            || _leadership.InSyncReplicas.Contains(replica)
            || Find(replica) is not { } follower
            || follower.LogEndOffset < Offset.Max(highWatermark, _epochStart)
            || _now < follower.JoinsFrom
            || !MayJoin(follower))
        {
            return null;
        }

        return Propose(_assignedIsr.Add(replica));
    }

    /// <summary>The in-sync replicas without those that have fallen behind; null if there are none.</summary>
    public IsrProposal? ProposeShrink(Offset leaderEnd, MonotonicTime now)
    {
        _now = now;
        _stalledAt = _brokers.IsStalled ? now : _stalledAt;
        // A stalled leader refuses the fetches of its followers, so it is not they who have fallen behind.
        bool wasStalled = _stalledAt is { } at && now - at <= _brokers.LagMax;
        if (wasStalled || _pending is not null || _leadership.InSyncReplicas.Length <= 1)
        {
            return null;
        }

        ImmutableArray<BrokerId> kept = _assignedIsr.RemoveAll(
            id => Find(id) is { } follower && !follower.IsCaughtUp(leaderEnd, now, _brokers.LagMax));
        return kept.Length < _leadership.InSyncReplicas.Length ? Propose(kept) : null;
    }

    public FollowerLag[] FollowerLags(Offset leaderEnd, MonotonicTime now) =>
        Array.ConvertAll(_followers, follower => new FollowerLag(
            follower.Id,
            follower.LogEndOffset == Offset.None ? -1 : Math.Max(0, leaderEnd.Value - follower.LogEndOffset.Value),
            follower.LogEndOffset >= leaderEnd ? TimeSpan.Zero : now - follower.LastCaughtUp));

    /// <summary>True while the result of a proposal is unknown. From any thread.</summary>
    public bool HasProposal => Volatile.Read(ref _pending) is not null;

    /// <summary>True if the controller was asked to take this replica into the ISR. From any thread.</summary>
    public bool Proposes(BrokerId replica) => Volatile.Read(ref _pending)?.Isr.Contains(replica) == true;

    /// <summary>The controller has refused the proposal or found nothing to change; another one may follow.</summary>
    public void Withdraw(IsrProposal proposal)
    {
        if (ReferenceEquals(_pending, proposal))
        {
            _pending = null;
            foreach (BrokerId refused in proposal.Isr.Except(_leadership.InSyncReplicas))
            {
                Find(refused)?.OnRefused(_now);
            }
        }
    }

    /// <summary>
    /// The in-sync follower that a consumer should read from: the most advanced one that has the offset and satisfies
    /// <paramref name="isNear"/> (KIP-392); null if there is none.
    /// </summary>
    public BrokerId? FindReadReplica(Offset offset, Func<BrokerId, bool> isNear)
    {
        FollowerProgress? best = null;
        foreach (FollowerProgress follower in _followers)
        {
            bool hasOffset = follower.LogEndOffset >= offset && follower.LogStartOffset <= offset;
            if (hasOffset
                && _leadership.InSyncReplicas.Contains(follower.Id)
                && (best is null || follower.LogEndOffset > best.LogEndOffset)
                && isNear(follower.Id))
            {
                best = follower;
            }
        }

        return best?.Id;
    }

    private FollowerProgress? Find(BrokerId replica)
    {
        foreach (FollowerProgress follower in _followers)
        {
            if (follower.Id == replica)
            {
                return follower;
            }
        }

        return null;
    }

    private bool IsMaximal(BrokerId replica) =>
        _leadership.InSyncReplicas.Contains(replica) || (_pending is { } pending && pending.Isr.Contains(replica));

    private bool IsJoining(FollowerProgress follower, Offset leaderEnd) =>
        follower.IsCaughtUp(leaderEnd, _now, _brokers.LagMax)
        && (follower.JoinsFrom is not { } from || follower.LastCaughtUp > from)
        && MayJoin(follower);

    private bool MayJoin(FollowerProgress follower) =>
        follower.BrokerEpoch is { } epoch
        && _brokers.MayBeInSync(follower.Id, epoch)
        && !_brokers.IsOffline(Id, follower.Id)
        && !_brokers.DelaysJoining(Id);

    private IsrProposal Propose(ImmutableArray<BrokerId> isr)
    {
        var epochs = ImmutableArray.CreateBuilder<long>(isr.Length);
        foreach (BrokerId id in isr)
        {
            epochs.Add(EpochOf(id));
        }

        _pending = new IsrProposal(_leadership.Epoch, _leadership.PartitionEpoch, isr, epochs.MoveToImmutable())
        {
            IsExpansion = isr.Length > _assignedIsr.Length,
        };
        return _pending;
    }

    private long EpochOf(BrokerId id) => id == _brokers.Self
        ? _brokers.Image.TryGetBroker(id, out var self) ? self.Epoch : BrokerStandings.UnknownEpoch
        : Find(id)?.BrokerEpoch ?? BrokerStandings.UnknownEpoch;

    /// <summary>Keeps the progress of replicas that existed before.</summary>
    private void TakeFollowers()
    {
        List<FollowerProgress> followers = new(_leadership.Replicas.Length);
        foreach (BrokerId id in _leadership.Replicas)
        {
            if (id != _brokers.Self)
            {
                followers.Add(
                    Find(id) ?? new FollowerProgress(id, _leadership.InSyncReplicas.Contains(id), _now));
            }
        }

        _followers = [.. followers];
        _assignedIsr = _leadership.InSyncReplicas.RemoveAll(id => id != _brokers.Self && Find(id) is null);
    }
}
