using System.Globalization;
using System.Numerics;
using System.Text;

namespace Barnabas.Storage;

/// <summary>Reads the words of a line of a checkpoint file, without a string for each.</summary>
internal ref struct CheckpointLine(ReadOnlySpan<byte> line)
{
    private ReadOnlySpan<byte> _rest = line.Trim(Blanks);

    public readonly bool IsAtEnd => _rest.IsEmpty;

    private static ReadOnlySpan<byte> Blanks => " \t\r\v\f"u8;

    /// <summary>Empty at the end of the line.</summary>
    public ReadOnlySpan<byte> ReadWord()
    {
        int end = _rest.IndexOfAny(Blanks);
        ReadOnlySpan<byte> word = end < 0 ? _rest : _rest[..end];
        _rest = _rest[word.Length..].TrimStart(Blanks);
        return word;
    }

    /// <param name="previous">The topic of the previous line. It is returned if it is the same.</param>
    public string ReadTopic(string previous)
    {
        ReadOnlySpan<byte> word = ReadWord();
        return Ascii.Equals(word, previous) ? previous : Encoding.UTF8.GetString(word);
    }

    public bool TryRead<T>(out T number, NumberStyles style = NumberStyles.None)
        where T : struct, INumberBase<T> => T.TryParse(ReadWord(), style, CultureInfo.InvariantCulture, out number);
}
