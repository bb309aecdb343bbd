using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// This node's member of the metadata quorum, once its log is loaded: the replica, the controller, and those who wait
/// for either. On the quorum's mailbox.
/// </summary>
internal sealed class QuorumMember
{
    private const long Unknown = long.MinValue;

    private long _committedAsOf = Unknown;
    private bool _wasCaughtUp;

    public required QuorumReplica Replica { get; init; }

    public required ActiveController Controller { get; init; }

    public required MetadataFetches Fetches { get; init; }

    public required VoterAdministration Voters { get; init; }

    public required OwnVote OwnVote { get; init; }

    public required MetadataSnapshots Snapshots { get; init; }

    public required MetadataPublisher Publisher { get; init; }

    public required AppliedRecordWriter AppliedFiles { get; init; }

    public required FullDiskWatch FullDisk { get; init; }

    public required VoterDisks Disks { get; init; }

    public required QuorumReach Reach { get; init; }

    /// <summary>
    /// Called once, on the publisher's mailbox, when this node has applied everything that was committed at its start.
    /// Only then a topic that is missing in the image does not exist.
    /// </summary>
    public required Action WhenCaughtUp { get; init; }

    /// <summary>See <see cref="MetadataQuorum.CommittedAsOf"/>.</summary>
    public MonotonicTime? CommittedAsOf =>
        Volatile.Read(ref _committedAsOf) is var ticks and not Unknown ? new MonotonicTime(ticks) : null;

    public MonotonicTime Deadline
    {
        get
        {
            ReadOnlySpan<MonotonicTime> deadlines =
            [
                Replica.IsInterrupted ? FullDisk.RetryAt ?? default : Replica.Deadline,
                Controller.Deadline,
                Fetches.Deadline,
                Voters.Deadline,
                OwnVote.Deadline,
                Reach.Deadline,
            ];
            MonotonicTime earliest = MonotonicTime.Never;
            foreach (MonotonicTime deadline in deadlines)
            {
                earliest = deadline < earliest ? deadline : earliest;
            }

            return earliest;
        }
    }

    /// <summary>Executes everything that has become possible or due.</summary>
    public void Turn(MonotonicTime now)
    {
        try
        {
            Replica.OnTime(now);
        }
        catch (DiskException full) when (full.IsTransient)
        {
            FullDisk.OnDiskFull(full.Message, now);
            Controller.RefuseWaiting(full.Message);
            return;
        }

        Publish();
        Voters.Turn(now);
        Controller.Turn(Replica, now);
        Publish();
        OwnVote.Turn(now);
        Fetches.Wake(now);
        Reach.Turn(Replica.Core, Replica.Log, isFull: FullDisk.RetryAt is not null, now);
        Snapshots.BeginIfDue(now);
    }

    public void Stop(string reason)
    {
        Controller.FailAll(reason);
        Fetches.Refuse();
    }

    /// <summary>
    /// Replays committed records, publishes the images, and answers the commands that waited for the commit. Never
    /// waits for the subscribers: they may be recovering logs while this node is the only one that can lead.
    /// </summary>
    private void Publish()
    {
        long highWatermark = Replica.HighWatermark;
        Replica.Log.UpdateHighWatermark(highWatermark);
        MetadataCommits commits = Replica.Commits;
        while (commits.Advance(Math.Max(highWatermark, Replica.CommittedInMemory)) is { } delta)
        {
            // After a restart, a record beyond the log would look as if the log had lost it.
            if (commits.LastChange.End.EndOffset <= Replica.EndOffset)
            {
                Replica.Log.AppliedRecord = AppliedRecord.Later(Replica.Log.AppliedRecord, commits.LastChange);
                AppliedFiles.Set(Replica.Log.AppliedRecord);
            }

            Publisher.Publish(new Publication(commits.Replay.Image, delta));
        }

        if (Replica.Core.CommittedAsOf is { } asOf && !commits.IsInTransaction)
        {
            Volatile.Write(ref _committedAsOf, asOf.Ticks);
        }

        Controller.OnCommitted(highWatermark, commits.Replay.Image);
        if (!_wasCaughtUp && Replica.Core.HasCaughtUp && commits.Replay.Image.Version is not null)
        {
            _wasCaughtUp = true;
            Publisher.Publish(new Publication(null, null, WhenCaughtUp));
        }
    }
}
