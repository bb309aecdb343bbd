using System.Net;

using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// A whole node: broker, controller, or both. With the real seams it is a server, with the simulated ones it runs in a
/// single thread. Opened and closed once; <see cref="Open"/> and <see cref="Close"/> are called from one thread.
/// </summary>
public sealed class BrokerNode
{
    /// <summary>More than one, so that a very long request does not delay all others.</summary>
    private const int LongRequestThreads = 2;

    /// <summary>The timeout of requests to the controller.</summary>
    private static readonly TimeSpan RequestPatience = TimeSpan.FromSeconds(30);

    private readonly NodeServices _node;
    private readonly NodeConfiguration _configuration;
    private readonly NodeSeams _seams;
    private readonly IBrokerEvents _events;
    private readonly ReactorWorkspaces _workspaces;
    private readonly Uuid _incarnation;
    private RegistrationRefusals? _refusals;
    private NodeStorage? _storage;
    private LogHousekeeping? _housekeeping;
    private MetadataQuorum? _quorum;
    private ControllerChannel? _controller;
    private NodeListeners? _listeners;
    private BrokerParts? _parts;
    private MetadataApplier? _applier;
    private DirectoryAssignments? _assignments;
    private BrokerLease? _lease;
    private ControlledShutdown? _shutdown;
    private Action? _whenReady;
    private Action<string>? _whenFailed;
    private Action? _whenClosed;
    private long _recordedEpoch = -1;
    private bool _isClosing;
    private bool _isFinishing;
    private volatile bool _hasFailed;

    public BrokerNode(
        NodeConfiguration configuration,
        NodeSeams seams,
        CompressionCodecs codecs,
        IBrokerEvents events)
    {
        _configuration = configuration;
        _seams = seams;
        _events = events;
        ConnectionCounters = new ConnectionCounters(seams.Time);
        IMailbox control = seams.Scheduler.CreateMailbox("control");
        _workspaces = new ReactorWorkspaces(
            seams.Network.Reactors,
            seams.Scheduler.CreateBlockingMailbox("requests", LongRequestThreads),
            reactor => seams.Scheduler.CreateMailbox($"bulk-{reactor.Name}"));
        PeerNetwork peers = new(seams, _workspaces, new PeerOptions())
        {
            ResponseRefused = new RefusedPeers(events.ClusterImpaired).Tell,
        };
        _node = new NodeServices(configuration, seams, codecs, events, control, peers);
        _incarnation = Uuid.Random(seams.Entropy);
    }

    public ConnectionCounters ConnectionCounters { get; }

    public TrafficCounters Traffic => _node.Traffic;

    /// <summary>Receives the metrics of clients (KIP-714); if it is null, clients are not asked for any.</summary>
    public ITelemetryReceiver? Telemetry
    {
        get => _node.Telemetry;
        init => _node = _node with { Telemetry = value };
    }

    /// <summary>The loggers whose levels clients can see and change (KIP-412); null if there are none.</summary>
    public IBrokerLoggers? Loggers
    {
        get => _node.Loggers;
        init => _node = _node with { Loggers = value };
    }

    /// <summary>Null before <see cref="Open"/>.</summary>
    public BrokerGauges? Gauges { get; private set; }

    /// <summary>The group coordinator; null until the node is ready.</summary>
    public GroupCoordinator? Groups => _parts?.Groups;

    /// <summary>The transaction coordinator; null until the node is ready.</summary>
    public TransactionCoordinator? Transactions => _parts?.Transactions?.Coordinator;

    /// <summary>
    /// Why no controller has been active for a while, and what it takes to have one; null if one is. From any thread.
    /// </summary>
    public string? QuorumLack => _quorum?.Lack;

    /// <summary>The latest metadata that this node has applied.</summary>
    public MetadataImage Image => _parts?.Cluster.Image ?? MetadataImage.Empty;

    /// <summary>The listeners with their actual ports. Empty until the node is ready.</summary>
    public IReadOnlyList<(string Listener, IPEndPoint Address)> Endpoints { get; private set; } = [];

    /// <summary>Only from the mailbox that applies metadata, after <see cref="Open"/>.</summary>
    internal CoordinatorLeaderships Coordinators => _applier!.Coordinators;

    private bool IsBroker => _configuration.Roles.HasFlag(ProcessRoles.Broker);

