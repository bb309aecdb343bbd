using System.Text;

using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>Adds the partitions of a session to a fetch. Under the lock of the session.</summary>
internal sealed class SessionItems(ClusterView cluster, LocalTopics topics)
{
    /// <summary>Adds <paramref name="first"/> and all active partitions after it.</summary>
    public void Add(FetchJob job, FetchSession session, FetchSessionPartition? first)
    {
        for (FetchSessionPartition? asked = first; asked is not null; asked = FetchSession.After(asked))
        {
            Add(job, asked, session.UsesTopicIds);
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

    private void Add(FetchJob job, FetchSessionPartition asked, bool usesTopicIds)
    {
        ref FetchItem item = ref job.Add();
        item.Key = asked.Key;
        item.Remembered = asked;
        item.FetchOffset = asked.FetchOffset;
        item.MaxBytes = asked.MaxBytes;
        item.CurrentLeaderEpoch = asked.CurrentLeaderEpoch;
        item.LastFetchedEpoch = asked.LastFetchedEpoch;
        item.FollowerLogStart = asked.FollowerLogStart;
        if (asked.Partition is { IsRetired: false } partition)
        {
            item.Partition = partition;
            if (!usesTopicIds && topics.TryFind(asked.Key.Topic, out LocalTopic? named))
            {
                item.NameUtf8 = named.NameUtf8;
            }

            return;
        }

        LocalTopic? topic = usesTopicIds
            ? topics.TryFind(asked.Key.TopicId, out LocalTopic? byId) ? byId : null
            : topics.TryFind(asked.Key.Topic, out LocalTopic? byName) ? byName : null;
        item.NameUtf8 = topic is not null ? topic.NameUtf8 : UnknownName(job, asked.Key.Topic);
        AbsentPartitions absent = new(cluster, usesTopicIds ? asked.Key.TopicId : null, item.NameUtf8);
        item.SetPartition(topic, ref absent);
        asked.Partition = item.Partition;
    }
}
