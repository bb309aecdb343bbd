using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Notices that a tool writes an export over the tree while this broker runs (I-78): one of
/// <see cref="ZnodePaths.WrittenOnce"/> is written again, or <c>/controller_epoch</c> is written and does not grow. On
/// the metadata mailbox.
/// </summary>
internal sealed class OlderTreeWatch
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly TreeSession _session;
    private readonly IMailbox _mailbox;
    private readonly Action<WatchEvent> _epochWatch;
    private readonly ActionTimer _retry;

    /// <summary>The zxids of the znodes that are written once. No watch reports a write between two sessions.</summary>
    private readonly Dictionary<string, long> _written = new(StringComparer.Ordinal);

    private volatile int _highestControllerEpoch = -1;

    public OlderTreeWatch(TreeSession session, IMailbox mailbox)
    {
        (_session, _mailbox) = (session, mailbox);
        _epochWatch = _ => ReadEpoch();
        _retry = new ActionTimer(ReadEpoch);
        session.Ended += () => mailbox.Disarm(_retry);
    }

    /// <summary>Called for each piece of evidence.</summary>
    public event Action? Found;

    /// <summary>What was last read from <c>/controller_epoch</c>.</summary>
    public SeenControllerEpoch ControllerEpoch { get; private set; }

    /// <summary>-1 before the first. From any thread.</summary>
    public int HighestControllerEpoch => _highestControllerEpoch;

    /// <summary>To be called in each session.</summary>
    public void Watch()
    {
        foreach (string path in ZnodePaths.WrittenOnce)
        {
            _session.Current?.Exists(path, CompareWithLastSession, OnRewritten);
        }

        ReadEpoch();
    }

    /// <summary>Takes evidence from elsewhere: a partition's state has gone back. From any thread.</summary>
    public void Report() => _mailbox.Post(new ActionItem(() => Found?.Invoke()));

    private void CompareWithLastSession(ZooKeeperResult found)
    {
        if (found.IsOk && !_written.TryAdd(found.Path, found.Stat.Mzxid) && _written[found.Path] != found.Stat.Mzxid)
        {
            _written[found.Path] = found.Stat.Mzxid;
            Found?.Invoke();
        }
    }

    private void OnRewritten(WatchEvent change) => _session.Current?.Exists(
        change.Path,
        found =>
        {
            if (found.Error != ZooKeeperError.NoNode)
            {
                _written[found.Path] = found.Stat.Mzxid;
                Found?.Invoke();
            }
        },
        OnRewritten);

    private void ReadEpoch()
    {
        _session.Current?.Exists(ZnodePaths.ControllerEpoch, RetryIfFailed, _epochWatch);
        _session.Current?.GetData(ZnodePaths.ControllerEpoch, OnEpoch);
    }

    private void RetryIfFailed(ZooKeeperResult result)
    {
        if (result.Error is not (ZooKeeperError.Ok or ZooKeeperError.NoNode))
        {
            _mailbox.Arm(_retry, RetryInterval);
        }
    }

    private void OnEpoch(ZooKeeperResult found)
    {
        RetryIfFailed(found);
        if (found.Error is ZooKeeperError.Ok or ZooKeeperError.NoNode
            && SeenControllerEpoch.Of(found.IsOk ? Znode.Of(found.Path, found) : null) is { } now)
        {
            SeenControllerEpoch before = ControllerEpoch;
            ControllerEpoch = now;
            _highestControllerEpoch = Math.Max(_highestControllerEpoch, now.Epoch);
            if (now.IsSetBackFrom(before))
            {
                Found?.Invoke();
            }
        }
    }
}
