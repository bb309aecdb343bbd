using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Finds the commits in this broker's logs of <c>__consumer_offsets</c> that are older than an image. A follower can
/// have records that are newer than its metadata, but only of the leader epoch that it knows, or of later ones.
/// </summary>
internal static class OffsetsLogEnds
{
    /// <summary>By partition, the end of the records from before its leader epoch in the image.</summary>
    public static Dictionary<int, long> Before(MetadataImage image, LocalTopics topics)
    {
        Dictionary<int, long> ends = [];
        image.Topics.TryGet(InternalTopics.ConsumerOffsets, out TopicImage? topic);
        for (int number = 0; number < topic?.PartitionLimit; number++)
        {
            if (topic.TryGetPartition(number, out PartitionImage? state)
                && topics.Find(new TopicPartition(topic.Name, number)) is { IsOnline: true } own
                && own.TopicId == topic.Id)
            {
                // The end first: the epoch of each record below it is in the list by then.
                Offset logEnd = own.Log.LogEndOffset;
                ends[number] = Before(state.LeaderEpoch, own.Log.LeaderEpochs.Entries, logEnd).Value;
            }
        }

        return ends;
    }

    public static Offset Before(LeaderEpoch epoch, ReadOnlySpan<EpochEntry> entries, Offset logEnd)
    {
        foreach (EpochEntry entry in entries)
        {
            if (entry.Epoch >= epoch)
            {
                return entry.StartOffset;
            }
        }

        return entries.IsEmpty ? Offset.Zero : logEnd;
    }
}
