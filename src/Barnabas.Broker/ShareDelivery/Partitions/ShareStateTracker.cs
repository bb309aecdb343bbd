using Barnabas.Coordination;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Tracks whether the leader's copy of a share partition may differ from the coordinator's, and has to be read again.
/// A group without members can be reset or deleted, and only the coordinator knows of that. Pure.
/// </summary>
/// <remarks>States: current → (read due →) reading → current, or reading → reading, another due → read due.</remarks>
internal sealed class ShareStateTracker(LeaderEpoch leaderEpoch, MonotonicTime createdAt)
{
    /// <summary>How often the state is read again while dead letters wait and no session uses it.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);

    /// <summary>A state that is not read or written within this time is reported.</summary>
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(3);

    private Stage _stage;
    private MonotonicTime _checkedAt = createdAt;

    // The first attempt to read or write the state since the last success.
    private MonotonicTime? _waitingSince = createdAt;

    private enum Stage
    {
        Current,
        ReadDue,
        Reading,
        ReadingAndAnotherDue,
    }

    public int StateEpoch { get; private set; }

    /// <summary>
    /// The epoch with which the state was read. If this broker leads the next one too, the state is read again before
    /// any further delivery, because the coordinator has to know the epochs of all delivered records (I-140).
    /// </summary>
    public LeaderEpoch LeaderEpoch { get; private set; } = leaderEpoch;

    public bool IsReading => _stage is Stage.Reading or Stage.ReadingAndAnotherDue;

    public bool MayBeOutdated(LeaderEpoch current) => current != LeaderEpoch || _stage != Stage.Current;

    public bool IsCoordinatorSlow(MonotonicTime now) => _waitingSince is { } since && now - since >= SlowAfter;

    /// <summary>Compares the start offset too: a group that was created again can have the same state epoch.</summary>
    public bool Matches(ShareStateResult stored, SharePartition core) =>
        stored.TruncatedAt < 0 && stored.StateEpoch == StateEpoch && stored.StartOffset == core.StoredStartOffset;

    public void BeginLoad(LeaderEpoch epoch)
    {
        LeaderEpoch = epoch;
        _stage = _stage == Stage.ReadDue ? Stage.ReadingAndAnotherDue : Stage.Reading;
    }

    public void EndLoad(int stateEpoch)
    {
        StateEpoch = stateEpoch;
        EndRead();
    }

    /// <summary>Requires a read that begins after this call.</summary>
    public void RequireCheck() => _stage = IsReading ? Stage.ReadingAndAnotherDue : Stage.ReadDue;

    public void RequirePeriodicCheck(MonotonicTime now)
    {
        if (_stage == Stage.Current && now >= _checkedAt + CheckInterval)
        {
            _stage = Stage.ReadDue;
        }
    }

    public void BeginCheck() => _stage = Stage.Reading;

    public void EndCheck(LeaderEpoch epoch, MonotonicTime now)
    {
        (LeaderEpoch, _checkedAt) = (epoch, now);
        EndRead();
        EndWait();
    }

    /// <summary>A read or a write is in flight.</summary>
    public void BeginWait(MonotonicTime now) => _waitingSince ??= now;

    public void EndWait() => _waitingSince = null;

    private void EndRead() => _stage = _stage == Stage.ReadingAndAnotherDue ? Stage.ReadDue : Stage.Current;
}
