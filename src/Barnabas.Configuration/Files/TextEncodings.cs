using System.Text;

namespace Barnabas.Configuration;

/// <summary>Recognizes text in UTF-16 or UTF-32, as Windows editors and PowerShell write it.</summary>
public static class TextEncodings
{
    /// <summary>The number of bytes at the start of a text that <see cref="DetectWide"/> examines.</summary>
    public const int SampleBytes = 256;

    /// <summary>
    /// The encoding of a text in UTF-16 or UTF-32; null for any other content. Without a byte order mark, UTF-16 is
    /// recognized if most characters are Latin. The encoding throws on invalid bytes.
    /// </summary>
    public static Encoding? DetectWide(ReadOnlySpan<byte> content) => content switch
    {
        [0xFF, 0xFE, 0, 0, ..] => new UTF32Encoding(bigEndian: false, true, throwOnInvalidCharacters: true),
        [0, 0, 0xFE, 0xFF, ..] => new UTF32Encoding(bigEndian: true, true, throwOnInvalidCharacters: true),
        [0xFF, 0xFE, ..] => Utf16(bigEndian: false),
        [0xFE, 0xFF, ..] => Utf16(bigEndian: true),
        _ when IsMostlyLatin(content, high: 1) => Utf16(bigEndian: false),
        _ when IsMostlyLatin(content, high: 0) => Utf16(bigEndian: true),
        _ => null,
    };

    /// <summary>Decodes UTF-16 or UTF-32 without its byte order mark; null if the content is not valid in it.</summary>
    public static string? TryDecode(ReadOnlySpan<byte> content, Encoding encoding)
    {
        try
        {
            return encoding.GetString(content.StartsWith(encoding.Preamble)
                ? content[encoding.Preamble.Length..]
                : content);
        }
        catch (DecoderFallbackException)
        {
            return null;
        }
    }

    /// <summary>The name of an encoding for messages, such as UTF-16BE.</summary>
    public static string NameOf(Encoding encoding) => encoding.WebName.ToUpperInvariant();

    private static UnicodeEncoding Utf16(bool bigEndian) => new(bigEndian, true, throwOnInvalidBytes: true);

    /// <param name="high">The position of the high byte in a code unit.</param>
    private static bool IsMostlyLatin(ReadOnlySpan<byte> content, int high)
    {
        int units = Math.Min(content.Length, SampleBytes) / 2;
        int latin = 0;
        for (int at = 0; at < 2 * units; at += 2)
        {
            if (content[at + high] == 0)
            {
                if (content[at + 1 - high] is < (byte)' ' and not ((byte)'\t' or (byte)'\n' or (byte)'\r'))
                {
                    return false;
                }

                latin++;
            }
        }

        return units >= 2 && 2 * latin > units;
    }
}
