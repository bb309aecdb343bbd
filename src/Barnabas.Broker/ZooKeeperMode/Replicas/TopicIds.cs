using Barnabas.Kernel;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>The topic ids that this broker's logs have. Blocks.</summary>
internal sealed class TopicIds(LocalTopics topics, LogDirectories directories)
{
    /// <summary>The replicas of a topic that are known to the broker, online or not.</summary>
    public List<Partition> ReplicasOf(string topic) => topics.TryFind(topic, out LocalTopic? local)
        ? [.. Enumerable.Range(0, local.PartitionCount).Select(local.Find).OfType<Partition>()]
        : [];

    /// <summary>The id of the open logs of a topic; zero if there are none.</summary>
    public Uuid OfOpenLogs(string topic) =>
        ReplicasOf(topic).Find(static partition => partition.IsOnline)?.TopicId ?? Uuid.Zero;

    /// <summary>The id of a partition's log, open or not; zero if there is none.</summary>
    public Uuid Of(TopicPartition id) => topics.Find(id) is { IsOnline: true } open
        ? open.TopicId
        : directories.All.Select(directory => directory.StoredTopicId(id)).FirstOrDefault(static one => !one.IsZero);

    public static string Conflict(string topic, Uuid ordered, Uuid stored) =>
        $"Topic {topic} has the id {ordered} in ZooKeeper, but {stored} in this broker's logs, which are kept and get "
        + $"no new leaders. If a tool has dropped the id, write \"topic_id\":\"{stored}\" to /brokers/topics/{topic} "
        + "and delete /controller. If the topic was created anew, stop the broker and remove the old folders";
}
