using System.Net;

using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>Starts and stops the parts of a node in their order. The steps run on the metadata mailbox.</summary>
/// <remarks>
/// Start: the controller's listeners, the quorum; when the metadata have caught up, the logs, the broker, its
/// listeners, its registration. Stop: controlled shutdown, the broker's listeners, background work, the quorum, the
/// controller's listeners, the logs.
/// </remarks>
internal sealed class KRaftNode
{
    private readonly NodeServices _node;
    private readonly NodeConfiguration _configuration;
    private readonly IBrokerEvents _events;
    private readonly NodeStorage _storage;
    private readonly SharedState _shared;
    private readonly Action<string> _whenFailed;

    /// <summary>Null unless the node has that role.</summary>
    private readonly ControllerServer? _controller;

    // Null until the start has come that far.
    private NodeListeners? _listeners;
    private LogHousekeeping? _housekeeping;
    private BrokerLifecycle? _lifecycle;

    private Action? _whenReady;
    private Action? _whenClosed;
    private bool _isClosing;
    private bool _isFinishing;
    private volatile bool _hasFailed;

    public KRaftNode(NodeServices node, NodeStorage storage, Action whenReady, Action<string> whenFailed)
    {
        _node = node;
        _configuration = node.Configuration;
        _events = node.Events;
        _storage = storage;
        _whenReady = whenReady;
        _whenFailed = whenFailed;
        WatchDirectories();
        Source = new KRaftMetadataSource(node, storage, Fail);
        Source.Quorum.Failed = OnQuorumFailed;
        _shared = new SharedState(node, storage.Directories.ClusterId);
        Replicas = new ReplicaServices(node, storage, _shared, Source);
        _controller = _configuration.Roles.HasFlag(ProcessRoles.Controller)
            ? new ControllerServer(node, _shared, Source)
            : null;
        Gauges = new BrokerGauges(_shared.Cluster, Replicas, Source.Quorum);
    }

    public KRaftMetadataSource Source { get; }

    public ReplicaServices Replicas { get; }

    public BrokerGauges Gauges { get; }

    /// <summary>Null unless the node has that role, and until its logs are open.</summary>
    public BrokerServer? Broker { get; private set; }

    /// <summary>Empty until the listeners are open.</summary>
    public IReadOnlyList<(string Listener, IPEndPoint Address)> Endpoints { get; private set; } = [];

    private bool IsBroker => _configuration.Roles.HasFlag(ProcessRoles.Broker);

    /// <summary>From any thread.</summary>
    public void Start()
    {
        Source.Subscribe(Replicas.Applier);
        Source.Subscribe(_shared.Quotas);
        Post(JoinQuorum);
    }

    /// <summary>From any thread.</summary>
    public void Close(Action whenClosed)
    {
        _whenClosed = whenClosed;
        if (_lifecycle is null)
        {
            // Items on this mailbox wait until all logs are open, which takes long after a crash.
            Replicas.Local.StopOpening();
        }

        Post(BeginClosing);
    }

    private void WatchDirectories()
    {
        foreach (LogDirectory directory in _storage.All)
        {
            directory.WentOffline += OnDirectoryOffline;
            directory.FoundDamage += _events.RecordsDamaged;
            directory.TailTruncated += _events.LogCutOff;
            directory.RetentionBlocked += _events.RetentionBlocked;
            directory.RebuiltCheckpoints.ToList().ForEach(_events.CheckpointRebuilt);
        }

        foreach ((string path, string reason) in _storage.Directories.Unusable)
        {
            _events.DirectoryOffline(path, reason);
        }
    }

    /// <summary>The other controllers must be able to connect before any of them can become the leader.</summary>
    private void JoinQuorum()
    {
        if (_controller is null || TryListen(_controller.Handlers, isController: true))
        {
            Source.Start(OnCaughtUp);
        }
    }

    private void OnCaughtUp()
    {
        if (_isClosing)
        {
            return;
        }

        if (IsBroker)
        {
            StartBroker();
        }
        else
        {
            // The metadata log needs checkpoints, and its deleted segments must be removed.
            StartHousekeeping();
            Endpoints = [.. _listeners!.Endpoints];
            _whenReady?.Invoke();
        }

        Source.Subscribe(
            new ClusterChangeLogger(_events, Source.Quorum.FencingReasons, _node.Traffic.Replication.UncleanElections));
        LeaderlessPartitions leaderless = new(_events, Source.Mailbox);
        Source.Subscribe(leaderless);
        leaderless.Start(Source.Image);
        if (!_hasFailed)
        {
            _controller?.Register(Endpoints);
        }
    }

