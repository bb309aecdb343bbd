using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>
/// Finds the <see cref="TieredTopics"/> in the metadata files of a log directory. Takes no lock and changes nothing, so
/// Apache Kafka may still be running there. Records that this version does not know are skipped.
/// </summary>
internal sealed class StoredTieredTopics : IRecordSink
{
    private readonly SortedSet<string> _tiered = new(StringComparer.Ordinal);
    private readonly Dictionary<Uuid, string> _names = [];
    private long _from;

    /// <summary>
    /// Their names; none if the metadata log is in another directory. Blocks. Throws <see cref="DiskException"/> and
    /// <see cref="SnapshotDamagedException"/>.
    /// </summary>
    public static IReadOnlyCollection<string> Read(IDisk disk, string logDirectory)
    {
        string directory = $"{logDirectory}/{TopicName.ClusterMetadata}-0";
        IReadOnlyList<string> names = disk.DirectoryExists(directory) ? disk.List(directory) : [];
        StoredTieredTopics found = new();
        SnapshotId latest = names
            .Select(static name => SnapshotId.TryParse(name, out SnapshotId id) ? id : default)
            .DefaultIfEmpty()
            .Max();
        if (latest.EndOffset > 0)
        {
            SnapshotReader.Read(disk, $"{directory}/{latest.FileName}", found);
            found._from = latest.EndOffset;
        }

        string[] segments = [.. names.Where(static name => name.EndsWith(".log", StringComparison.Ordinal))];
        foreach (string segment in segments)
        {
            try
            {
                SnapshotReader.Read(disk, $"{directory}/{segment}", found, isFramed: false);
            }
            catch (SnapshotDamagedException) when (segment == segments[^1])
            {
                // The last batch is being written, or a crash has left it incomplete.
            }
        }

        return found._tiered;
    }

    public void OnRecord(long offset, ReadOnlySpan<byte> value)
    {
        if (offset < _from || MetadataRecordCodec.TryRead(value, out MessageAndVersion record) != RecordDecoding.Ok)
        {
            return;
        }

        switch (record.Message)
        {
            case TopicRecord topic:
                _names[topic.TopicId] = topic.Name;
                break;
            case RemoveTopicRecord removed when _names.Remove(removed.TopicId, out string? name):
                _tiered.Remove(name);
                break;
            case ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Topic, Name: TieredTopics.Key } config:
                _tiered.Remove(config.ResourceName);
                if (TieredTopics.IsOn(config.Value))
                {
                    _tiered.Add(config.ResourceName);
                }

                break;
        }
    }

    public void OnHeader(SnapshotHeaderRecord header)
    {
    }

    public void OnKRaftVersion(short version)
    {
    }

    public void OnVoters(VoterSet voters)
    {
    }
}
