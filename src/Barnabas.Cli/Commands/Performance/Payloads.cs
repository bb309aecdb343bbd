using System.Buffers.Text;
using System.Text;

namespace Barnabas.Cli;

/// <summary>Makes the values that <c>producer-perf-test</c> sends.</summary>
internal sealed class Payloads
{
    /// <summary>The file is read into one string.</summary>
    private const int FileBytesMax = 1_000_000_000;

    private readonly Random _random;
    private readonly byte[][]? _fromFile;
    private readonly byte[] _buffer;

    /// <param name="size">The size of random values; null for numbers.</param>
    /// <param name="random">Makes the values; null for the same in each run.</param>
    public Payloads(int? size, Random? random = null) =>
        (_buffer, _random) = (new byte[size ?? 20], random ?? new Random(0));

    /// <param name="file">Values are taken from it at random.</param>
    /// <param name="delimiter">Between two values.</param>
    /// <param name="random">Chooses the values; null for the same in each run.</param>
    public Payloads(FileInfo file, string delimiter, Messages messages, Random? random = null)
    {
        _random = random ?? new Random(0);
        _buffer = [];
        string text = InputFile.ReadText(file, FileBytesMax, "a payload file", messages.Warning);
        if (text.Length == 0)
        {
            throw new CommandFailure($"File is empty or no records in it: {file}");
        }

        // Lines end with the delimiter: after the last one there is no further value.
        string values = text.EndsWith(delimiter, StringComparison.Ordinal) ? text[..^delimiter.Length] : text;
        _fromFile = [.. values.Split(delimiter).Select(Encoding.UTF8.GetBytes)];
    }

    /// <summary>The value of a record; valid until the next call.</summary>
    public ReadOnlyMemory<byte> Next(long number, bool isNumber)
    {
        if (_fromFile is { } values)
        {
            return values[_random.Next(values.Length)];
        }

        if (isNumber)
        {
            Utf8Formatter.TryFormat(number, _buffer, out int length);
            return _buffer.AsMemory(0, length);
        }

        // Capital letters, as in Kafka's tool, so that compression has the same effect.
        _random.NextBytes(_buffer);
        foreach (ref byte letter in _buffer.AsSpan())
        {
            letter = (byte)('A' + (letter * 26 >> 8));
        }

        return _buffer;
    }
}
