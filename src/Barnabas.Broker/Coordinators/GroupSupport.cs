using Barnabas.Configuration;

namespace Barnabas.Broker;

/// <summary>
/// Which types of groups this cluster has at the moment, by its features and by the broker's configuration. A cluster
/// in ZooKeeper mode has no features. From any thread.
/// </summary>
internal sealed class GroupSupport(ClusterView cluster, GroupSettings settings)
{
    private readonly bool _offersConsumerGroups = settings.RebalanceProtocols.Contains("consumer");
    private readonly bool _offersStreamsGroups = settings.RebalanceProtocols.Contains("streams");

    /// <summary>KIP-848.</summary>
    public bool HasConsumerGroups => _offersConsumerGroups && Level("group.version") >= 1;

    /// <summary>KIP-932.</summary>
    public bool HasShareGroups => Level("share.version") >= 1;

    /// <summary>Dead-letter topics of share groups (KIP-1191).</summary>
    public bool HasDeadLetters => Level("share.version") >= 2;

    /// <summary>KIP-1071.</summary>
    public bool HasStreamsGroups => _offersStreamsGroups && Level("streams.version") >= 1;

    private short Level(string feature) => cluster.Image.Features.GetValueOrDefault(feature);
}
