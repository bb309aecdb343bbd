using System.Runtime.CompilerServices;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// A fetch in progress. It reads its partitions and, if there is not enough data yet, waits in their lists until
/// records are appended, the leader changes, or the deadline passes. Pooled per reactor and accessed only there;
/// appends on other reactors merely post it. Apache Kafka calls it DelayedFetch.
/// </summary>
/// <remarks>
/// It responds immediately if it must not wait, has no partitions, found <c>min.bytes</c>, or if an existing partition
/// has an error, a divergence or the end of a segment with more data after it. An error of an unknown partition is
/// reported with the next response. A waiting fetch counts the appended bytes and reads again when they may be enough.
/// Data that is not in the page cache is loaded by another thread and then read again. States: free → reading →
/// (parked →) free. A <see cref="ColdRead"/> can run while it is reading or parked; appends and the deadline then take
/// effect when that has ended.
/// </remarks>
internal sealed class FetchJob : WorkItem, IColdReader
{
    private const int ItemsFirst = 16;

    /// <summary>
    /// A free job keeps capacity for this many partitions, so that one large request does not occupy memory for ever.
    /// </summary>
    private const int ItemsKeptMax = 1024;

    /// <summary>
    /// How long a new high watermark may wait for records before a follower gets it without any. Under load it then
    /// needs no response of its own. If the leader dies within this time and too few replicas remain, the last records
    /// cannot be read until one returns.
    /// </summary>
    private static readonly TimeSpan HighWatermarkDelay = TimeSpan.FromMilliseconds(5);

    private readonly FetchJobPool _pool;
    private readonly DeadlineTimer _deadline;
    private readonly ColdRead _coldRead;
    private readonly Waiter _sessionWaiter;
    private List<Waiter> _waiters = [];
    private FetchItem[] _items = new FetchItem[ItemsFirst];
    private int _count;
    private int _waiting;
    private Stage _stage;
    private WaitLimit _waitLimit;
    private long _found;
    private AclIndex? _authorizedBy;
    private Request _request = null!;
    private IMailbox _mailbox = null!;
    private TrafficCounters _traffic = null!;

    public FetchJob(FetchJobPool pool)
    {
        _pool = pool;
        _deadline = new DeadlineTimer(this);
        _coldRead = new ColdRead(this);
        _sessionWaiter = new Waiter(this);
    }

    private enum Stage
    {
        Free,
        Reading,

        /// <summary>It is in the lists of its partitions, and its timer was armed.</summary>
        Parked,
    }

    private enum WaitLimit
    {
        MaxWait,

        /// <summary>It waits only for <see cref="HighWatermarkDelay"/>.</summary>
        Shortened,

        /// <summary>Remote storage is being read, for at most <c>remote.fetch.max.wait.ms</c>.</summary>
        Remote,

        /// <summary>It responds with whatever the next read finds.</summary>
        Expired,
    }

    public int MaxWaitMs { get; set; }

    public int MinBytes { get; set; }

    public int MaxBytes { get; set; }

    /// <summary>Reads as a follower or as a consumer, which determines the visible offsets.</summary>
    public FetchReader Reader { get; set; }

    /// <summary>Where records that are not in memory are read; see <see cref="ColdRead"/>.</summary>
    public IMailbox ColdReads { get; set; } = null!;

    /// <summary>The session whose partitions these are; null outside of sessions.</summary>
    public FetchSession? Session { get; set; }

    /// <summary>
    /// The epoch of the session after this request. If the session has moved on, the response is obsolete.
    /// </summary>
    public int SessionEpoch { get; set; }

    /// <summary>True if unchanged partitions are omitted from the response.</summary>
    public bool IsIncremental { get; set; }

    /// <summary>True if the session has idle partitions, which join this fetch when they change.</summary>
    public bool HasSleeping { get; set; }

    public SessionItems SessionItems { get; set; } = null!;

    public int Count => _count;

    public Span<FetchItem> Items => _items.AsSpan(0, _count);

    /// <summary>A request of a session may be small, however many partitions it waits for.</summary>
    public int HeldBytes => _count * Unsafe.SizeOf<FetchItem>();

    public void Open(Request request, TrafficCounters traffic)
    {
        _request = request;
        _traffic = traffic;
        // A pool belongs to one mailbox, so this never changes; other threads may read it at any time.
        _mailbox = request.Mailbox;
        _count = 0;
        Session = null;
        IsIncremental = false;
        HasSleeping = false;
        Reader = default;
    }

