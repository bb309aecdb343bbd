using System.Buffers;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary><c>leader-epoch-checkpoint</c> of a partition: lines of <c>epoch startOffset</c>.</summary>
internal static class LeaderEpochCheckpoint
{
    public const string Name = "leader-epoch-checkpoint";

    public static byte[] Format(ReadOnlySpan<EpochEntry> entries)
    {
        ArrayBufferWriter<byte> text = new();
        CheckpointText.WriteHead(text, entries.Length);
        foreach (EpochEntry entry in entries)
        {
            CheckpointText.WriteNumber(text, entry.Epoch.Value, (byte)' ');
            CheckpointText.WriteNumber(text, entry.StartOffset.Value, (byte)'\n');
        }

        return text.WrittenSpan.ToArray();
    }

    public static List<EpochEntry> Parse(ReadOnlySpan<byte> content, string name)
    {
        ReadOnlySpan<byte> lines = CheckpointText.Parse(content, name, out int count);
        var entries = new List<EpochEntry>(count);
        while (!lines.IsEmpty)
        {
            ReadOnlySpan<byte> text = CheckpointText.TakeLine(ref lines);
            CheckpointLine line = new(text);
            if (!line.TryRead(out int epoch) || !line.TryRead(out long offset) || !line.IsAtEnd)
            {
                throw CheckpointText.Malformed(name, text);
            }

            entries.Add(new EpochEntry(new LeaderEpoch(epoch), new Offset(offset)));
        }

        return entries;
    }
}
