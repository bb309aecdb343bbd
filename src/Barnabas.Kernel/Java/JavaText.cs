using System.ComponentModel;
using System.Text;

namespace Barnabas.Kernel;

/// <summary>
/// String operations with the results of Java. Those of .NET differ outside ASCII, and could turn the name of one user
/// into that of another.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JavaText
{
    /// <summary>Removes spaces and ASCII control characters from both ends, but no other Unicode spaces.</summary>
    public static string Trim(string text)
    {
        int first = text.AsSpan().IndexOfAnyExceptInRange('\0', ' ');
        return first < 0 ? "" : text[first..(text.AsSpan().LastIndexOfAnyExceptInRange('\0', ' ') + 1)];
    }

    /// <summary>Null if the result would depend on Java's rules for the boundaries of words.</summary>
    public static string? ToLower(string text)
    {
        StringBuilder lower = new();
        string simple = text.ToLowerInvariant();
        for (int at = 0; at < text.Length; at++)
        {
            string? special = text[at] switch
            {
                '\u0130' => "i\u0307",
                '\u03A3' => LowerSigma(text, at),
                _ => "",
            };
            if (special is null)
            {
                return null;
            }

            lower.Append(special.Length > 0 ? special : simple.AsSpan(at, 1));
        }

        return lower.ToString();
    }

    /// <summary>Null if the text has one of the rare characters that Java expands to several.</summary>
    public static string? ToUpper(string text) => text.Any(IsExpanded)
        ? null
        : text.Replace("\u00DF", "SS", StringComparison.Ordinal).Replace('\u0131', 'I').Replace('\u017F', 'S')
            .ToUpperInvariant();

    /// <summary>Sigma has another form at the end of a word.</summary>
    private static string? LowerSigma(string text, int at)
    {
        bool isFirst = at == 0 || IsBoundary(text[at - 1]);
        bool isLast = at == text.Length - 1 || IsBoundary(text[at + 1]);
        return isFirst || (!isLast && IsCased(text[at + 1])) ? "\u03C3"
            : isLast && IsCased(text[at - 1]) ? "\u03C2"
            : null;

        static bool IsBoundary(char character) => character is ' ' or ',' or '=' or '@' or '/';

        static bool IsCased(char character) => char.IsUpper(character) || char.IsLower(character);
    }

    /// <summary>Ligatures, and letters with accents that have no precomposed capital.</summary>
    private static bool IsExpanded(char character) =>
        character is '\u0149' or '\u01F0' or '\u0390' or '\u03B0' or '\u0587'
            or (>= '\u1E96' and <= '\u1E9A') or (>= '\u1F50' and <= '\u1F56') or (>= '\u1F80' and <= '\u1FFC')
            or (>= '\uFB00' and <= '\uFB17');
}