    private bool IsController => _configuration.Roles.HasFlag(ProcessRoles.Controller);

    /// <summary>
    /// Opens the log directories and begins to join the cluster. Blocks on the disk, but returns before clients are
    /// served: <paramref name="whenReady"/> is called on a mailbox when they are, <paramref name="whenFailed"/> if the
    /// node has to stop. Throws <see cref="LogDirectoryException"/> if the directories cannot be used.
    /// </summary>
    public void Open(Action whenReady, Action<string> whenFailed)
    {
        _whenReady = whenReady;
        _whenFailed = whenFailed;
        _storage = NodeStorage.Open(_node);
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

        int id = _configuration.NodeId;
        string clusterId = _storage.Directories.ClusterId;
        _refusals = new RegistrationRefusals(id, clusterId, _configuration.Quorum.RegistrationPatience)
        {
            SessionTimeout = _configuration.Quorum.BrokerSessionTimeout,
            Directories = [.. _storage.Directories.All.Select(static directory => directory.Id)],
            Waits = _events.ClusterChanged,
        };
        _quorum = new MetadataQuorum(
            QuorumSetup.From(_configuration, clusterId, _incarnation),
            _seams,
            _storage.Metadata,
            new ConfigValidation(_configuration),
            _node.Peers,
            [.. _storage.All])
        {
            Failed = OnQuorumFailed,
            RoomChanged = OnMetadataRoom,
            ReachChanged = _events.QuorumReachChanged,
            LeaderChanged = (leader, epoch) =>
                _events.ClusterChanged($"Node {leader} is the active controller, epoch {epoch}"),
            Refused = _node.Refused,
            CommandFaulted = (command, fault) => _events.CommandFaulted(command.GetType().Name, fault),
            Activated = () => _parts!.Watch.LookAtAll(),
        };
        _controller = _node.ChannelFor(_quorum, "controller", RequestPatience);
        _assignments = new DirectoryAssignments(_controller, _quorum.Mailbox, new BrokerId(id));
        _parts = BrokerPartsSetup.Make(_node, _storage, _quorum, _controller, _assignments);
        Gauges = new BrokerGauges(_parts, _storage.Directories);
        _applier = new MetadataApplier(
            _parts, _storage.Directories, _assignments, _events, _incarnation, _quorum.Mailbox);
        _shutdown = new ControlledShutdown(_quorum, FinishClosing);
        _quorum.Subscribe(_applier);
        _quorum.Subscribe(_parts.Quotas);
        _quorum.WhenCaughtUp(Join);
        _quorum.Mailbox.Post(new Work(JoinQuorum));
    }

    /// <summary>
    /// Leaves the cluster and closes the connections and logs. <paramref name="whenClosed"/> is called on a mailbox
    /// after the clean-shutdown markers were written. The process may also end without waiting for it.
    /// </summary>
    public void Close(Action whenClosed)
    {
        _whenClosed = whenClosed;
        if (_applier is null)
        {
            // Opening did not get far enough for anything else to use the directories.
            CloseLogs();
            return;
        }

        if (_lease is null)
        {
            // Items on this mailbox wait until all logs are open, which takes long after a crash.
            _applier.StopOpening();
        }

        _quorum!.Mailbox.Post(new Work(BeginClosing));
    }

    /// <summary>The other controllers must be able to connect before any of them can become the leader.</summary>
    private void JoinQuorum()
    {
        if (!IsController || TryListen(HandlerTable.ForController(_parts!), isController: true))
        {
            _quorum!.Start();
        }
    }

