using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Determines why partitions of one topic are not on this broker. Looks the topic up only once, because a long name can
/// come with many partitions, and only if one is missing.
/// </summary>
/// <param name="id">Null if the request names topics by their names.</param>
internal struct AbsentPartitions(ClusterView cluster, Uuid? id, ReadOnlyMemory<byte> nameUtf8)
{
    private TopicImage? _topic;
    private bool _isLookedUp;

    /// <param name="elsewhere">The partition if other brokers have it.</param>
    public ErrorCode ErrorOf(int partition, out PartitionImage? elsewhere)
    {
        if (!_isLookedUp)
        {
            TopicsImage topics = cluster.Image.Topics;
            _isLookedUp = true;
            _ = id is { } known ? topics.TryGet(known, out _topic) : topics.TryGet(nameUtf8.Span, out _topic);
        }

        elsewhere = null;
        if (_topic is null)
        {
            return id is null ? ErrorCode.UnknownTopicOrPartition : ErrorCode.UnknownTopicId;
        }

        return _topic.TryGetPartition(partition, out elsewhere)
            ? ErrorCode.NotLeaderOrFollower
            : ErrorCode.UnknownTopicOrPartition;
    }
}
