using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Writes the notice that makes the controller ask this broker about all its replicas: at most one in an interval, and
/// again until it is written. After a new registration the controller asks anyway. On the metadata mailbox.
/// </summary>
internal sealed class DirectoryNotices(TreeSession session, BrokerId self, IMailbox mailbox) : TimerItem
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private bool _isDue;

    public void Send()
    {
        _isDue = true;
        if (!IsArmed)
        {
            Fire();
        }
    }

    public override void Fire()
    {
        if (!_isDue || session.Current is not { } tree)
        {
            return;
        }

        _isDue = false;
        mailbox.Arm(this, Interval);
        byte[] notice = new LogDirEventZnode(self).Encode();
        tree.Create(ZnodePaths.NewLogDirEvent, notice, ZnodeMode.PersistentSequential, result =>
        {
            if (!result.IsOk)
            {
                Send();
            }
        });
    }
}