    public ref FetchItem Add()
    {
        if (_count == _items.Length)
        {
            Array.Resize(ref _items, _items.Length * 2);
        }

        ref FetchItem item = ref _items[_count++];
        item = default;
        return ref item;
    }

    /// <summary>If a partition is listed more than once, only its last entry counts.</summary>
    public void KeepLastOfEach(NamedPartitions named) => _count = named.KeepLastOfEach(Items);

    /// <summary>
    /// Checks the items, unless that was done with the present ACLs. A waiting fetch is checked again before each read,
    /// so that it does not get records that were appended after its permission was withdrawn.
    /// </summary>
    public void Authorize()
    {
        if (_request.Authorizer?.Acls is { } acls && acls != _authorizedBy)
        {
            _authorizedBy = acls;
            FetchAccess.Check(_request, Items);
        }
    }

    public void Start()
    {
        _stage = Stage.Reading;
        _waitLimit = MaxWaitMs <= 0 || (_count == 0 && !HasSleeping) ? WaitLimit.Expired : WaitLimit.MaxWait;
        TryComplete(mayWait: false);
    }

    /// <summary>Responds with an error that concerns the whole fetch.</summary>
    public void Fail(ErrorCode error)
    {
        Request request = _request;
        request.Counters.Count(error);
        OutputBuffer output = request.BeginReply();
        FetchReply.Write(output, request.Version, throttleTimeMs: 0, error, 0, Reader.Isolation, []);
        Release();
        request.EndReply();
    }

    /// <summary>Records were appended, or the leader changed.</summary>
    public override void Run()
    {
        if (_stage != Stage.Parked || _coldRead.IsRunning)
        {
            return;
        }

        if (MayHaveEnough())
        {
            TryComplete(mayWait: false);
        }
        else
        {
            ShortenWait();
        }
    }

    public void Cancel()
    {
        if (_coldRead.TryDeferCancel())
        {
            return;
        }

        Request request = _request;
        Release();
        request.EndWithoutReply();
    }

    public void Warm(byte[] buffer) => ColdFetchItems.Warm(Items, MaxBytes, Reader.Isolation, buffer);

    public void OnWarm() => TryComplete(mayWait: true);

    /// <summary>Reads every partition and then responds, waits or loads.</summary>
    /// <param name="mayWait">The read may block on the disk; see <see cref="IColdReader.OnWarm"/>.</param>
    private void TryComplete(bool mayWait)
    {
        if (_request.Connection.IsClosed)
        {
            Cancel();
            return;
        }

        AddWoken();
        Authorize();
        bool canRespond = Read(mayWait, out bool isCold, out IRemoteReads? loading) || _waitLimit >= WaitLimit.Remote;
        if (loading is not null && WaitsFor(loading))
        {
            return;
        }

        if (isCold || (canRespond && !mayWait && ColdFetchItems.HasColdRegion(Items)))
        {
            _request.Parked = this;
            _coldRead.Start(ColdReads, _mailbox);
        }
        else if (canRespond)
        {
            Send();
        }
        else if (_stage == Stage.Parked)
        {
            ShortenWait();
        }
        else
        {
            Park();
            // Records that were appended between the read and the parking woke nobody.
            if (MayHaveEnough())
            {
                TryComplete(mayWait);
            }
            else
            {
                ShortenWait();
            }
        }
    }

    /// <summary>As in Apache Kafka, this replaces the request's own wait, even if that is zero.</summary>
    private bool WaitsFor(IRemoteReads loading)
    {
        if (_waitLimit == WaitLimit.MaxWait || _stage == Stage.Reading)
        {
            if (_stage == Stage.Reading)
            {
                Park();
                // The read may have ended before that.
                _mailbox.Post(this);
            }

            _waitLimit = WaitLimit.Remote;
            _mailbox.Arm(_deadline, loading.FetchWaitMax);
        }

        return _waitLimit == WaitLimit.Remote;
    }

