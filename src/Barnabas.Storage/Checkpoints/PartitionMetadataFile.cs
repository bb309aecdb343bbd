using System.Globalization;
using System.Text;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary><c>partition.metadata</c>: the topic id that the files of a partition belong to (KIP-516).</summary>
internal static class PartitionMetadataFile
{
    public const string Name = "partition.metadata";

    public static byte[] Format(Uuid topicId) => Encoding.UTF8.GetBytes($"version: 0\ntopic_id: {topicId}");

    /// <summary>
    /// Writes the file for a new partition, neither atomically nor durably: see <see cref="LogFlusher.SyncNames"/>.
    /// </summary>
    public static void Write(IDisk disk, string directory, Uuid topicId)
    {
        using IDiskFile file = disk.Open($"{directory}/{Name}", FileOpening.CreateOrTruncate);
        file.Write(Format(topicId), 0);
    }

    /// <summary>Syncs the file if it exists.</summary>
    public static void Sync(IDisk disk, string directory)
    {
        string path = $"{directory}/{Name}";
        if (disk.FileExists(path))
        {
            using IDiskFile file = disk.Open(path, FileOpening.ReadWrite);
            FinalSync.Run(file);
        }
    }

    /// <summary>True for what a power failure can leave of the file: its beginning, or zeros.</summary>
    public static bool IsTorn(ReadOnlySpan<byte> content)
    {
        ReadOnlySpan<byte> head = "version: 0\ntopic_id: "u8;
        ReadOnlySpan<byte> written = content.TrimEnd((byte)0);
        return head.StartsWith(written)
            || (written.StartsWith(head)
                && written.Length < Format(Uuid.Zero).Length
                && Encoding.ASCII.GetString(written[head.Length..])
                    .All(static digit => char.IsAsciiLetterOrDigit(digit) || digit is '-' or '_'));
    }

    public static Uuid Parse(ReadOnlySpan<byte> content, string name)
    {
        Uuid id = default;
        bool hasVersion = false;
        ReadOnlySpan<char> text = Encoding.UTF8.GetString(content);
        foreach (Range range in text.Split('\n'))
        {
            ReadOnlySpan<char> line = text[range];
            int colon = line.IndexOf(':');
            if (colon < 0)
            {
                continue;
            }

            ReadOnlySpan<char> value = line[(colon + 1)..].Trim();
            switch (line[..colon].Trim())
            {
                case "version":
                    hasVersion = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int version)
                        && version == 0;
                    break;
                case "topic_id" when !Uuid.TryParse(value, out id):
                    throw new CheckpointFormatException($"{name}: '{value}' is not a topic id");
            }
        }

        return hasVersion && !id.IsZero
            ? id
            : throw new CheckpointFormatException($"{name}: no topic id with version 0");
    }
}
