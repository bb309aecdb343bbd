using System.Buffers;
using System.Globalization;
using System.Text;

namespace Barnabas.Host;

/// <summary>
/// Escapes the characters with which a name from a client could break a line, control a terminal, or reverse the text
/// that follows it.
/// </summary>
public static class ControlCharacters
{
    // C0, DEL and C1; the line and paragraph separators with the bidirectional overrides; the bidirectional isolates.
    private static readonly SearchValues<char> Escaped = SearchValues.Create(
    [
        .. Range('\0', '\u001F'), .. Range('\u007F', '\u009F'),
        .. Range('\u2028', '\u202E'), .. Range('\u2066', '\u2069'),
    ]);

    /// <summary>
    /// Writes line breaks and tabs as <c>\n</c>, <c>\r</c> and <c>\t</c>, and the others as <c>\u001b</c>. All other
    /// text stays as it is, including backslashes.
    /// </summary>
    public static string Escape(string text)
    {
        if (!text.AsSpan().ContainsAny(Escaped))
        {
            return text;
        }

        StringBuilder result = new(text.Length + 16);
        foreach (char character in text)
        {
            _ = character switch
            {
                '\n' => result.Append("\\n"),
                '\r' => result.Append("\\r"),
                '\t' => result.Append("\\t"),
                _ when Escaped.Contains(character) =>
                    result.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}"),
                _ => result.Append(character),
            };
        }

        return result.ToString();
    }

    private static IEnumerable<char> Range(char first, char last) =>
        Enumerable.Range(first, last - first + 1).Select(static code => (char)code);
}
