using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The controller's part in the sequential znodes: it takes the reports of failed log directories, and has old notices
/// deleted. Only from the controller's mailbox.
/// </summary>
internal sealed class Notices
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private const int DeletionsPerMultiMax = 1_000;

    private readonly ControllerContext _context;
    private readonly IZooKeeper _client;
    private readonly ZnodeOperation _fence;
    private readonly Action<BrokerId> _directoryFailed;
    private readonly NoticePurge _purge;
    private readonly ActionTimer _retry;

    public Notices(ControllerContext context, long session, ZnodeOperation fence, Action<BrokerId> directoryFailed)
    {
        _context = context;
        _client = context.Client.On(context.Mailbox, session);
        _fence = fence;
        _directoryFailed = directoryFailed;
        _purge = new NoticePurge(_client, context.Mailbox, context.Time, fence, context.Tree.Warn);
        _retry = new ActionTimer(ReadDirectoryEvents);
    }

    public void Start()
    {
        ReadDirectoryEvents();
        _purge.Start();
    }

    public void Close()
    {
        _client.Dispose();
        _purge.Stop();
        _context.Mailbox.Disarm(_retry);
    }

    private void OnWatch(WatchEvent change) => ReadDirectoryEvents();

    private void ReadDirectoryEvents() => _client.GetChildren(
        ZnodePaths.LogDirEvents,
        found =>
        {
            if (!found.IsOk)
            {
                _context.Mailbox.Arm(_retry, RetryInterval);
            }

            // Deleting them fires the watch, which brings the next ones.
            string[] paths =
                [.. found.Children.Take(DeletionsPerMultiMax).Select(item => $"{ZnodePaths.LogDirEvents}/{item}")];
            foreach (string path in paths)
            {
                _client.GetData(path, notice => OnDirectoryEvent(path, notice));
            }
        },
        OnWatch);

    private void OnDirectoryEvent(string path, ZooKeeperResult notice)
    {
        Decoded<LogDirEventZnode> decoded = LogDirEventZnode.Decode(path, notice.Data);
        if (notice.Error == ZooKeeperError.NotConnected)
        {
            _context.Mailbox.Arm(_retry, RetryInterval);
            return;
        }

        if (decoded.TryGet(out LogDirEventZnode? failed))
        {
            _directoryFailed(failed.Broker);
        }
        else if (notice.IsOk)
        {
            _context.Tree.Warn($"The controller deletes the malformed notice {decoded.Problem}");
        }

        _client.Multi([_fence, ZnodeOperation.Delete(path, ZnodeStat.AnyVersion)], static _ => { });
    }
}
