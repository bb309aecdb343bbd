using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Responds to the <see cref="ProbeZnode"/> of this broker during one session. Only from the controller's mailbox.
/// </summary>
internal sealed class ProbeResponder
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private readonly ControllerContext _context;
    private readonly long _session;
    private readonly string _path;
    private readonly IZooKeeper _client;
    private readonly ActionTimer _retry;

    public ProbeResponder(ControllerContext context, long session)
    {
        _context = context;
        _session = session;
        _path = ProbeZnode.PathOf(context.Self);
        _client = context.Client.On(context.Mailbox, session);
        _retry = new ActionTimer(Check);
        Check();
    }

    public void Close()
    {
        _client.Dispose();
        _context.Mailbox.Disarm(_retry);
    }

    private void OnWatch(WatchEvent change) => Check();

    private void Check() => _client.Exists(_path, OnProbe, OnWatch);

    private void OnProbe(ZooKeeperResult probe)
    {
        if (Succeeded(probe) && probe.Stat.DataLength == 0)
        {
            _client.Exists(ZnodePaths.Broker(_context.Self), OnRegistration);
        }
    }

    private void OnRegistration(ZooKeeperResult registration)
    {
        if (Succeeded(registration) && registration.Stat.EphemeralOwner == _session)
        {
            byte[] response = ProbeZnode.Response(registration.Stat.Czxid);
            _client.SetData(_path, response, ZnodeStat.AnyVersion, written => Succeeded(written));
        }
    }

    /// <summary>Retries after any failure but a missing znode.</summary>
    private bool Succeeded(ZooKeeperResult result)
    {
        if (!result.IsOk && result.Error != ZooKeeperError.NoNode)
        {
            _context.Mailbox.Arm(_retry, RetryInterval);
        }

        return result.IsOk;
    }
}
