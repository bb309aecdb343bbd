using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// What a service inside a broker's process, such as the schema registry, uses of the cluster. Its requests have the
/// principal of the broker.
/// </summary>
public sealed class ClusterGateway
{
    /// <summary>How long a broker may take for a request. Short, so that a new leader is tried soon.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(3);

    private readonly ClusterView _cluster;
    private readonly LiveConfigs _configs;
    private readonly PeerNetwork _peers;
    private readonly IMetadataSource _source;
    private readonly string _name;

    // One for each API, so that a read does not wait behind a write.
    private readonly Dictionary<ApiKey, InterBrokerChannels> _channels = [];
    private volatile DerivedSettings? _lastSettings;

    internal ClusterGateway(
        string name,
        NodeSeams seams,
        CompressionCodecs codecs,
        ClusterView cluster,
        LiveConfigs configs,
        PeerNetwork peers,
        IMetadataSource source)
    {
        (_name, _cluster, _configs, _peers, _source) = (name, cluster, configs, peers, source);
        (Seams, Codecs) = (seams, codecs);
        Mailbox = seams.Scheduler.CreateMailbox(name);
    }

    public required GatewayLogins Logins { get; init; }

    /// <summary>Belongs to the service alone.</summary>
    public IMailbox Mailbox { get; }

    public NodeSeams Seams { get; }

    public CompressionCodecs Codecs { get; }

    public NodeConfiguration Configuration => _configs.Node;

    /// <summary>Takes the requests for the controller: this broker, except in ZooKeeper mode.</summary>
    public BrokerId Controller => _cluster.ControllerBroker ?? _cluster.Self;

    public MetadataImage Image => _cluster.Image;

    /// <summary>The node is cut off from the controllers, so users and ACLs may have changed unnoticed.</summary>
    public bool IsStale => _source.Freshness == MetadataFreshness.Stale || _source.CommittedAsOf is null;

    public TopicSettings SettingsOf(string topic)
    {
        (MetadataImage image, BrokerConfigs broker) = (Image, _configs.Broker);
        IReadOnlyDictionary<string, string> overrides = image.ConfigsOf(ConfigResource.Topic(topic));
        if (_lastSettings is not { } last
            || !ReferenceEquals(last.Overrides, overrides) || !ReferenceEquals(last.Broker, broker))
        {
            _lastSettings = last = new DerivedSettings(overrides, broker, _configs.TopicSettings(image, topic));
        }

        return last.Settings;
    }

    /// <summary>Null if the cluster has never had a group; <see cref="BrokerId.None"/> during an election.</summary>
    public BrokerId? CoordinatorOf(string group) =>
        Image.Topics.TryGet(InternalTopics.ConsumerOffsets, out TopicImage? topic)
        && topic.PartitionLimit > 0
        && topic.TryGetPartition(GroupPartition.Of(group, topic.PartitionLimit), out PartitionImage? partition)
            ? partition.Leader
            : null;

    /// <summary>On <see cref="Mailbox"/>, where the response arrives too; null if there is none in time.</summary>
    public void Send<TResponse>(BrokerId broker, IApiMessage request, Action<TResponse?> done)
        where TResponse : class, IMessage<TResponse>, new()
    {
        if (!_channels.TryGetValue(request.ApiKey, out InterBrokerChannels? channels))
        {
            _channels[request.ApiKey] = channels =
                new(_name, _cluster, _peers, Configuration.InterBrokerListenerName, RequestTimeout, Mailbox);
        }

        channels.Send(broker, request, new Completion<TResponse?>(done));
    }

    private sealed record DerivedSettings(
        IReadOnlyDictionary<string, string> Overrides, BrokerConfigs Broker, TopicSettings Settings);

    private sealed class Completion<T>(Action<T> done) : IReplyTo<T>
    {
        public void Reply(T response) => done(response);
    }
}