    private void AddWoken()
    {
        if (!HasSleeping || Session is not { WokenCount: > 0 } session)
        {
            return;
        }

        int before = _count;
        lock (session.Sync)
        {
            // Too many for a reactor are left to the next request, which is then handled in bulk.
            if (session.Epoch != SessionEpoch
                || (_count + session.WokenCount > RequestHandler.PartitionsOfTurnMax && !_request.IsLong))
            {
                _waitLimit = WaitLimit.Expired;
                return;
            }

            SessionItems.Add(this, session, session.TakeWoken());
        }

        _authorizedBy = null;
        if (_stage == Stage.Parked)
        {
            AddWaiters(before);
        }
    }

    /// <summary>Ends a follower's wait early if the high watermark or the log start offset has advanced.</summary>
    private void ShortenWait()
    {
        if (Reader.Follower is null || _waitLimit != WaitLimit.MaxWait)
        {
            return;
        }

        foreach (ref readonly FetchItem item in Items)
        {
            if (item.Remembered is { } reported
                && item.Partition is { IsOnline: true } partition
                && (partition.Log.HighWatermark > reported.SentHighWatermark
                    || partition.Log.LogStartOffset > reported.SentLogStartOffset))
            {
                _waitLimit = WaitLimit.Shortened;
                _mailbox.Arm(_deadline, HighWatermarkDelay);
                return;
            }
        }
    }

    /// <summary>Reads every partition; true if the result can be sent.</summary>
    private bool Read(bool mayWait, out bool isCold, out IRemoteReads? loading)
    {
        bool urgent = false;
        bool hasPartition = HasSleeping;
        int left = MaxBytes;
        int reserved = 0;
        // Replicas that are in sync wait for the whole response, and so do their producers.
        int leftForThrottled = Math.Max(MinBytes, Reader.Follower?.Quota.PortionBytes(_mailbox.Now) ?? int.MaxValue);
        (isCold, loading) = (false, null);
        _found = 0;
        for (int i = 0; i < _count; i++)
        {
            ref FetchItem item = ref _items[i];
            item.ReleaseRegion();
            bool isThrottled = Reader.Follower?.IsThrottled(item.Partition) ?? false;
            // Local records do not yield to remote ones that have not arrived: the store may never answer.
            bool yields = reserved > 0 && item.Partition is { IsOnline: true } partition
                && item.FetchOffset < partition.Log.FirstSegmentBase;
            int room = yields ? Math.Max(0, left - reserved) : left;
            int maxBytes = Math.Min(Math.Min(item.MaxBytes, room), isThrottled ? leftForThrottled : int.MaxValue);
            // The first partition with records returns at least one batch, even if that is larger than the limits
            // (KIP-74).
            bool atLeastOneBatch = _found == 0 && (loading is null || !yields);
            Reader.Read(ref item, maxBytes, atLeastOneBatch, mayWait, _mailbox.Now);
            if (item is { Remote: >= RemoteFetchState.Loading, Region.Count: 0, Error: ErrorCode.None })
            {
                // No more is loaded than fits into the response.
                reserved = (int)Math.Min(int.MaxValue, reserved + Math.Max(1L, maxBytes));
                loading = item.Remote == RemoteFetchState.Loading ? item.Partition!.Remote : loading;
            }

            leftForThrottled = Math.Max(0, leftForThrottled - (isThrottled ? item.Region.Count : 0));
            _found += item.Region.Count;
            left = Math.Max(0, left - item.Region.Count);
            // A partition that does not exist does not end the wait; one on other brokers does.
            bool exists = item.Partition is not null || item.Error == ErrorCode.NotLeaderOrFollower;
            hasPartition |= exists;
            urgent |= exists
                && (item.Error != ErrorCode.None
                    || item.Diverging is not null
                    || item.HasMoreSegments
                    || item.NearerReplica is not null);
            isCold |= item.IsCold;
        }

        return urgent || !hasPartition || _found >= MinBytes;
    }

    /// <summary>
    /// Decides without reading files whether another read may find enough: something other than an append happened, a
    /// segment ended, or enough bytes were appended. Never false if there is enough.
    /// </summary>
    private bool MayHaveEnough()
    {
        if (HasSleeping && Session!.WokenCount > 0)
        {
            return true;
        }

        long bytes = _found;
        foreach (ref readonly FetchItem item in Items)
        {
            if (Reader.HasChanged(in item, ref bytes))
            {
                return true;
            }
        }

        return bytes >= MinBytes;
    }

