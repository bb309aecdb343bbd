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

    /// <summary>The last epoch in a folder's file that begins before an offset; null if it is unknown.</summary>
    public static EpochEntry? ReadLastBefore(IDisk disk, string folder, Offset end) =>
        ReadBefore(disk, folder, end) is [.., var last] ? last : null;

    /// <summary>The epochs in a folder's file that begin before an offset; none if it is missing or damaged.</summary>
    public static List<EpochEntry> ReadBefore(IDisk disk, string folder, Offset end)
    {
        string path = $"{folder}/{Name}";
        try
        {
            return AtomicFile.TryRead(disk, path) is { } text
                ? Parse(text, path).FindAll(entry => entry.StartOffset < end)
                : [];
        }
        catch (CheckpointFormatException)
        {
            return [];
        }
    }

    /// <summary>True if Apache Kafka would fail on a folder's file. It accepts an empty one.</summary>
    public static bool IsMalformed(IDisk disk, string folder)
    {
        string path = $"{folder}/{Name}";
        try
        {
            if (AtomicFile.TryRead(disk, path) is { Length: > 0 } text)
            {
                Parse(text, path);
            }

            return false;
        }
        catch (CheckpointFormatException)
        {
            return true;
        }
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
