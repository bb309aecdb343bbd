using System.Buffers;
using System.Globalization;
using System.Text;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The common format of Kafka's checkpoint files: a line with the version 0, a line with the number of entries, then
/// one line per entry. On Windows, Kafka ends the lines with CR LF.
/// </summary>
internal static class CheckpointText
{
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
        $"'{string.Concat(line.Take(QuotedMax).Select(static c => char.IsControl(c) ? '?' : c))}'";

    public static CheckpointFormatException Malformed(string name, ReadOnlySpan<byte> line) =>
        new($"{name}: malformed line {Quote(Encoding.UTF8.GetString(line))}");

    /// <summary>Writes the lines before the entries.</summary>
    public static void WriteHead(IBufferWriter<byte> text, int count, bool isMarked = false)
    {
        text.Write(isMarked ? "00\n"u8 : "0\n"u8);
        WriteNumber(text, count, (byte)'\n');
    }

    public static void WriteNumber(IBufferWriter<byte> text, long number, byte separator)
    {
        const int LengthMax = 20;
        Span<byte> room = text.GetSpan(LengthMax + 1);
        Invariant.That(number.TryFormat(room, out int length, provider: CultureInfo.InvariantCulture));
        room[length] = separator;
        text.Advance(length + 1);
    }

    /// <summary>
    /// The lines of the entries, to be taken with <see cref="TakeLine"/>. An empty file has none, because Kafka creates
    /// files empty before it fills them.
    /// </summary>
    public static ReadOnlySpan<byte> Parse(ReadOnlySpan<byte> content, string name, out int count)
    {
        count = 0;
        if (content.IsEmpty)
        {
            return [];
        }

        if (IsZeroed(content))
        {
            throw new CheckpointFormatException($"{name}: it contains only zero bytes");
        }

        ReadOnlySpan<byte> line = TakeLine(ref content);
        if (line is not ([(byte)'0'] or [(byte)'0', (byte)'0']))
        {
            throw new CheckpointFormatException($"{name}: unsupported version {Quote(Encoding.UTF8.GetString(line))}");
        }

        line = TakeLine(ref content);
        if (line.IsEmpty)
        {
            return [];
        }

        if (!int.TryParse(line, NumberStyles.None, CultureInfo.InvariantCulture, out count))
        {
            throw new CheckpointFormatException(
                $"{name}: {Quote(Encoding.UTF8.GetString(line))} is not a number of entries");
        }

        content = content.TrimEnd("\r\n"u8);
        int found = content.IsEmpty ? 0 : content.Count((byte)'\n') + 1;
        return found == count
            ? content
            : throw new CheckpointFormatException($"{name}: {found} entries instead of {count}");
    }

    /// <summary>Removes the first line from a text, and returns it without its line break.</summary>
    public static ReadOnlySpan<byte> TakeLine(scoped ref ReadOnlySpan<byte> text)
    {
        int end = text.IndexOf((byte)'\n');
        ReadOnlySpan<byte> line = end < 0 ? text : text[..end];
        text = end < 0 ? [] : text[(end + 1)..];
        return line.TrimEnd((byte)'\r');
    }
}
