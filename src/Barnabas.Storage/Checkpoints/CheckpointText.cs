using System.Globalization;
using System.Text;

namespace Barnabas.Storage;

/// <summary>
/// The common format of Kafka's checkpoint files: a line with the version 0, a line with the number of entries, then
/// one line per entry.
/// </summary>
internal static class CheckpointText
{
    private const string Version = "0";
    private const string MarkedVersion = "00";
    private const int QuotedMax = 300;

    /// <summary>
    /// True if this software wrote the file: it writes the version as "00". Apache Kafka parses that as the number 0
    /// and writes one digit, so the mark is lost as soon as Kafka rewrites the file.
    /// </summary>
    public static bool IsMarked(ReadOnlySpan<byte> content) => content.StartsWith("00\n"u8);

    /// <summary>Some file systems leave such a file after a power failure.</summary>
    public static bool IsZeroed(ReadOnlySpan<byte> content) => !content.IsEmpty && !content.ContainsAnyExcept((byte)0);

    /// <summary>A part of a damaged file for a message: short, and without control characters.</summary>
    public static string Quote(string line) =>
        $"'{string.Concat(line.Take(QuotedMax).Select(static one => char.IsControl(one) ? '?' : one))}'";

    public static byte[] Format(IReadOnlyList<string> entries, bool isMarked = false)
    {
        var text = new StringBuilder();
        text.Append(isMarked ? MarkedVersion : Version).Append('\n');
        text.Append(entries.Count.ToString(CultureInfo.InvariantCulture)).Append('\n');
        foreach (string entry in entries)
        {
            text.Append(entry).Append('\n');
        }

        return Encoding.UTF8.GetBytes(text.ToString());
    }

    /// <summary>
    /// The lines of the entries. An empty file has none, because Kafka creates files empty before it fills them.
    /// </summary>
    public static string[] Parse(ReadOnlySpan<byte> content, string name)
    {
        if (content.IsEmpty)
        {
            return [];
        }

        if (IsZeroed(content))
        {
            throw new CheckpointFormatException($"{name}: it contains only zero bytes");
        }

        string[] lines = Encoding.UTF8.GetString(content).Split('\n');
        if (lines[0].TrimEnd('\r') is not (Version or MarkedVersion))
        {
            throw new CheckpointFormatException($"{name}: unsupported version {Quote(lines[0])}");
        }

        if (lines.Length < 2 || lines[1].Length == 0)
        {
            return [];
        }

        if (!int.TryParse(lines[1], NumberStyles.None, CultureInfo.InvariantCulture, out int count))
        {
            throw new CheckpointFormatException($"{name}: {Quote(lines[1])} is not a number of entries");
        }

        int last = lines.Length;
        while (last > 2 && lines[last - 1].Length == 0)
        {
            last--;
        }

        if (last - 2 != count)
        {
            throw new CheckpointFormatException($"{name}: {last - 2} entries instead of {count}");
        }

        return lines[2..last];
    }
}
