using System.Buffers.Binary;

using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Records where the logs that this broker leads ended when it learned that another replica is absent. If a log still
/// reaches its mark after a crash, the controller need not wait for that replica (I-53). On the metadata mailbox.
/// </summary>
/// <remarks>
/// Each log directory has a file with all marks, which Apache Kafka ignores. It is neither awaited nor synced: an older
/// mark is still true, and without one the controller waits.
/// </remarks>
internal sealed class CompletenessMarks(
    IDisk disk, IScheduler scheduler, LogDirectories directories, LocalTopics topics)
{
    public const string FileName = "barnabas-completeness-marks";

    private const byte Version = 1;

    // Topic id, partition, metadata offset, log end offset, last epoch. The version comes first, a CRC-32C last.
    private const int MarkBytes = 16 + 4 + 8 + 8 + 4;

    private readonly Dictionary<LogDirectory, DirectoryWriter> _writers =
        directories.All.ToDictionary(static directory => directory, _ => new DirectoryWriter(scheduler));

    private SortedDictionary<TopicIdPartition, Mark>? _marks;
    private int _changes;

    /// <summary>The number of changes in the file that was written last.</summary>
    private volatile int _saved;

    private SortedDictionary<TopicIdPartition, Mark> Marks => _marks ??= Load();

    /// <summary>See <see cref="ReplicaLog.CompleteAsOf"/>. Blocks the first time.</summary>
    public long CompleteAsOf(TopicIdPartition id, PartitionLog log)
    {
        // The same epoch at the same offset means the same records up to it (I-01).
        return Marks.TryGetValue(id, out Mark mark)
            && log.LogEndOffset >= mark.End
            && (mark.End <= log.LogStartOffset || EpochBefore(log, mark.End) == mark.Epoch)
                ? mark.MetadataOffset
                : -1;
    }

    /// <summary>To be called when the partitions have applied an image.</summary>
    public void Update(MetadataImage image, MetadataDelta delta)
    {
        if (delta.ChangedBrokers.Count > 0)
        {
            foreach (LocalTopic topic in topics.All())
            {
                Update(image, topic, Enumerable.Range(0, topic.PartitionCount));
            }
        }
        else
        {
            foreach (TopicDelta changed in delta.ChangedTopics.Values)
            {
                if (topics.TryFind(changed.Id, out LocalTopic? topic))
                {
                    Update(image, topic, changed.ChangedPartitions.Select(static entry => entry.Key));
                }
            }
        }

        if (_saved != _changes)
        {
            Save(image);
        }
    }

    private static LeaderEpoch EpochBefore(PartitionLog log, Offset end) =>
        log.LeaderEpochs.EpochAt(new Offset(end.Value - 1));

    /// <summary>The last change of a broker whose replica is absent; -1 if none is.</summary>
    private static long AbsentSince(MetadataImage image, PartitionImage state) =>
        state.Replicas.Max(replica => image.TryGetBroker(replica, out BrokerRegistration? broker)
            && (broker.Fenced || !broker.HasOnline(state.DirectoryOf(replica)))
                ? broker.ChangedAt
                : -1);

    private void Update(MetadataImage image, LocalTopic topic, IEnumerable<int> numbers)
    {
        foreach (int number in numbers)
        {
            TopicIdPartition id = new(topic.Id, number);
            if (topic.Find(number) is not { IsOnline: true, HasFailed: false, Leadership.IsLocal: true } partition
                || image.FindPartition(id) is not { } state
                || state.Isr.Length == state.Replicas.Length)
            {
                continue;
            }

            // A mark that is recent enough stays: a later one would not survive the loss of the unflushed end.
            if (AbsentSince(image, state) is var since and >= 0 && CompleteAsOf(id, partition.Log) < since)
            {
                // A fetch that has not seen the fencing has read no further than this.
                Interlocked.MemoryBarrier();
                Offset end = partition.Log.LogEndOffset;
                Marks[id] = new Mark(image.Offset, end, EpochBefore(partition.Log, end));
                _changes++;
            }
        }
    }

    private void Save(MetadataImage image)
    {
        TopicIdPartition[] obsolete = [.. Marks.Keys.Where(id =>
            image.FindPartition(id) is not { } state || state.Isr.Length == state.Replicas.Length)];
        Array.ForEach(obsolete, id => Marks.Remove(id));
        byte[] content = new byte[1 + (Marks.Count * MarkBytes) + sizeof(uint)];
        content[0] = Version;
        Span<byte> rest = content.AsSpan(1);
        foreach ((TopicIdPartition id, Mark mark) in Marks)
        {
            BinaryPrimitives.WriteInt64BigEndian(rest, id.TopicId.MostSignificant);
            BinaryPrimitives.WriteInt64BigEndian(rest[8..], id.TopicId.LeastSignificant);
            BinaryPrimitives.WriteInt32BigEndian(rest[16..], id.Partition);
            BinaryPrimitives.WriteInt64BigEndian(rest[20..], mark.MetadataOffset);
            BinaryPrimitives.WriteInt64BigEndian(rest[28..], mark.End.Value);
            BinaryPrimitives.WriteInt32BigEndian(rest[36..], mark.Epoch.Value);
            rest = rest[MarkBytes..];
        }

        BinaryPrimitives.WriteUInt32BigEndian(rest, Crc32C.Compute(content.AsSpan(..^sizeof(uint))));
        int changes = _changes;
        foreach (LogDirectory directory in directories.All.Where(static directory => directory.OfflineReason is null))
        {
            _writers[directory].Post(() => Write($"{directory.Path}/{FileName}", content, changes));
        }
    }

    private void Write(string path, byte[] content, int changes)
    {
        try
        {
            using (IDiskFile file = disk.Open($"{path}.tmp", FileOpening.CreateOrTruncate))
            {
                file.Write(content, 0);
            }

            disk.Rename($"{path}.tmp", path);
            _saved = changes;
        }
        catch (DiskException)
        {
            // Retried with the next image. A full or failing disk is reported by those who need it.
        }
    }

    private SortedDictionary<TopicIdPartition, Mark> Load()
    {
        SortedDictionary<TopicIdPartition, Mark> marks = [];
        foreach (LogDirectory directory in directories.All)
        {
            ReadOnlySpan<byte> content = directory.ReadFile(FileName);
            if (content is not [Version, _, _, _, _, ..]
                || Crc32C.Compute(content[..^4]) != BinaryPrimitives.ReadUInt32BigEndian(content[^4..]))
            {
                continue;
            }

            for (ReadOnlySpan<byte> rest = content[1..^4]; rest.Length >= MarkBytes; rest = rest[MarkBytes..])
            {
                Uuid topic =
                    new(BinaryPrimitives.ReadInt64BigEndian(rest), BinaryPrimitives.ReadInt64BigEndian(rest[8..]));
                TopicIdPartition id = new(topic, BinaryPrimitives.ReadInt32BigEndian(rest[16..]));
                Mark mark = new(
                    BinaryPrimitives.ReadInt64BigEndian(rest[20..]),
                    new Offset(BinaryPrimitives.ReadInt64BigEndian(rest[28..])),
                    new LeaderEpoch(BinaryPrimitives.ReadInt32BigEndian(rest[36..])));
                if (!marks.TryGetValue(id, out Mark other) || other.MetadataOffset < mark.MetadataOffset)
                {
                    marks[id] = mark;
                }
            }
        }

        return marks;
    }

    /// <param name="Epoch">The leader epoch of the last record before <paramref name="End"/>.</param>
    private readonly record struct Mark(long MetadataOffset, Offset End, LeaderEpoch Epoch);
}
