using System.Collections.Concurrent;
using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>
/// Keeps a session with a ZooKeeper ensemble: it reconnects when a server fails, and creates a new session when one has
/// expired. Thread-safe; the work is done on one reactor.
/// </summary>
public sealed class ZooKeeperClient
{
    private readonly ConcurrentQueue<Action> _inbox = new();
    private readonly IReactor _reactor;
    private readonly SessionMachine _session;
    private readonly ActionItem _drain;

    public ZooKeeperClient(ZooKeeperOptions options, NodeSeams seams)
        : this(options, seams, seams.Network.Reactors[0])
    {
    }

    public ZooKeeperClient(ZooKeeperOptions options, NodeSeams seams, IReactor reactor)
    {
        Options = options;
        _reactor = reactor;
        _session = new SessionMachine(options, seams, _reactor);
        _drain = new ActionItem(Drain);
    }

    public ZooKeeperOptions Options { get; }

    /// <summary>The latest state, which subscribers may not have received yet.</summary>
    public ZooKeeperState State => _session.Published.State;

    /// <summary>The session does not expire before this time (I-70). The default value if there is none.</summary>
    public MonotonicTime ConfirmedUntil => _session.Published.ConfirmedUntil;

    public void Start() => Run(_session.Start);

    /// <summary>Reports the current state and every change, in order with results and watch events.</summary>
    public void Subscribe(IMailbox mailbox, Action<ZooKeeperState> changed) =>
        Run(() => _session.Published.Subscribe(mailbox, changed));

    /// <summary>Returns the calls for the code of a mailbox.</summary>
    /// <param name="sessionId">
    /// Unless it is 0, calls fail with <see cref="ZooKeeperError.SessionExpired"/> in any other session.
    /// </param>
    public IZooKeeper On(IMailbox mailbox, long sessionId = 0) =>
        new ZooKeeperHandle(this, new Caller(mailbox, sessionId));

    /// <summary>Each later connection checks the znode before any call is sent (I-72).</summary>
    public void SetWitness(ZooKeeperWitness witness) => Run(() => _session.Witness = witness);

    /// <summary>
    /// If a restored ensemble still has the session, the client goes on in a new one. It closes the old one unless
    /// <paramref name="takes"/>, which is called on the reactor, returns true.
    /// </summary>
    public void OfferRestoredSession(Func<ZooKeeperSessionKey, bool> takes) =>
        Run(() => _session.TakesRestored = takes);

    /// <summary>
    /// The tree lacks the caller's cluster. After a few such reports the client goes on to the next server, because
    /// this one may have come back empty, outside the ensemble.
    /// </summary>
    /// <param name="sessionId">The session in which that was found. The report is ignored in any other.</param>
    public void ReportForeignTree(long sessionId) => Run(() => _session.ReportForeignTree(sessionId));

    /// <summary>Closes the session and creates a new one.</summary>
    public void Renew() => Run(_session.Renew);

    /// <summary>Closes the session, which deletes its ephemeral znodes. Waits at most two seconds for that.</summary>
    public void Close(IMailbox mailbox, Action whenDone) =>
        Run(() => _session.Close(() => mailbox.Post(new ActionItem(whenDone))));

    internal void Submit(ZooKeeperCall call) => Run(() => _session.Submit(call));

    internal void RemoveWatches(Caller caller) => Run(() => _session.Watches.Remove(caller));

    private void Run(Action action)
    {
        _inbox.Enqueue(action);
        _reactor.Post(_drain);
    }

    private void Drain()
    {
        for (int count = _inbox.Count; count > 0 && _inbox.TryDequeue(out Action? action); count--)
        {
            action();
        }

        _session.SendCalls();
    }
}
