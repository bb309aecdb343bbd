using Barnabas.Configuration;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>Answers the controller's questions about configurations from the key tables.</summary>
internal sealed class ConfigValidation(NodeConfiguration node) : IConfigValidation
{
    public bool StoresInZooKeeper { get; } = node.ZooKeeper is not null;

    public string? Validate(ConfigResource resource, IReadOnlyDictionary<string, string> proposed)
    {
        IReadOnlyList<string> problems = resource.Type switch
        {
            ConfigResourceType.Topic => CheckTopic(proposed),
            ConfigResourceType.Broker => BrokerConfigs.CheckLayer(proposed, forOneBroker: resource.Name.Length > 0),
            ConfigResourceType.ClientMetrics => ClientMetricsSettings.Check(proposed),
            ConfigResourceType.Group => GroupConfigs.Check(proposed, node.Values),
            _ => [$"This version keeps no configuration of resources of type {resource.Type}."],
        };
        return problems.Count > 0
            ? string.Join(' ', problems)
            : proposed.Select(config => ProblemInZooKeeper(resource.Type, config.Key, config.Value))
                .FirstOrDefault(static problem => problem is not null);
    }

    public string? ProblemInKafka3(string key, string value) => Kafka3Layers.ProblemOf(key, value);

    public bool IsOutdated(ConfigResourceType type, string key, string value) =>
        type == ConfigResourceType.Topic
        && (Find(type, key) is not { } known
            || (known == TopicKeys.SegmentBytes && !known.TryParse(value, out _, out _))
            || (ProblemInZooKeeper(type, key, value) is not null && known.TryParse(value, out _, out _)));

    public bool IsList(ConfigResourceType type, string key) => Find(type, key)?.Type == ConfigType.List;

    public string? StaticValue(ConfigResourceType type, string key) => Find(type, key) is not { } known
        ? null
        : type switch
        {
            ConfigResourceType.Broker => known.Print(node.Values[known]),
            // Called for each partition of an election, so it reads only one key.
            ConfigResourceType.Topic when !known.IsInternal =>
                known.Print(TopicSynonyms.DefaultOf(known, node.Values)),
            ConfigResourceType.Group => GroupValue(known),
            _ => null,
        };

    private static ConfigKey? Find(ConfigResourceType type, string key) => type switch
    {
        ConfigResourceType.Topic => ConfigTables.Topic.Find(key),
        ConfigResourceType.Broker => ConfigTables.Broker.Find(key),
        ConfigResourceType.ClientMetrics => ConfigTables.ClientMetrics.Find(key),
        ConfigResourceType.Group => ConfigTables.Group.Find(key),
        _ => null,
    };

    private string? ProblemInZooKeeper(ConfigResourceType type, string key, string value) =>
        StoresInZooKeeper ? Kafka3Values.ProblemOf(type, key, value, node.Values) : null;

    /// <summary>With ZooKeeper, topics may have keys that Kafka 4 has dropped. They have no effect.</summary>
    private IReadOnlyList<string> CheckTopic(IReadOnlyDictionary<string, string> configs)
    {
        if (!StoresInZooKeeper)
        {
            return TopicConfigs.Check(configs, node.Values);
        }

        Dictionary<string, string> current =
            configs.Where(static config => !FormerTopicKeys.Contains(config.Key)).ToDictionary();
        return [.. TopicConfigs.Check(current, node.Values), .. FormerTopicKeys.Check(configs)];
    }

    private string? GroupValue(ConfigKey key)
    {
        Dictionary<string, string> nothing = [];
        foreach (ConfigEntry entry in ConfigDescriber.DescribeGroup(nothing, BrokerConfigs.Of(node)))
        {
            if (entry.Name == key.Name)
            {
                return entry.Value;
            }
        }

        return null;
    }
}
