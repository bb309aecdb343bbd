using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>Tells whether a broker in ZooKeeper mode may still serve a deleted topic under a name.</summary>
internal sealed class AnnouncedTopics
{
    /// <summary>With more creations that are not acknowledged, every name is in doubt.</summary>
    private const int CreationsMax = 10_000;

    /// <summary>The first id of each name that was created after <see cref="_acknowledged"/>.</summary>
    private readonly Dictionary<string, Uuid> _created = new(StringComparer.Ordinal);

    /// <summary>Null while it is unknown what the brokers have.</summary>
    private TopicsImage? _acknowledged;

    /// <summary>All brokers in ZooKeeper mode have the latest image.</summary>
    public void OnAcknowledged(TopicsImage topics)
    {
        _acknowledged = topics;
        _created.Clear();
    }

    /// <summary>Notes a creation. True if a broker may know the name with another id.</summary>
    public bool OnCreated(TopicImage topic)
    {
        if (_acknowledged is null || _created.Count >= CreationsMax)
        {
            return true;
        }

        return _acknowledged.TryGet(topic.Name, out TopicImage? known)
            ? known.Id != topic.Id
            : !_created.TryAdd(topic.Name, topic.Id) && _created[topic.Name] != topic.Id;
    }
}
