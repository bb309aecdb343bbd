namespace Barnabas.Configuration;

/// <summary>
/// The validated configuration of a node, from its <c>server.properties</c> and the command line. Immutable and
/// thread-safe. Values that can change at run time are in <see cref="BrokerConfigs"/>.
/// </summary>
public sealed class NodeConfiguration
{
    private readonly NodeListeners _listeners;

    internal NodeConfiguration(
        ConfigValues values,
        NodeListeners listeners,
        IReadOnlyDictionary<string, string> written)
    {
        _listeners = listeners;
        Values = values;
        Written = written;
        Roles = RolesOf(values);
        Voters = VotersOf(values);
        LogDirectories = LogDirectoriesOf(values);
        Listeners = listeners.All;
        TlsLinks = TlsLink.AllOf(values, listeners, written);
        ControllerListenerNames = listeners.ControllerNames;
        InterBrokerListenerName = listeners.InterBrokerName;
        AdvertisedListeners = listeners.AdvertisedForBroker;
        AdvertisedControllerListeners = listeners.AdvertisedForController;
    }

    /// <summary>The values of all keys, for those without a property here.</summary>
    public ConfigValues Values { get; }

    /// <summary>All keys and values as written, including unknown ones: the static configuration of KIP-226.</summary>
    public IReadOnlyDictionary<string, string> Written { get; }

    public ProcessRoles Roles { get; }

    /// <summary>-1 for a broker in ZooKeeper mode whose id is not configured; see <see cref="WithNodeId"/>.</summary>
    public int NodeId => NodeKeys.NodeId.In(Values);

    /// <summary>True for a broker that keeps its metadata in ZooKeeper, also while it migrates.</summary>
    public bool IsZooKeeperMode => NodeKeys.ProcessRoles.In(Values).Count == 0;

    /// <summary>Null unless this is a broker in ZooKeeper mode, or a controller that migrates.</summary>
    public ZooKeeperSettings? ZooKeeper => Values.IsSet(ZooKeeperKeys.Connect) ? ZooKeeperSettings.From(Values) : null;

    public string? Rack => NodeKeys.BrokerRack.In(Values);

    /// <summary>All addresses to listen on.</summary>
    public IReadOnlyList<ListenerEndpoint> Listeners { get; }

    /// <summary>Where this node uses TLS.</summary>
    public IReadOnlyList<TlsLink> TlsLinks { get; }

    /// <summary>The names of the controllers' listeners; only they accept requests for the controller.</summary>
    public IReadOnlyList<string> ControllerListenerNames { get; }

    /// <summary>The name of the listener that brokers use among themselves.</summary>
    public string InterBrokerListenerName { get; }

    /// <summary>
    /// The addresses for clients and other brokers. If a port is 0, the actual one is known only when the node listens.
    /// </summary>
    public IReadOnlyList<ListenerEndpoint> AdvertisedListeners { get; }

    /// <summary>The addresses of this node's controller. A null host means the name of this machine.</summary>
    public IReadOnlyList<ListenerEndpoint> AdvertisedControllerListeners { get; }

    /// <summary>The voters of a static quorum; empty if the quorum is dynamic.</summary>
    public IReadOnlyList<QuorumVoter> Voters { get; }

    /// <summary>At least one path, absolute or relative as written.</summary>
    public IReadOnlyList<string> LogDirectories { get; }

    /// <summary>The directory of the metadata log: one of <see cref="LogDirectories"/> or a separate one.</summary>
    public string MetadataLogDirectory => NodeKeys.MetadataLogDir.In(Values) ?? LogDirectories[0];

    public NetworkSettings Network => NetworkSettings.From(Values);

    public QuorumSettings Quorum => QuorumSettings.From(Values);

    public LogUpkeepSettings LogUpkeep => LogUpkeepSettings.From(Values);

    public TopicCreationSettings TopicCreation => TopicCreationSettings.From(Values);

    public FetchSettings Fetch => FetchSettings.From(Values);

    public ReplicationSettings Replication => ReplicationSettings.From(Values);

    public GroupSettings Groups => GroupSettings.From(Values);

    public TransactionSettings Transactions => TransactionSettings.From(Values);

    /// <summary>Whether API versions still in development are served. For tests.</summary>
    public bool ServesUnstableApis => NodeKeys.UnstableApiVersionsEnable.In(Values);

    /// <summary>The address of the metrics endpoint, or null if it is disabled.</summary>
    public HostAndPort? MetricsListener =>
        HostAndPort.TryParse(BarnabasKeys.MetricsListener.In(Values), out HostAndPort endpoint) ? endpoint : null;

    /// <summary>Where the metrics that clients push are sent, or null if none are wanted.</summary>
    public Uri? TelemetryReceiver =>
        BarnabasKeys.TelemetryReceiver.In(Values) is { Length: > 0 } url ? new Uri(url) : null;

    /// <summary>In bytes of one push.</summary>
    public int TelemetryBytesMax => QuotaKeys.TelemetryMaxBytes.In(Values);

    /// <summary>The known keys that are set but have no effect in this version, sorted by name.</summary>
    public IReadOnlyList<string> KeysWithoutEffect =>
        [.. Values.SetKeys.Where(key => !key.HasEffect).Select(key => key.Name)];

    /// <summary>The protocol of a listener of this or of other nodes; plain text if the name is unknown.</summary>
    public SecurityProtocol ProtocolOf(string listener) => _listeners.Protocols.GetValueOrDefault(listener);

    /// <summary>
    /// Reads a file. Values in <paramref name="overrides"/> (<c>--override key=value</c> on the command line) take
    /// precedence over those in the file.
    /// </summary>
    /// <param name="provided">What config providers read; null refuses a file that uses them.</param>
    public static NodeConfigurationResult Parse(
        PropertiesFile file,
        IReadOnlyDictionary<string, string>? overrides = null,
        IProvidedValues? provided = null) =>
        NodeConfigurationReader.Read(file, overrides ?? new Dictionary<string, string>(), provided);

    /// <summary>A copy with the id that a broker has found in its log directories, or got from ZooKeeper.</summary>
    public NodeConfiguration WithNodeId(int id)
    {
        Dictionary<ConfigKey, object?> values = Values.SetKeys.ToDictionary(static key => key, key => Values[key]);
        values[NodeKeys.NodeId] = values[NodeKeys.BrokerId] = id;
        return new NodeConfiguration(new ConfigValues(values), _listeners, Written);
    }

    internal static ProcessRoles RolesOf(ConfigValues values)
    {
        // Without roles, a node is a broker in ZooKeeper mode.
        ProcessRoles roles = NodeKeys.ProcessRoles.In(values).Count == 0 ? ProcessRoles.Broker : ProcessRoles.None;
        foreach (string role in NodeKeys.ProcessRoles.In(values))
        {
            roles |= role == "broker" ? ProcessRoles.Broker : ProcessRoles.Controller;
        }

        return roles;
    }

    internal static IReadOnlyList<QuorumVoter> VotersOf(ConfigValues values)
    {
        List<QuorumVoter> voters = [];
        foreach (string entry in QuorumKeys.ControllerQuorumVoters.In(values))
        {
            if (QuorumVoter.TryParse(entry, out QuorumVoter voter))
            {
                voters.Add(voter);
            }
        }

        return voters;
    }

    internal static IReadOnlyList<string> LogDirectoriesOf(ConfigValues values) =>
        NodeKeys.LogDirs.In(values) ?? NodeKeys.LogDir.In(values);
}
