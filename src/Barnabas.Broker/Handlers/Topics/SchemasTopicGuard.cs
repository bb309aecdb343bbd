using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Protects the topic of the schema registry, without which records with a schema id cannot be read. Only a node with
/// the registry's listener knows that the topic is in use, so handlers ask before the controller decides. A topic that
/// the registry would not write to can be deleted, so that it can be replaced.
/// </summary>
internal sealed class SchemasTopicGuard(ClusterView cluster, LiveConfigs configs)
{
    private const string Policy = "cleanup.policy";

    private readonly string _topic = SchemaRegistryKeys.Topic.In(configs.Node.Values);
    private readonly bool _isOn = SchemaRegistryKeys.Listener.In(configs.Node.Values) != "";

    /// <summary>The error message of a refusal.</summary>
    public string Objection =>
        $"{_topic} holds the schemas of the schema registry, without which records with a schema id cannot be read. "
        + $"It can be deleted, get more partitions or another {Policy} only while the registry is off "
        + $"({SchemaRegistryKeys.Listener.Name}). If it has no {Policy}=compact of its own, set that.";

    /// <summary>None if the topic may be deleted or get more partitions.</summary>
    /// <param name="name">Null if <paramref name="id"/> names the topic.</param>
    public ErrorCode ErrorOf(string? name, Uuid id = default)
    {
        MetadataImage image = cluster.Image;
        bool isProtected = _isOn && image.Topics.TryGet(_topic, out TopicImage? topic)
            && (name is null ? id == topic.Id : name == _topic) && topic.PartitionLimit == 1
            && configs.TopicSettings(image, _topic).CleanupPolicies == CleanupPolicies.Compact;
        return isProtected ? ErrorCode.InvalidRequest : ErrorCode.None;
    }

    /// <summary>
    /// Removes changes of configurations from a request unless the policy stays or becomes compaction alone, which also
    /// rules out DeleteRecords. The present policy does not matter, because an inherited one can differ between nodes.
    /// </summary>
    /// <param name="preview">The overrides after the change; null if the controller will refuse it.</param>
    /// <param name="editsList">
    /// Whether the change appends to a key or subtracts from it. Without an override, that begins with the value in the
    /// controller's file, which this node may not know.
    /// </param>
    public List<(TChange Change, string Problem)> TakeRefused<TChange>(
        List<TChange> changes,
        Func<TChange, ConfigResource> resourceOf,
        Func<TChange, IReadOnlyDictionary<string, string>, IReadOnlyDictionary<string, string>?> preview,
        Func<TChange, string, bool>? editsList = null)
    {
        MetadataImage image = cluster.Image;
        return _isOn && image.Topics.TryGet(_topic, out TopicImage? _)
            ? DeniedItems.Take(changes, change => IsSafe(change) ? ErrorCode.None : ErrorCode.InvalidRequest)
                .ConvertAll(denied => (denied.Item, Objection))
            : [];

        bool IsSafe(TChange change)
        {
            ConfigResource resource = resourceOf(change);
            if (PolicyKeyIn(image, resource) is not { } key)
            {
                return true;
            }

            IReadOnlyDictionary<string, string> current = image.ConfigsOf(resource);
            string? before = current.GetValueOrDefault(key);
            string? after = (preview(change, current) ?? current).GetValueOrDefault(key);
            bool isPredictable = before is not null || editsList?.Invoke(change, key) != true;
            return isPredictable && (after == before || after?.Trim() == "compact");
        }
    }

    /// <summary>The key by which this resource can decide the policy of the topic, or null.</summary>
    private string? PolicyKeyIn(MetadataImage image, ConfigResource resource) => resource.Type switch
    {
        ConfigResourceType.Topic when resource.Name == _topic => Policy,
        ConfigResourceType.Broker when !image.ConfigsOf(ConfigResource.Topic(_topic)).ContainsKey(Policy) =>
            LogKeys.LogCleanupPolicy.Name,
        _ => null,
    };
}