    private void AddWaiters(int first)
    {
        for (int i = first; i < _count; i++)
        {
            if (_items[i].Partition is { } partition)
            {
                if (_waiting == _waiters.Count)
                {
                    _waiters.Add(new Waiter(this));
                }

                partition.Add(_waiters[_waiting++]);
            }
        }
    }

    private void Park()
    {
        AddWaiters(0);
        if (HasSleeping)
        {
            lock (Session!.Sync)
            {
                if (Session.Epoch == SessionEpoch)
                {
                    Session.Park(_sessionWaiter);
                }
            }
        }

        _stage = Stage.Parked;
        _traffic.FetchesParked.Increment();
        _request.Parked = this;
        _mailbox.Arm(_deadline, TimeSpan.FromMilliseconds(MaxWaitMs));
    }

    private void OnDeadline()
    {
        if (_waitLimit == WaitLimit.Remote)
        {
            _traffic.RemoteFetchesExpired.Increment();
        }

        _waitLimit = WaitLimit.Expired;
        if (!_coldRead.IsRunning)
        {
            TryComplete(mayWait: false);
        }
    }

    private void Send()
    {
        Request request = _request;
        Reader.FindAborted(Items);
        ErrorCode error = ErrorCode.None;
        int sessionId = 0;
        if (Session is { } session)
        {
            lock (session.Sync)
            {
                sessionId = session.Id;
                error = ChooseChanged(session);
            }
        }

        int throttleTimeMs = Reader.Follower is null ? request.Throttle(_found) : 0;
        OutputBuffer output = request.BeginReply();
        request.Counters.Count(error);
        _traffic.OnFetched(Items, Reader.Follower?.Id, request.Counters);
        Reader.Follower?.OnSent(Items, _mailbox.Now);
        FetchReply.Write(
            output,
            request.Version,
            throttleTimeMs,
            error,
            sessionId,
            Reader.Isolation,
            error == ErrorCode.None ? Items : [],
            Reader.CopiedBytesMax);
        Release();
        request.EndReply();
    }

    /// <summary>
    /// Decides which partitions an incremental response contains, and moves those with records to the end.
    /// </summary>
    private ErrorCode ChooseChanged(FetchSession session)
    {
        if (session.Epoch != SessionEpoch)
        {
            return ErrorCode.InvalidFetchSessionEpoch;
        }

        if (session.CountResponse(_mailbox.Now) is > 0 and var skipped)
        {
            _traffic.OnFetchSkipped(skipped);
        }

        for (int i = 0; i < _count; i++)
        {
            ref FetchItem item = ref _items[i];
            bool hasRecords = item.Region.Count > 0;
            bool hasChanged = item.Remembered!.MustRespond(
                hasRecords || item.Diverging is not null || item.NearerReplica is not null,
                item.Error != ErrorCode.None,
                item.HighWatermark,
                item.LogStartOffset);
            item.IsOmitted = IsIncremental && !hasChanged;
            if (hasRecords && IsIncremental)
            {
                session.MoveToEnd(item.Remembered);
            }
            else if (item.IsOmitted)
            {
                session.SleepIfIdle(item.Remembered);
            }
        }

        return ErrorCode.None;
    }

    private void Release()
    {
        _mailbox.Disarm(_deadline);
        _request.Parked = null;
        if (HasSleeping)
        {
            Session?.Unpark(_sessionWaiter);
        }

        for (int i = 0; i < _waiting; i++)
        {
            _waiters[i].WaitsOn?.Remove(_waiters[i]);
        }

        for (int i = 0; i < _count; i++)
        {
            _items[i].ReleaseRegion();
            _items[i] = default;
        }

        if (_stage == Stage.Parked)
        {
            _traffic.FetchesReleased.Increment();
        }

        _waiting = 0;
        _count = 0;
        _stage = Stage.Free;
        if (_items.Length > ItemsKeptMax)
        {
            _items = new FetchItem[ItemsFirst];
            _waiters = [];
        }

        Session = null;
        _authorizedBy = null;
        _request = null!;
        _pool.Return(this);
    }

    private sealed class Waiter(FetchJob job) : PartitionWaiter
    {
        public override void OnProgress() => job._mailbox.Post(job);
    }

    private sealed class DeadlineTimer(FetchJob job) : TimerItem
    {
        public override void Fire() => job.OnDeadline();
    }
}
