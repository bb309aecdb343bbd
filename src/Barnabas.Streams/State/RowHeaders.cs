using System.Buffers;
using System.Text;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// The headers at the start of a stored row, in Java's format (KIP-1271): their size in bytes, then their number, and
/// for each the key and the value with their lengths. All numbers are varints. The length of a null value is -1. If
/// there are no headers, nothing follows the size.
/// </summary>
internal static class RowHeaders
{
    private const int NoValue = -1;

    /// <summary>Returns a row with headers in front.</summary>
    public static byte[] Prepend(IReadOnlyList<RecordHeader> headers, ReadOnlySpan<byte> row)
    {
        if (headers.Count == 0)
        {
            return [0, .. row];
        }

        ArrayBufferWriter<byte> list = new();
        WriteNumber(list, headers.Count);
        foreach (RecordHeader header in headers)
        {
            WriteBytes(list, Encoding.UTF8.GetBytes(header.Key));
            WriteBytes(list, header.Value);
        }

        ArrayBufferWriter<byte> stored = new(Varint.MaxSize32 + list.WrittenCount + row.Length);
        WriteBytes(stored, list.WrittenMemory);
        stored.Write(row);
        return stored.WrittenSpan.ToArray();
    }

    /// <summary>Reads the headers and moves <paramref name="stored"/> to what follows them.</summary>
    public static IReadOnlyList<RecordHeader> Take(ref ReadOnlySpan<byte> stored)
    {
        ReadOnlySpan<byte> list = Take(ref stored, TakeNumber(ref stored));
        if (list.IsEmpty)
        {
            return [];
        }

        List<RecordHeader> headers = [];
        for (int left = TakeNumber(ref list); left > 0; left--)
        {
            string key = Encoding.UTF8.GetString(Take(ref list, TakeNumber(ref list)));
            int length = TakeNumber(ref list);
            byte[]? value = length == NoValue ? null : Take(ref list, length).ToArray();
            headers.Add(new RecordHeader(key, value.AsMemoryOrNull()));
        }

        return headers;
    }

    /// <summary>The row without its headers.</summary>
    public static ReadOnlySpan<byte> Skip(ReadOnlySpan<byte> stored)
    {
        Take(ref stored, TakeNumber(ref stored));
        return stored;
    }

    public static bool AreEqual(IReadOnlyList<RecordHeader> some, IReadOnlyList<RecordHeader> others) =>
        ReferenceEquals(some, others)
        || (some.Count == others.Count && some.Zip(others).All(static pair => AreEqual(pair.First, pair.Second)));

    private static bool AreEqual(RecordHeader one, RecordHeader other) =>
        one.Key == other.Key
        && one.Value.HasValue == other.Value.HasValue
        && one.Value.GetValueOrDefault().Span.SequenceEqual(other.Value.GetValueOrDefault().Span);

    private static void WriteNumber(ArrayBufferWriter<byte> output, int number) =>
        output.Advance(Varint.WriteSigned(output.GetSpan(Varint.MaxSize32), number));

    private static void WriteBytes(ArrayBufferWriter<byte> output, ReadOnlyMemory<byte>? bytes)
    {
        WriteNumber(output, bytes?.Length ?? NoValue);
        output.Write(bytes.GetValueOrDefault().Span);
    }

    private static int TakeNumber(ref ReadOnlySpan<byte> data)
    {
        int position = 0;
        if (!Varint.TryReadSigned(data, ref position, out int number))
        {
            throw new FormatException("The headers of a stored row are truncated within a number.");
        }

        data = data[position..];
        return number;
    }

    private static ReadOnlySpan<byte> Take(ref ReadOnlySpan<byte> data, int length)
    {
        if (length < 0 || length > data.Length)
        {
            throw new FormatException(
                $"The headers of a stored row are truncated: {length} bytes expected, {data.Length} left.");
        }

        ReadOnlySpan<byte> taken = data[..length];
        data = data[length..];
        return taken;
    }
}