    private void StartBroker()
    {
        if (MetadataLineage.OfPartitions(Source.Image, _node.Self, _storage.All) is { } unknown)
        {
            Fail(unknown);
            return;
        }

        Replicas.Applier.Open();
        BrokerServer broker = new(_node, _shared, Source, Replicas);
        HandlerTable.AddQuorumAdministration(broker.Handlers, _node, Source);
        Broker = broker;
        broker.StartCoordinators();
        if (!TryListen(broker.Handlers, isController: false))
        {
            return;
        }

        Endpoints = [.. _listeners!.Endpoints];
        LogHousekeeping housekeeping = StartHousekeeping();
        broker.StartBackgroundWork();
        _lifecycle = new BrokerLifecycle(Source, Replicas, housekeeping, Endpoints)
        {
            Unfenced = () => OnUnfenced(broker),
            MayStop = FinishClosing,
        };
        _lifecycle.Start();
        Source.Subscribe(new MetadataChangeLogger(_events));
    }

    private bool TryListen(RequestDispatcher dispatcher, bool isController)
    {
        try
        {
            if (_listeners is null)
            {
                _listeners = new NodeListeners(_node, _shared.Quotas);
                _listeners.Configure(_shared.Configs.Broker.Values);
                Replicas.Configs.ConnectionsChanged = _listeners.Configure;
            }

            _listeners.Open(dispatcher, isController);
            return true;
        }
        catch (NetworkException failure)
        {
            Fail(failure.Message);
            return false;
        }
    }

    private LogHousekeeping StartHousekeeping()
    {
        LogUpkeepSettings upkeep = _configuration.LogUpkeep;
        _housekeeping = new LogHousekeeping(
            _storage.Directories,
            IsBroker ? _storage.All : [_storage.Metadata],
            _node.Seams.Time,
            _node.Seams.Scheduler.CreateBlockingMailbox("housekeeping", threads: 1),
            new LogHousekeepingIntervals
            {
                HighWatermarks = upkeep.HighWatermarkCheckpointInterval,
                RecoveryPoints = upkeep.RecoveryPointCheckpointInterval,
                Retention = upkeep.RetentionCheckInterval,
                ProducerExpiration = upkeep.ProducerIdExpirationCheckInterval,
            });
        _housekeeping.Start();
        return _housekeeping;
    }

    private void OnUnfenced(BrokerServer broker)
    {
        if (_whenReady is { } whenReady)
        {
            _whenReady = null;
            broker.OnReady();
            whenReady();
        }
    }

    private void BeginClosing()
    {
        if (_isClosing)
        {
            return;
        }

        _isClosing = true;
        _whenReady = null;
        // A controller that has failed cannot consent.
        if (!_hasFailed && _lifecycle is { Epoch: >= 0 } && _configuration.Quorum.HasControlledShutdown)
        {
            _lifecycle.Leave();
        }
        else
        {
            FinishClosing();
        }
    }

    /// <summary>Closes the client connections and then, after their last requests, the logs.</summary>
    private void FinishClosing()
    {
        if (_isFinishing)
        {
            return;
        }

        _isFinishing = true;
        _lifecycle?.Stop();
        _listeners?.Close(isController: false);
        Broker?.StopCoordinators();
        _housekeeping?.Stop();
        Replicas.Cleaner.Stop();
        Replicas.Moves.Stop();
        Source.Stop(OnQuorumStopped);
    }

    /// <summary>The last request to other nodes was sent.</summary>
    private void OnQuorumStopped()
    {
        _listeners?.Close(isController: true);
        _node.Peers.CloseAll();
        Post(() =>
        {
            _storage.Close(_lifecycle?.Epoch ?? -1);
            _whenClosed?.Invoke();
        });
    }

    /// <summary>On the thread that encountered the error.</summary>
    private void OnDirectoryOffline(LogDirectory directory, string reason)
    {
        _events.DirectoryOffline(directory.Path, reason);
        if (directory == _storage.Metadata)
        {
            Fail($"The log directory of the metadata has failed, {directory.Path}: {reason}");
        }
        else if (_storage.Directories.All.All(static d => d.OfflineReason is not null))
        {
            Fail($"No log directory is left. The last one, {directory.Path}, has failed: {reason}");
        }
        else
        {
            Post(() =>
            {
                // The failed directory may keep its record of the epoch, so the records of the others must not prove
                // anything either.
                _housekeeping?.RecordBrokerEpoch(-1);
                Replicas.Local.OnDirectoryOffline();
                _lifecycle?.ReportOffline(directory);
            });
        }
    }

    /// <summary>On the quorum's mailbox.</summary>
    private void OnQuorumFailed(Exception failure)
    {
        Fail($"The metadata cannot be kept: {failure.Message}");
        Post(() =>
        {
            if (_isClosing)
            {
                FinishClosing();
            }
        });
    }

    private void Fail(string reason)
    {
        // The first failure is the cause of the following ones, which may come from other threads.
        if (!Interlocked.Exchange(ref _hasFailed, true))
        {
            _whenFailed(reason);
        }
    }

    private void Post(Action action) => Source.Mailbox.Post(new Work(action));

    private sealed class Work(Action action) : WorkItem
    {
        public override void Run() => action();
    }
}
