using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Finds out whether the process of a registered broker has ended. Connections are also refused because of a stale
/// name or a firewall, so the broker first gets a moment to respond through ZooKeeper. A later response takes the
/// verdict back. Only from the controller's mailbox.
/// </summary>
internal sealed class BrokerWatch
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMilliseconds(100);

    /// <summary>If the listener has never answered this node, the fault is more likely here.</summary>
    private static readonly TimeSpan FirstResponseTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private readonly ControllerContext _context;
    private readonly WatchedBroker _broker;
    private readonly Action _changed;
    private readonly string _path;
    private readonly IZooKeeper _client;
    private readonly ProcessWatch _process;
    private readonly ActionTimer _retry;
    private readonly ActionTimer _timeout;
    private State _state;

    /// <param name="changed">Called when <see cref="HasEnded"/> has changed.</param>
    public BrokerWatch(ControllerContext context, long session, WatchedBroker broker, Action changed, bool hasEnded)
    {
        _context = context;
        _broker = broker;
        _changed = changed;
        _path = ProbeZnode.PathOf(broker.Id);
        _client = context.Client.On(context.Mailbox, session);
        _retry = new ActionTimer(SendProbe);
        _timeout = new ActionTimer(() => ReadResponse(isOverdue: true));
        _process = new ProcessWatch(context.Peers, broker.Address, context.Mailbox, OnProcessChanged, hasEnded);
        _state = hasEnded ? State.Ended : State.Listening;
        SendProbe();
    }

    private enum State
    {
        /// <summary>Nothing speaks against it.</summary>
        Listening,

        /// <summary>It refuses connections, and its response is awaited.</summary>
        Probing,

        /// <summary>It refuses connections, but has responded. Only the end of its session counts now.</summary>
        Unreachable,

        Ended,
    }

    public WatchedBroker Broker => _broker;

    public bool HasEnded => _state == State.Ended;

    /// <inheritdoc cref="ProcessWatch.HasResponded"/>
    public bool HasResponded => _process.HasResponded;

    private bool AwaitsResponse => _state is State.Probing or State.Ended;

    public void Close()
    {
        _process.Close();
        _client.Dispose();
        DisarmTimers();
    }

    private void OnProcessChanged()
    {
        if (!_process.IsGone)
        {
            Enter(State.Listening);
        }
        else if (HasResponded || _broker.IsBarnabas)
        {
            // Apache Kafka registers before it opens its listeners, and does not respond.
            Enter(State.Probing);
            SendProbe();
        }
    }

    private void SendProbe()
    {
        if (!AwaitsResponse)
        {
            return;
        }

        _client.SetData(_path, [], ZnodeStat.AnyVersion, written =>
        {
            if (written.Error == ZooKeeperError.NoNode)
            {
                _client.Create(_path, [], ZnodeMode.Ephemeral, OnProbeSent);
            }
            else
            {
                OnProbeSent(written);
            }
        });
    }

    private void OnProbeSent(ZooKeeperResult result)
    {
        if (!result.IsOk && result.Error != ZooKeeperError.NodeExists)
        {
            _context.Mailbox.Arm(_retry, RetryInterval);
            return;
        }

        _context.Mailbox.Arm(_timeout, HasResponded ? ResponseTimeout : FirstResponseTimeout);
        ReadResponse(isOverdue: false);
    }

    private void OnWatch(WatchEvent change) => ReadResponse(isOverdue: false);

    private void ReadResponse(bool isOverdue)
    {
        if (AwaitsResponse)
        {
            _client.GetData(_path, probe => OnResponse(probe, isOverdue), OnWatch);
        }
    }

    private void OnResponse(ZooKeeperResult probe, bool isOverdue)
    {
        if (!AwaitsResponse)
        {
            return;
        }

        if (!probe.IsOk)
        {
            _context.Mailbox.Arm(_retry, RetryInterval);
        }
        else if (probe.Data.AsSpan().SequenceEqual(ProbeZnode.Response(_broker.Epoch)))
        {
            _context.Tree.Warn($"Broker {_broker.Id} is running, but {_broker.Address} refuses the connections of "
                + "this broker. Unless it is shutting down, check the name service and firewalls");
            Enter(State.Unreachable);
        }
        else if (isOverdue)
        {
            Enter(State.Ended);
        }
    }

    private void Enter(State state)
    {
        bool hadEnded = HasEnded;
        _state = state;
        DisarmTimers();
        if (HasEnded != hadEnded)
        {
            _changed();
        }
    }

    private void DisarmTimers()
    {
        _context.Mailbox.Disarm(_retry);
        _context.Mailbox.Disarm(_timeout);
    }
}
