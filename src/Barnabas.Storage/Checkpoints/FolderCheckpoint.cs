using System.Globalization;
using System.Text;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The file of a <see cref="FolderRegistry"/>. Text: <c>topic partition id origin topicId possiblyCommittedEnd</c>
/// and perhaps <c>unrelated</c> for each folder, then the CRC-32C of those lines. Apache Kafka ignores it.
/// </summary>
internal static class FolderCheckpoint
{
    public const string Name = ".barnabas-folders";

    private const int ChecksumLength = 9;

    public static byte[] Format(Dictionary<TopicPartition, FolderEntry> entries)
    {
        StringBuilder text = new();
        (FolderEntry? Entry, string Text) last = (null, "");
        foreach ((TopicPartition key, FolderEntry entry) in entries)
        {
            // The partitions of a topic usually have equal entries.
            if (entry != last.Entry)
            {
                last = (entry, $"{entry.Id} {(int)entry.Origin} {entry.TopicId} {entry.PossiblyCommittedEnd.Value}"
                    + (entry.MayBeUnrelated ? " unrelated" : ""));
            }

            text.Append(CultureInfo.InvariantCulture, $"{key.Topic} {key.Partition} {last.Text}\n");
        }

        byte[] lines = Encoding.UTF8.GetBytes(text.ToString());
        return [.. lines, .. ChecksumOf(lines)];
    }

    /// <summary>Null if the file is damaged. Without the file, the other checkpoints apply by name.</summary>
    public static Dictionary<TopicPartition, FolderEntry>? Read(IDisk disk, string directory)
    {
        byte[]? content = AtomicFile.TryRead(disk, $"{directory}/{Name}");
        if (content is null)
        {
            return [];
        }

        ReadOnlySpan<byte> lines = content.AsSpan(0, Math.Max(0, content.Length - ChecksumLength));
        if (!content.AsSpan().EndsWith(ChecksumOf(lines)))
        {
            return null;
        }

        Dictionary<TopicPartition, FolderEntry> entries = [];
        string topic = "";
        foreach (Range range in lines.Split((byte)'\n'))
        {
            CheckpointLine line = new(lines[range]);
            topic = line.ReadTopic(topic);
            if (line.TryRead(out int partition)
                && Uuid.TryParse(Encoding.UTF8.GetString(line.ReadWord()), out Uuid id)
                && line.TryRead(out int origin)
                && Uuid.TryParse(Encoding.UTF8.GetString(line.ReadWord()), out Uuid topicId)
                && line.TryRead(out long end))
            {
                entries[new TopicPartition(topic, partition)] = new(
                    id, (FolderOrigin)origin, topicId, new Offset(end), line.ReadWord().SequenceEqual("unrelated"u8));
            }
        }

        return entries;
    }

    private static byte[] ChecksumOf(ReadOnlySpan<byte> lines) =>
        Encoding.UTF8.GetBytes($"{Crc32C.Compute(lines):x8}\n");
}
