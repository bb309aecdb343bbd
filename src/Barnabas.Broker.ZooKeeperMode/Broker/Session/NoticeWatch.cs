using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Follows the change notices while a hanging disk blocks the metadata mailbox; Apache Kafka reads them on threads of
/// their own (I-55). Like a <see cref="TreeSession"/>, it uses only the tree of this cluster. If that has lost data, it
/// alone follows the notices, which a quorum or restarted brokers go on writing.
/// </summary>
/// <param name="mailbox">Owns the state, and never blocks on a disk.</param>
internal sealed class NoticeWatch(
    ZooKeeperClient client, TreeSession metadataSession, EarlyReads reads, IMailbox mailbox, IBrokerEvents events)
{
    private const string Waits = "Retention and compaction wait, because a blocked thread has kept this broker from "
        + "applying a change of a configuration. They continue when it runs and can use ZooKeeper";

    /// <summary>The metadata mailbox counts as blocked if a probe takes this long.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningDelay = TimeSpan.FromSeconds(5);

    private readonly string _clusterId = metadataSession.ClusterId!;
    private readonly Dictionary<string, NoticeCounter> _counters = new(StringComparer.Ordinal);
    private readonly EarlyReader _early = new(reads);
    private readonly MissedNoticeReader _missed = new(reads);
    private ActionTimer? _timeout;
    private ActionTimer? _retry;
    private Action<WatchEvent>? _watch;
    private ZooKeeperState? _session;
    private IZooKeeper? _tree;
    private MonotonicTime _overdueSince;

    // Notices are numbered in the order in which they were seen.
    private long _lastNotice;
    private long _lastConfigNotice;
    private long _overdueConfigNotice;
    private bool _isChecked;
    private bool _isRefreshing;
    private bool _isProbing;
    private volatile bool _hasLostData;
    private volatile bool _isApplying;
    private volatile bool _isOverdue;
    private volatile bool _isStopped;
    private volatile string? _problem;

    /// <summary>
    /// True while the image may lack a configuration. An early read does not end that, because the mailbox must also
    /// know of a <see cref="RetentionPause"/>. From any thread.
    /// </summary>
    public bool IsOverdue => _isOverdue;

    /// <summary>From any thread.</summary>
    public bool HasLostData => _hasLostData;

    /// <summary>Null unless a blocked thread has held retention back for a while. From any thread.</summary>
    public string? Problem => _problem;

    /// <summary>The metadata mailbox.</summary>
    public required IMailbox Reader { get; init; }

    /// <summary>Used on <see cref="Reader"/>.</summary>
    public required TreeEntities Entities { get; init; }

    /// <summary>From any thread.</summary>
    public void Start()
    {
        _timeout = new ActionTimer(OnTimeout);
        _retry = new ActionTimer(Check);
        _watch = changed => List(changed.Path);
        client.Subscribe(mailbox, OnState);
    }

    /// <summary>From any thread.</summary>
    public void Stop()
    {
        _isStopped = true;
        mailbox.Post(new ActionItem(() => _tree?.Dispose()));
    }

    private void OnState(ZooKeeperState state)
    {
        if (state.IsConnected && state.SessionId != _session?.SessionId && !_isStopped)
        {
            _tree?.Dispose();
            _early.OnSessionEnded();
            _missed.OnSessionEnded();
            _counters.Values.ToList().ForEach(static counter => counter.OnSessionEnded());
            (_session, _tree, _isChecked) = (state, client.On(mailbox, state.SessionId), false);
            Check();
        }
    }

    private void Check()
    {
        mailbox.Disarm(_retry!);
        _tree!.Sync(static _ => { });
        _tree.GetData(ZnodePaths.ClusterId, found =>
        {
            if (!found.IsOk || ClusterIdZnode.Decode(found.Data).Value?.Id != _clusterId)
            {
                mailbox.Arm(_retry!, RetryInterval);
                return;
            }

            if (_session!.HasLostData || metadataSession.HasLostData)
            {
                // The session reports that, and retention waits for the restart.
                (_hasLostData, _early.IsRestored, _isOverdue, _problem) = (true, true, false, null);
            }

            _isChecked = true;
            ChangeNotices.Folders.ToList().ForEach(List);
        });
    }

    private void List(string folder)
    {
        // Only this call watches an absent znode.
        _tree!.Exists(folder, static _ => { }, _watch);
        _tree.GetChildren(folder, OnListed, _watch);
    }

    private void OnListed(ZooKeeperResult listing)
    {
        string folder = listing.Path;
        if (ZnodeCalls.HasFailed(listing))
        {
            mailbox.Arm(_retry!, RetryInterval);
            return;
        }

        bool isFirst = _counters.TryAdd(folder, new NoticeCounter());
        NoticeCounter counter = _counters[folder];
        NewNotices found = _hasLostData ? counter.AdvanceRestored(listing)
            : listing.IsOk ? counter.Advance(listing)
            : new([], []) { IsComplete = !counter.WasUnwatched, HasLost = counter.WasUnwatched };
        if (isFirst || (found.Followed.Count == 0 && found.IsComplete))
        {
            return;
        }

        long number = Interlocked.Increment(ref _lastNotice);
        _lastConfigNotice = folder == ZnodePaths.ConfigChanges ? number : _lastConfigNotice;
        found.Followed.ForEach(name => _early.Add(ZnodePaths.Child(folder, name), number));
        _missed.Add(folder, found, number);
        if (_hasLostData)
        {
            ReadRestored();
            return;
        }

        if (_isApplying)
        {
            HoldRetention();
        }

        Read();
        Refresh();
        if (!_timeout!.IsArmed)
        {
            Probe();
        }
    }

    private void Probe()
    {
        mailbox.Arm(_timeout!, Timeout);
        if (!_isProbing)
        {
            _isProbing = true;
            Reader.Post(new ActionItem(() => mailbox.Post(new ActionItem(() => _isProbing = false))));
        }
    }

    private void OnTimeout()
    {
        if (_isStopped)
        {
            return;
        }

        if (_hasLostData)
        {
            ReadRestored();
            return;
        }

        // A slow ensemble alone does not count, or a stream of changes would hold retention back for ever.
        // But a short block is enough to miss the last moment in which ZooKeeper could be read.
        if (_isProbing || (!client.State.IsConnected && reads.Unapplied.Count > 0))
        {
            HoldRetention();
            reads.IsEnforced = true;
            Apply();
        }

        Read();

        if (_isOverdue && _problem is null && mailbox.Now - _overdueSince >= WarningDelay)
        {
            _problem = Waits;
            events.ClusterImpaired(Waits);
        }

        Probe();
    }

    private void HoldRetention()
    {
        _overdueSince = _isOverdue ? _overdueSince : mailbox.Now;
        _overdueConfigNotice = _lastConfigNotice;
        _isOverdue = _overdueConfigNotice > 0;
    }

    /// <summary>At once, because ZooKeeper may fail before the mailbox is known to be blocked.</summary>
    private void Read()
    {
        if (_isChecked)
        {
            _early.Read(_tree!);
        }

        // A restored tree lacks all later grants.
        if (_isChecked && reads.IsEnforced && !_hasLostData)
        {
            _missed.Read(_tree!);
        }
    }

    /// <summary>
    /// The metadata mailbox reads no notices of a restored tree. Repeated until it has applied the early reads.
    /// </summary>
    private void ReadRestored()
    {
        reads.IsEnforced = true;
        Read();
        if (reads.Unapplied.Count > 0)
        {
            Apply();
        }
        else if (_early.HasReadAll)
        {
            _early.Forget(_lastNotice);
            return;
        }

        if (!_timeout!.IsArmed)
        {
            mailbox.Arm(_timeout, Timeout);
        }
    }

    /// <summary>ZooKeeper may be gone when the mailbox runs again.</summary>
    private void Apply()
    {
        if (!_isApplying)
        {
            _isApplying = true;
            Reader.Post(new ActionItem(() =>
            {
                _isApplying = false;
                Entities.ApplyEarlyReads();
            }));
        }
    }

    private void Refresh()
    {
        if (!_isRefreshing)
        {
            _isRefreshing = true;
            Reader.Post(new ActionItem(() =>
            {
                long number = Volatile.Read(ref _lastNotice);
                Entities.CatchUp(_early.Named, () => mailbox.Post(new ActionItem(() => OnRefreshed(number))));
            }));
        }
    }

    /// <param name="number">The image has the notices up to this.</param>
    private void OnRefreshed(long number)
    {
        if (_hasLostData)
        {
            return;
        }

        // A refresh that began before the mailbox was blocked does not cover what came meanwhile.
        (_isRefreshing, _isOverdue) = (false, _overdueConfigNotice > number);
        _lastConfigNotice = _lastConfigNotice > number ? _lastConfigNotice : 0;
        if (!_isOverdue && _problem is not null)
        {
            _problem = null;
            events.ClusterChanged("Retention and compaction no longer wait for a configuration");
        }

        _early.Forget(number);
        _missed.Forget(number);
        mailbox.Disarm(_timeout!);
        reads.IsEnforced &= _lastNotice > number;
        if (_lastNotice > number && !_isStopped)
        {
            Read();
            Probe();
            Refresh();
        }
    }
}
