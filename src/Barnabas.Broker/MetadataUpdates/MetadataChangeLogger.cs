using Barnabas.Configuration;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>Reports created and deleted topics and changed configurations to the operator.</summary>
internal sealed class MetadataChangeLogger(IBrokerEvents events) : IMetadataSubscriber
{
    /// <summary>If there are more changes at once, only this many are reported individually.</summary>
    private const int SentencesMax = 20;

    public void Apply(MetadataImage image, MetadataDelta delta)
    {
        int count = 0;
        foreach (string sentence in Topics(image, delta).Concat(Configs(image, delta)))
        {
            if (++count <= SentencesMax)
            {
                events.MetadataChanged(sentence);
            }
        }

        if (count > SentencesMax)
        {
            events.MetadataChanged($"{count - SentencesMax} more topics and configurations changed");
        }
    }

    private static IEnumerable<string> Topics(MetadataImage image, MetadataDelta delta)
    {
        foreach (TopicImage topic in delta.DeletedTopics.Values)
        {
            yield return $"Topic {topic.Name} deleted";
        }

        foreach (TopicDelta changed in delta.ChangedTopics.Values)
        {
            if (!image.Topics.TryGet(changed.Name, out TopicImage? topic))
            {
                continue;
            }

            if (!delta.Before.Topics.TryGet(changed.Name, out TopicImage? before) || before.Id != topic.Id)
            {
                int replicas = topic.TryGetPartition(0, out PartitionImage? first) ? first.Replicas.Length : 0;
                yield return $"Topic {topic.Name} created: partitions {topic.PartitionLimit}, "
                    + $"replication factor {replicas}, id {topic.Id}";
            }
            else if (before.PartitionLimit != topic.PartitionLimit)
            {
                yield return $"Topic {topic.Name} has {topic.PartitionLimit} partitions, "
                    + $"{topic.PartitionLimit - before.PartitionLimit} of them new";
            }
        }
    }

    private static IEnumerable<string> Configs(MetadataImage image, MetadataDelta delta)
    {
        foreach (ConfigResource resource in delta.ChangedConfigs)
        {
            // The configuration of a deleted topic is deleted with it.
            if (resource.Type == ConfigResourceType.Topic && !image.Topics.TryGet(resource.Name, out _))
            {
                continue;
            }

            string[] changes = [.. Changes(resource, delta.Before, image)];
            if (changes.Length > 0)
            {
                string name = resource == ConfigResource.AllBrokers ? "all brokers" : resource.Name;
                yield return $"Configuration of {Kind(resource.Type)}{name} changed: {string.Join(", ", changes)}";
            }
        }
    }

    private static IEnumerable<string> Changes(ConfigResource resource, MetadataImage before, MetadataImage after)
    {
        IReadOnlyDictionary<string, string> old = ConfigsOf(before, resource);
        IReadOnlyDictionary<string, string> now = ConfigsOf(after, resource);
        foreach ((string key, string value) in now)
        {
            if (!old.TryGetValue(key, out string? former) || former != value)
            {
                bool isIdle = resource.Type == ConfigResourceType.Broker
                    && ConfigTables.Broker.Find(key) is { HasEffect: false };
                yield return resource.Type == ConfigResourceType.Topic ? $"{key}={value}"
                    : isIdle ? $"{key} set, without effect in this version"
                    : $"{key} set";
            }
        }

        foreach (string key in old.Keys.Where(key => !now.ContainsKey(key)))
        {
            yield return $"{key} removed";
        }
    }

    private static IReadOnlyDictionary<string, string> ConfigsOf(MetadataImage image, ConfigResource resource) =>
        image.Configs.TryGetValue(resource, out var configs) ? configs : new Dictionary<string, string>();

    private static string Kind(ConfigResourceType type) => type switch
    {
        ConfigResourceType.Topic => "topic ",
        ConfigResourceType.Group => "group ",
        ConfigResourceType.ClientMetrics => "client metrics subscription ",
        ConfigResourceType.Broker => "broker ",
        _ => "",
    };
}
