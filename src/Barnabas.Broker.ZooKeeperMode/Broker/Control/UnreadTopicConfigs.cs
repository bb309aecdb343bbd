using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// The configurations that must be read before a control request is handled, because no notice announces that of a new
/// topic (I-76). The first log of a topic always waits for a read, whatever the image has. On the metadata mailbox.
/// </summary>
internal sealed class UnreadTopicConfigs(ZooKeeperImages images, StoredLogs logs, DisputedTopicIds disputed)
{
    public List<string> PathsFor(ApiKey api, ControlOrigin origin, IEnumerable<(string Name, Uuid Id)> topics) =>
    [
        .. topics
            .Where(topic => ControlPartitions.IsValid(topic.Name, 0) && IsUnread(api, origin, topic.Name, topic.Id))
            .Select(static topic => ZnodePaths.TopicConfig(topic.Name)),
    ];

    private bool IsUnread(ApiKey api, ControlOrigin origin, string topic, Uuid id)
    {
        if (logs.IdOfOpen(topic) is { IsZero: false } open)
        {
            // Logs that are kept in a conflict of ids must not get the retention of the other topic.
            return open != id && origin.IsKRaft && !disputed.Contains(id);
        }

        return TopicCache.IsNew(topic, id, images.Image)
            || (api == ApiKey.LeaderAndIsr && !logs.ReplicasOf(topic).Exists(replica => replica.TopicId == id));
    }
}
