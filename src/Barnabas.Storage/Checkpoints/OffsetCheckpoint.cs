using System.Buffers;
using System.Globalization;
using System.Text;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The files with one offset per partition of a log directory: lines of <c>topic partition offset</c>.
/// </summary>
internal static class OffsetCheckpoint
{
    public const string RecoveryPoints = "recovery-point-offset-checkpoint";
    public const string HighWatermarks = "replication-offset-checkpoint";
    public const string LogStartOffsets = "log-start-offset-checkpoint";
    public const string CleanerPositions = "cleaner-offset-checkpoint";

    /// <param name="isMarked">See <see cref="CheckpointText.IsMarked"/>.</param>
    public static byte[] Format(IEnumerable<KeyValuePair<TopicPartition, Offset>> offsets, bool isMarked = false)
    {
        KeyValuePair<TopicPartition, Offset>[] entries = [.. offsets];
        // Sorted, so that the same state always produces the same bytes.
        Array.Sort(entries, static (left, right) =>
            string.CompareOrdinal(left.Key.Topic, right.Key.Topic) is not 0 and int byTopic
                ? byTopic
                : left.Key.Partition.CompareTo(right.Key.Partition));
        ArrayBufferWriter<byte> text = new();
        CheckpointText.WriteHead(text, entries.Length, isMarked);
        Array.ForEach(entries, entry => WriteLine(text, entry.Key, entry.Value));
        return text.WrittenSpan.ToArray();
    }

    public static void WriteLine(IBufferWriter<byte> text, TopicPartition partition, Offset offset)
    {
        Encoding.UTF8.GetBytes(partition.Topic, text);
        text.Write(" "u8);
        CheckpointText.WriteNumber(text, partition.Partition, (byte)' ');
        CheckpointText.WriteNumber(text, offset.Value, (byte)'\n');
    }

    public static Dictionary<TopicPartition, Offset> Parse(ReadOnlySpan<byte> content, string name)
    {
        ReadOnlySpan<byte> lines = CheckpointText.Parse(content, name, out int count);
        var offsets = new Dictionary<TopicPartition, Offset>(count);
        string topic = "";
        while (!lines.IsEmpty)
        {
            ReadOnlySpan<byte> text = CheckpointText.TakeLine(ref lines);
            CheckpointLine line = new(text);
            topic = line.ReadTopic(topic);
            if (!line.TryRead(out int partition)
                || !line.TryRead(out long offset, NumberStyles.AllowLeadingSign)
                || !line.IsAtEnd)
            {
                throw CheckpointText.Malformed(name, text);
            }

            offsets[new TopicPartition(topic, partition)] = new Offset(offset);
        }

        return offsets;
    }
}
