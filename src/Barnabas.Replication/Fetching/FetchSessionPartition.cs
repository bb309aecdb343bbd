using Barnabas.Kernel;

namespace Barnabas.Replication;

/// <summary>
/// A partition of a fetch session: what the client requested, and what the last response contained. Guarded by the
/// session, except for <see cref="Wake"/> and <see cref="LastIdleFetch"/>.
/// </summary>
public sealed partial class FetchSessionPartition
{
    /// <summary>So that a busy partition does not go to sleep between its batches.</summary>
    private const int IdleResponsesBeforeSleep = 3;

    // Differs from every real value, so that the first response contains the partition.
    private const long NotSent = -2;

    private readonly FetchSession _session;
    private long _sentHighWatermark = NotSent;
    private long _sentLogStartOffset = NotSent;
    private int _idleResponses;
    private PartitionLeadership? _idleUnder;
    private Sleeper? _sleeper;
    private bool _isAsleep;
    private MonotonicTime _wokenAfter;

    internal FetchSessionPartition(FetchKey key, FetchSession session)
    {
        Key = key;
        _session = session;
    }

    public FetchKey Key { get; }

    public Offset FetchOffset { get; private set; }

    /// <summary>The maximum number of record bytes from this partition.</summary>
    public int MaxBytes { get; private set; }

    /// <summary>
    /// The current leader epoch according to the client; <see cref="LeaderEpoch.None"/> if it is not checked.
    /// </summary>
    public LeaderEpoch CurrentLeaderEpoch { get; private set; }

    /// <summary>
    /// The epoch of the last batch in the client's log (KIP-595); <see cref="LeaderEpoch.None"/> if unknown.
    /// </summary>
    public LeaderEpoch LastFetchedEpoch { get; private set; }

    /// <summary>The log start offset of a follower; <see cref="Offset.None"/> for a consumer.</summary>
    public Offset FollowerLogStart { get; private set; }

    /// <summary>The partition of this broker, cached so that repeated fetches need no lookup.</summary>
    public Partition? Partition { get; set; }

    /// <summary>The high watermark in the last response; negative if there was none.</summary>
    public Offset SentHighWatermark => new(_sentHighWatermark);

    /// <summary>The log start offset that the fetcher knows; below zero if none was sent.</summary>
    public Offset SentLogStartOffset => new(_sentLogStartOffset);

    internal FetchSessionPartition? Next { get; set; }

    internal FetchSessionPartition? Previous { get; set; }

    /// <summary>It is in the session's list of partitions that are read.</summary>
    internal bool IsActive { get; set; }

    internal bool IsForgotten { get; set; }

    internal FetchSessionPartition? NextWoken { get; set; }

    /// <summary>
    /// The time of the last request during which this partition slept: the fetcher had all records then. From any
    /// thread.
    /// </summary>
    internal MonotonicTime LastIdleFetch => Volatile.Read(ref _isAsleep) ? _session.LastUsedAt : _wokenAfter;

    public void UpdateRequest(
        Offset fetchOffset,
        int maxBytes,
        LeaderEpoch currentLeaderEpoch,
        LeaderEpoch lastFetchedEpoch,
        Offset followerLogStart)
    {
        _idleResponses = 0;
        FollowerLogStart = followerLogStart;
        FetchOffset = fetchOffset;
        MaxBytes = maxBytes;
        CurrentLeaderEpoch = currentLeaderEpoch;
        LastFetchedEpoch = lastFetchedEpoch;
    }

    /// <summary>
    /// True if an incremental response must contain the partition: it has something to say, or one of its offsets has
    /// changed since the last response that contained it (KIP-227). Stores the new values.
    /// </summary>
    /// <param name="hasNews">There are records, a divergence (KIP-595) or a nearer replica (KIP-392).</param>
    /// <param name="hasError">There is an error.</param>
    /// <param name="highWatermark">The high watermark in the response.</param>
    /// <param name="logStartOffset">The log start offset in the response.</param>
    public bool MustRespond(bool hasNews, bool hasError, Offset highWatermark, Offset logStartOffset)
    {
        bool must = hasNews
            || hasError
            || highWatermark.Value != _sentHighWatermark
            || logStartOffset.Value != _sentLogStartOffset;
        // After an error the next response must contain the partition in any case.
        _sentHighWatermark = hasError ? NotSent : highWatermark.Value;
        _sentLogStartOffset = logStartOffset.Value;
        // An unchanged leadership since the previous response shows that no log was truncated around this read.
        PartitionLeadership? leadership = Partition?.Leadership;
        _idleResponses = must || !ReferenceEquals(leadership, _idleUnder) ? 0 : _idleResponses + 1;
        _idleUnder = leadership;
        return must;
    }

    /// <summary>True if the last responses had nothing to say about it, and the next would not either.</summary>
    internal bool IsIdle(FetchIsolation isolation) =>
        _idleResponses >= IdleResponsesBeforeSleep
        && Partition is { IsRetired: false, IsOnline: true, HasFailed: false } partition
        && ReferenceEquals(partition.Leadership, _idleUnder)
        && partition.ReadLimit(isolation) == FetchOffset
        && partition.Log.HighWatermark == SentHighWatermark
        && partition.Log.LogStartOffset == SentLogStartOffset;

    /// <summary>Waits for progress of the partition. Wakes at once if that has changed in the meantime.</summary>
    internal void Sleep(in SessionReader reader)
    {
        _wokenAfter = _session.LastUsedAt;
        Volatile.Write(ref _isAsleep, true);
        Partition!.Add(_sleeper ??= new Sleeper(this) { WaitsOnce = true });
        if (!IsIdle(reader.Isolation) || (reader.Follower is { } id && !Partition.Leader.TryMarkIdle(id, this)))
        {
            Wake();
        }
    }

    /// <summary>Tells the session to read it again. From any thread.</summary>
    internal void Wake()
    {
        if (Volatile.Read(ref _isAsleep))
        {
            _wokenAfter = _session.LastUsedAt;
            if (Interlocked.Exchange(ref _isAsleep, false))
            {
                _session.OnWoken(this);
            }
        }
    }

    /// <summary>The session has taken it from the woken ones.</summary>
    internal void StopWaiting()
    {
        _idleResponses = 0;
        Partition!.Remove(_sleeper!);
    }

    private sealed class Sleeper(FetchSessionPartition owner) : PartitionWaiter
    {
        public override void OnProgress() => owner.Wake();
    }
}
