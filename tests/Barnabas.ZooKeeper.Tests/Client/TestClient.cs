using System.Collections.Concurrent;
using System.Text;
using Barnabas.Kernel;

namespace Barnabas.ZooKeeper.Tests;

/// <summary>A client whose calls wait for their results.</summary>
internal sealed class TestClient
{
    private readonly ClientRig _rig;

    public TestClient(ClientRig rig, ZooKeeperOptions options, NodeSeams seams, Action kill)
    {
        _rig = rig;
        Kill = kill;
        Mailbox = seams.Scheduler.CreateMailbox("test");
        Client = new ZooKeeperClient(options, seams);
        Calls = Client.On(Mailbox);
        Client.Subscribe(Mailbox, States.Enqueue);
        Client.Start();
    }

    public ZooKeeperClient Client { get; }

    public IMailbox Mailbox { get; }

    public IZooKeeper Calls { get; }

    public Action Kill { get; }

    public ConcurrentQueue<ZooKeeperState> States { get; } = new();

    public ConcurrentQueue<WatchEvent> Events { get; } = new();

    public ZooKeeperState State => States.LastOrDefault() ?? new(ZooKeeperStatus.Connecting);

    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public ZooKeeperResult Call(Action<Action<ZooKeeperResult>> call)
    {
        ConcurrentQueue<ZooKeeperResult> results = new();
        call(results.Enqueue);
        _rig.Until(() => !results.IsEmpty, this);
        return Assert.Single(results);
    }

    public ZooKeeperResult Create(string path, string? text = null, ZnodeMode mode = ZnodeMode.Persistent) =>
        Call(done => Calls.Create(path, text is null ? null : Bytes(text), mode, done));

    public ZooKeeperResult Set(string path, string text, int version = -1) =>
        Call(done => Calls.SetData(path, Bytes(text), version, done));

    public ZooKeeperResult Delete(string path, int version = -1) => Call(done => Calls.Delete(path, version, done));

    public ZooKeeperResult Multi(params ZnodeOperation[] operations) => Call(done => Calls.Multi(operations, done));

    public ZooKeeperResult Get(string path, bool watch = false) =>
        Call(done => Calls.GetData(path, done, watch ? Events.Enqueue : null));

    public ZooKeeperResult Exists(string path, bool watch = false) =>
        Call(done => Calls.Exists(path, done, watch ? Events.Enqueue : null));

    public ZooKeeperResult Children(string path, bool watch = false) =>
        Call(done => Calls.GetChildren(path, done, watch ? Events.Enqueue : null));

    /// <summary>The watch events of all writes so far, since the last call.</summary>
    public List<string> TakeEvents()
    {
        Assert.True(Call(Calls.Sync).IsOk);
        List<string> taken = [.. Events.Select(change => $"{change.Type} {change.Path}")];
        Events.Clear();
        return taken;
    }

    public void Close()
    {
        ConcurrentQueue<bool> closed = new();
        Client.Close(Mailbox, () => closed.Enqueue(true));
        _rig.Until(() => !closed.IsEmpty, this);
    }
}
