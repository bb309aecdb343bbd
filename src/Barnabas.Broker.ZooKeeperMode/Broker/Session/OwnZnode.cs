using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// A znode that only this broker writes, at most once a second. A write that fails is reported and retried, also in a
/// later session. On the metadata mailbox.
/// </summary>
/// <param name="purpose">What does not work while the znode cannot be written.</param>
internal sealed class OwnZnode(
    TreeSession session, string path, string purpose, ZooKeeperProblems problems, IMailbox mailbox) : TimerItem
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private long _changes;
    private long _sent;
    private long _written;
    private bool _isStopped;

    /// <summary>The data to write; null if the write must wait.</summary>
    public Func<byte[]?>? Content { get; set; }

    /// <summary>Called with the zxid and the data of each write.</summary>
    public Action<long, byte[]>? Written { get; set; }

    /// <summary>True if ZooKeeper has confirmed a write that was begun after the last change.</summary>
    public bool IsCurrent => _written == _changes;

    /// <param name="isUrgent">Writes even if the last write was less than a second ago.</param>
    public void OnChanged(bool isUrgent = false)
    {
        _changes++;
        if (isUrgent || !IsArmed)
        {
            Fire();
        }
    }

    /// <summary>Sends the changes that are waiting for the next second.</summary>
    public void Flush()
    {
        if (_sent != _changes)
        {
            Fire();
        }
    }

    public void Stop()
    {
        _isStopped = true;
        mailbox.Disarm(this);
    }

    public override void Fire()
    {
        if (IsCurrent || _isStopped)
        {
            return;
        }

        mailbox.Arm(this, Interval);
        if (session is { Obstacle: null, Current: { } tree } && Content?.Invoke() is { } data)
        {
            long changes = _sent = _changes;
            tree.SetData(path, data, ZnodeStat.AnyVersion, set => OnWritten(tree, set, data, changes));
        }
    }

    private void OnWritten(IZooKeeper tree, ZooKeeperResult result, byte[] data, long changes)
    {
        if (result.Error == ZooKeeperError.NoNode)
        {
            tree.EnsurePath(path, created =>
            {
                if (created.IsOk)
                {
                    Fire();
                }
                else
                {
                    OnFailed(created);
                }
            });
        }
        else if (!result.IsOk)
        {
            OnFailed(result);
        }
        else if (!_isStopped)
        {
            _written = changes;
            problems.Clear(path);
            Written?.Invoke(result.Stat.Mzxid, data);
        }
    }

    private void OnFailed(ZooKeeperResult result)
    {
        // The state of the session is reported elsewhere.
        if (result.Error is not (ZooKeeperError.OutcomeUnknown or ZooKeeperError.NotConnected
            or ZooKeeperError.SessionExpired or ZooKeeperError.Closed))
        {
            problems.Set(path, $"The broker cannot write {path}, and may not notice {purpose}: {result}");
        }
    }
}
