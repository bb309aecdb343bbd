using System.Text;

using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>Adds the partitions of a session to a fetch. Under the lock of the session.</summary>
internal sealed class SessionItems(ClusterView cluster, LocalTopics topics)
{
    /// <summary>Adds <paramref name="first"/> and all active partitions after it.</summary>
    public void Add(FetchJob job, FetchSession session, FetchSessionPartition? first)
    {
        for (FetchSessionPartition? requested = first; requested is not null; requested = FetchSession.After(requested))
        {
            Add(job, requested, session.UsesTopicIds);
        }
    }

    /// <summary>The partitions of an unknown topic are adjacent and share one copy of its name.</summary>
    private static ReadOnlyMemory<byte> UnknownName(FetchJob job, string topic)
    {
        Span<FetchItem> items = job.Items;
        return items.Length > 1 && ReferenceEquals(items[^2].Key.Topic, topic)
            ? items[^2].NameUtf8
            : Encoding.UTF8.GetBytes(topic);
    }

    private void Add(FetchJob job, FetchSessionPartition requested, bool usesTopicIds)
    {
        ref FetchItem item = ref job.Add();
        item.Key = requested.Key;
        item.Remembered = requested;
        item.FetchOffset = requested.FetchOffset;
        item.MaxBytes = requested.MaxBytes;
        item.CurrentLeaderEpoch = requested.CurrentLeaderEpoch;
        item.LastFetchedEpoch = requested.LastFetchedEpoch;
        item.FollowerLogStart = requested.FollowerLogStart;
        if (requested.Partition is { IsRetired: false } partition)
        {
            item.Partition = partition;
            if (!usesTopicIds && topics.TryFind(requested.Key.Topic, out LocalTopic? named))
            {
                item.NameUtf8 = named.NameUtf8;
            }

            return;
        }

        LocalTopic? topic;
        if (usesTopicIds)
        {
            topics.TryFind(requested.Key.TopicId, out topic);
        }
        else
        {
            topics.TryFind(requested.Key.Topic, out topic);
        }

        item.NameUtf8 = topic is not null ? topic.NameUtf8 : UnknownName(job, requested.Key.Topic);
        AbsentPartitions absent = new(cluster, usesTopicIds ? requested.Key.TopicId : null, item.NameUtf8);
        item.SetPartition(topic, ref absent);
        requested.Partition = item.Partition;
    }
}
