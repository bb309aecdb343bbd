using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Detects changes that a hanging disk keeps this broker from reading; Apache Kafka reads them on threads of their own
/// (I-55). If the metadata mailbox is blocked, the notices are seen here, and changes of access enforced. If the
/// reactor of the client is blocked, anything may have changed.
/// </summary>
/// <param name="mailbox">Owns the state, and never blocks on a disk.</param>
internal sealed class NoticeWatch(
    ZooKeeperClient client, IReactor reactor, ClusterView cluster, AnnouncedReader announced, IMailbox mailbox)
    : TimerItem
{
    /// <summary>Counted in checks, not in time, so that a pause of the process is not blamed on the reactor.</summary>
    private const int ChecksUntilBlocked = 2;

    /// <summary>For how long the broker waits for an ensemble that was gone before the reactor was blocked.</summary>
    private const int ChecksToCatchUp = 10;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, long> _highest = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _unlisted = new(StringComparer.Ordinal);
    private ActionTimer? _timeout;
    private Action<WatchEvent>? _watch;
    private IZooKeeper? _tree;
    private long _sessionId;

    // Notices, and checks that find the reactor blocked, are numbered in the order in which they were seen.
    private long _lastNumber;
    private long _lastNotice;
    private long _lastConfigNotice;
    private long _overdueConfigNotice;
    private long _lastBlocked;
    private long _refreshedNumber;
    private int _missedChecks;
    private int _checksLeft;
    private bool _hadTree;
    private bool _isRefreshing;
    private bool _isProbingReader;
    private volatile bool _isOverdue;
    private volatile bool _isStopped;

    /// <summary>True while a blocked thread may have kept a configuration from the image. From any thread.</summary>
    public bool IsOverdue => _isOverdue || cluster.IsAccessUnknown;

    /// <summary>The metadata mailbox.</summary>
    public required IMailbox Reader { get; init; }

    public required TreeSession Session { get; init; }

    /// <summary>Used on <see cref="Reader"/>.</summary>
    public required TreeEntities Entities { get; init; }

    /// <summary>From any thread.</summary>
    public void Start()
    {
        _timeout = new ActionTimer(OnTimeout);
        _watch = changed => List(changed.Path);
        client.Subscribe(mailbox, OnState);
        mailbox.Post(new ActionItem(Fire));
    }

    /// <summary>From any thread.</summary>
    public void Stop()
    {
        _isStopped = true;
        mailbox.Post(new ActionItem(() => _tree?.Dispose()));
    }

    public override void Fire()
    {
        if (_isStopped)
        {
            return;
        }

        mailbox.Arm(this, CheckInterval);
        _unlisted.ToList().ForEach(List);
        if (_missedChecks++ == 0)
        {
            reactor.Post(new ActionItem(() => mailbox.Post(new ActionItem(() => _missedChecks = 0))));
        }

        if (_missedChecks > ChecksUntilBlocked)
        {
            (_lastBlocked, _checksLeft) = (Interlocked.Increment(ref _lastNumber), ChecksToCatchUp);
            // The client runs on that reactor, so its state is from before.
            _hadTree = (_hadTree && cluster.IsAccessUnknown) || (_tree is not null && client.State.IsConnected);
            cluster.IsAccessUnknown = true;
            Refresh();
        }
        else if (cluster.IsAccessUnknown && !_hadTree && --_checksLeft == 0)
        {
            cluster.IsAccessUnknown = false;
        }
    }

    private void OnState(ZooKeeperState state)
    {
        if (state.IsConnected && state.SessionId != _sessionId && !_isStopped)
        {
            _tree?.Dispose();
            announced.OnSessionEnded();
            _sessionId = state.SessionId;
            _tree = state.HasLostData ? null : client.On(mailbox, state.SessionId);
            ChangeNotices.Folders.ToList().ForEach(List);
        }
    }

    private void List(string folder)
    {
        _unlisted.Remove(folder);
        // Only this call watches an absent znode.
        _tree?.Exists(folder, static _ => { }, _watch);
        _tree?.GetChildren(folder, OnListed, _watch);
    }

    /// <summary>As in Apache Kafka, only numbers above the highest are followed.</summary>
    private void OnListed(ZooKeeperResult listing)
    {
        string folder = listing.Path;
        if (ZnodeCalls.HasFailed(listing))
        {
            _unlisted.Add(folder);
            return;
        }

        IReadOnlyList<string> names = listing.IsOk ? listing.Children : [];
        bool isFirst = !_highest.TryGetValue(folder, out long known);
        _highest[folder] = names.Select(NoticeCounter.NumberOf).Append(isFirst ? -1 : known).Max();
        if (!isFirst && _highest[folder] > known)
        {
            _lastNotice = Interlocked.Increment(ref _lastNumber);
            _lastConfigNotice = folder == ZnodePaths.ConfigChanges ? _lastNotice : _lastConfigNotice;
            names.Where(name => NoticeCounter.NumberOf(name) > known).ToList()
                .ForEach(name => announced.Add(ZnodePaths.Child(folder, name), _lastNotice));
            Refresh();
            if (!_timeout!.IsArmed)
            {
                ArmTimeout();
            }
        }
    }

    private void OnTimeout()
    {
        // A slow ensemble alone does not count, or a stream of changes would hold retention back for ever.
        if (_isProbingReader)
        {
            _overdueConfigNotice = _lastConfigNotice;
            _isOverdue = _overdueConfigNotice > _refreshedNumber;
        }

        if (!_isStopped && _tree is not null)
        {
            announced.Read(_tree, isChecked: _sessionId == Session.CheckedId);
            ArmTimeout();
        }
    }

    private void ArmTimeout()
    {
        mailbox.Arm(_timeout!, Timeout);
        if (!_isProbingReader)
        {
            _isProbingReader = true;
            Reader.Post(new ActionItem(() => mailbox.Post(new ActionItem(() => _isProbingReader = false))));
        }
    }

    private void Refresh()
    {
        if (!_isRefreshing)
        {
            _isRefreshing = true;
            Reader.Post(new ActionItem(() =>
            {
                long number = Volatile.Read(ref _lastNumber);
                Entities.CatchUp(announced.Named, () => mailbox.Post(new ActionItem(() => OnRefreshed(number))));
            }));
        }
    }

    /// <param name="number">The image has what was seen up to this.</param>
    private void OnRefreshed(long number)
    {
        // A refresh that began before the mailbox was blocked does not cover what came meanwhile.
        (_isRefreshing, _refreshedNumber, _isOverdue) = (false, number, _overdueConfigNotice > number);
        announced.Forget(number);
        cluster.IsAccessUnknown &= _lastBlocked > number;
        mailbox.Disarm(_timeout!);
        if (_lastNotice > number)
        {
            ArmTimeout();
        }

        if (_lastNumber > number && !_isStopped)
        {
            Refresh();
        }
    }
}