    private bool TryListen(RequestDispatcher dispatcher, bool isController)
    {
        try
        {
            if (_listeners is null)
            {
                _listeners = new NodeListeners(_node, _workspaces, ConnectionCounters, _parts!.Quotas);
                _listeners.Configure(_parts.Configs.Broker.Values);
                _applier!.Configs.ConnectionsChanged = _listeners.Configure;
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

    /// <summary>On the metadata mailbox, when all committed metadata were applied: registers the node.</summary>
    private void Join()
    {
        if (_isClosing)
        {
            return;
        }

        if (IsBroker)
        {
            JoinAsBroker();
        }
        else
        {
            // The metadata log needs checkpoints, and its deleted segments must be removed.
            StartHousekeeping();
            Endpoints = [.. _listeners!.Endpoints];
            _whenReady?.Invoke();
        }

        _quorum!.Subscribe(new ClusterNews(_events, _quorum.FencingReasons, Traffic.Replication.UncleanElections));
        LeaderlessPartitions leaderless = new(_events, _quorum.Mailbox);
        _quorum.Subscribe(leaderless);
        leaderless.Start(_quorum.Image);
        if (IsController && !_hasFailed)
        {
            ControllerPresence presence = new(
                _controller!,
                _quorum!.Mailbox,
                RegistrationSetup.OfController(_configuration, Endpoints, Uuid.Random(_seams.Entropy)));
            _quorum.Subscribe(presence);
            presence.Look(_quorum.Image);
        }
    }

    /// <summary>Opens the listeners and then informs the controller.</summary>
    private void JoinAsBroker()
    {
        if (MetadataLineage.OfPartitions(_quorum!.Image, _parts!.Brokers.Self, _storage!.All) is { } unknown)
        {
            Fail(unknown);
            return;
        }

        _applier!.Open();
        _parts!.Groups = GroupSetup.Make(_node, _parts);
        _parts.Transactions = TransactionSetup.Make(_node, _parts, _parts.Groups);
        _parts.Groups.Start();
        _parts.Transactions.Coordinator.Start();
        Coordinators.Add(InternalTopics.ConsumerOffsets, _parts.Groups);
        Coordinators.Add(InternalTopics.TransactionState, _parts.Transactions.Coordinator);
        if (!TryListen(HandlerTable.ForBroker(_parts), isController: false))
        {
            return;
        }

        Endpoints = [.. _listeners!.Endpoints];
        LogDirectories directories = _storage!.Directories;
        StartHousekeeping();
        if (CleanerSettings.From(_configuration.Values).IsEnabled)
        {
            _parts.Cleaner.Start();
        }

        _parts.IsrChanges.Start();
        _lease = NewLease(directories);
        _applier.Configs.CordonChanged = _lease.ReportDirectories;
        foreach (LogDirectory directory in directories.All.Where(static d => d.OfflineReason is not null))
        {
            _lease.ReportOffline(directory.Id);
        }

        _quorum!.Subscribe(_lease);
        _applier.Reports.Changed = _lease.ReportLogs;
        _applier.Reports.Publish();
        _lease.Start();
        // Once unfenced, the broker could be elected for a replica that it has lost.
        _assignments!.WhenTold(_lease.MarkReady);
        _quorum.Subscribe(new MetadataNews(_events));
    }

    private BrokerLease NewLease(LogDirectories directories)
    {
        MetadataQuorum quorum = _quorum!;
        // A mailbox and a connection of its own, so that heartbeats wait neither for logs nor behind long requests.
        IMailbox mailbox = _seams.Scheduler.CreateMailbox("heartbeat");
        TimeSpan timeout = _configuration.Quorum.BrokerSessionTimeout / 2;
        long previousEpoch = PreviousBroker.IntactEpoch(directories, quorum.Image, _parts!.Brokers.Self);
        directories.All[0].WriteIncarnation(_incarnation);
        return new BrokerLease(
            _node.ChannelFor(quorum, "heartbeat", timeout, mailbox, awaitsBroker: false),
            mailbox,
            () => quorum.Image.Offset,
            RegistrationSetup.OfBroker(_configuration, directories, Endpoints, _incarnation, previousEpoch),
            _configuration.Quorum.BrokerHeartbeatInterval)
        {
            Changed = () => quorum.WhenApplied(OnLease),
            Refused = error => quorum.WhenApplied(() => OnRefused(error)),
            // A leader that has not applied the latest metadata may have been replaced without knowing it.
            Confirmed = until => quorum.WhenApplied(() => _parts.Brokers.ConfirmedUntil = until),
            Cordoned = () => directories.All.Where(static one => one.IsCordoned).Select(static one => one.Id),
        };
    }

    private void StartHousekeeping()
    {
        LogUpkeepSettings upkeep = _configuration.LogUpkeep;
        _housekeeping = new LogHousekeeping(
            _storage!.Directories,
            IsBroker ? _storage.All : [_storage.Metadata],
            _seams.Time,
            _seams.Scheduler.CreateBlockingMailbox("housekeeping", threads: 1),
            new LogHousekeepingIntervals
            {
                HighWatermarks = upkeep.HighWatermarkCheckpointInterval,
                RecoveryPoints = upkeep.RecoveryPointCheckpointInterval,
                Retention = upkeep.RetentionCheckInterval,
                ProducerExpiration = upkeep.ProducerIdExpirationCheckInterval,
            });
        _housekeeping.Start();
    }

    private void OnLease()
    {
        _assignments!.OnRegistered(_lease!.Epoch);
        if (_lease.Epoch >= 0 && _lease.Epoch != _recordedEpoch)
        {
            _recordedEpoch = _lease.Epoch;
            _housekeeping!.RecordBrokerEpoch(_recordedEpoch);
        }

        if (_lease.MayStop)
        {
            FinishClosing();
        }
        else if (!_lease.IsFenced && _whenReady is { } whenReady)
        {
            _whenReady = null;
            if (_configuration.Voters.Count < 2)
            {
                // If the cluster is just starting, the other brokers may be about to register.
                _parts!.AutoCreation.CheckReplicas(_quorum!.Image);
            }

            whenReady();
        }
    }

    private void OnRefused(ErrorCode error)
    {
        (string? news, bool isFinal) = _refusals!.On(error, _quorum!.Mailbox.Now, _quorum.Image);
        if (isFinal)
        {
            Fail($"The controller refuses this broker: {news}.");
        }
        else if (news is not null)
        {
            _events.RegistrationRefused(news);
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
        if (_hasFailed || _lease is null || _lease.Epoch < 0 || !_configuration.Quorum.HasControlledShutdown)
        {
            FinishClosing();
        }
        else
        {
            _parts!.Brokers.IsLeaving = true;
            _shutdown!.Begin(_lease);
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
        _shutdown!.End();
        _lease?.Stop();
        _listeners?.Close(isController: false);
        _parts?.Groups?.Stop();
        _parts?.Transactions?.Coordinator.Stop();
        _housekeeping?.Stop();
        _parts?.Cleaner.Stop();
        _parts?.Moves.Stop();
        _quorum!.Stop(LeaveQuorum);
    }

    /// <summary>The last request to other nodes.</summary>
    private void LeaveQuorum()
    {
        _listeners?.Close(isController: true);
        _node.Peers.CloseAll();
        _quorum!.Mailbox.Post(new Work(CloseLogs));
    }

    private void CloseLogs()
    {
        _storage?.Close(_lease?.Epoch ?? -1);
        _whenClosed?.Invoke();
    }

    /// <summary>On the thread that encountered the error.</summary>
    private void OnDirectoryOffline(LogDirectory directory, string reason)
    {
        _events.DirectoryOffline(directory.Path, reason);
        if (directory == _storage!.Metadata)
        {
            Fail($"The log directory of the metadata has failed, {directory.Path}: {reason}");
        }
        else if (_storage.Directories.All.All(static d => d.OfflineReason is not null))
        {
            Fail($"No log directory is left. The last one, {directory.Path}, has failed: {reason}");
        }
        else
        {
            _quorum!.Mailbox.Post(new Work(() =>
            {
                // The failed directory may keep its record of the epoch, so the records of the others must not prove
                // anything either.
                _housekeeping?.RecordBrokerEpoch(-1);
                _applier!.OnDirectoryOffline();
                _lease?.ReportOffline(directory.Id);
            }));
        }
    }

    /// <summary>On the quorum's mailbox.</summary>
    private void OnQuorumFailed(Exception failure)
    {
        Fail($"The metadata cannot be kept: {failure.Message}");
        _quorum!.Mailbox.Post(new Work(() =>
        {
            if (_isClosing)
            {
                FinishClosing();
            }
        }));
    }

    private void OnMetadataRoom(string? lack)
    {
        if (lack is not null)
        {
            _events.MetadataLogFull(lack);
        }
        else
        {
            _events.MetadataLogHasRoom();
        }
    }

    private void Fail(string reason)
    {
        // The first failure is the cause of the following ones, which may come from other threads.
        if (!Interlocked.Exchange(ref _hasFailed, true))
        {
            _whenFailed?.Invoke(reason);
        }
    }

    private sealed class Work(Action action) : WorkItem
    {
        public override void Run() => action();
    }
}
