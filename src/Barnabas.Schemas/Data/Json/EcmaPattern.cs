using System.Text;
using System.Text.RegularExpressions;

namespace Barnabas.Schemas;

/// <summary>Compiles a pattern of JSON Schema. .NET's ECMAScript mode has other line ends and spaces.</summary>
internal static class EcmaPattern
{
    /// <summary>Has a class at each end, so that a hyphen beside it makes no range.</summary>
    private const string Spaces = "\\s\u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000\ufeff\\s";

    private const string NonSpaces = "\\d\0-\b\u000e-\u001f!-\u009f\u00a1-\u167f\u1681-\u1fff\u200b-\u2027"
        + "\u202a-\u202e\u2030-\u205e\u2060-\u2fff\u3001-\ufefe\uff00-\uffff\\d";

    /// <exception cref="ArgumentException">It is malformed.</exception>
    public static Regex Compile(string pattern, TimeSpan timeout) =>
        new(Translate(pattern), RegexOptions.ECMAScript, timeout);

    private static string Translate(string pattern)
    {
        StringBuilder translated = new();
        bool isInClass = false;
        for (ReadOnlySpan<char> rest = pattern; !rest.IsEmpty;)
        {
            if (!isInClass && rest is ['(', '?', >= 'a' and <= 'z', ..])
            {
                // Inline options, such as (?s), change what the signs mean.
                return pattern;
            }

            (int length, string? replacement) = rest switch
            {
                ['\\', 's', ..] => (2, isInClass ? Spaces : $"[{Spaces}]"),
                ['\\', 'S', ..] => (2, isInClass ? NonSpaces : $"[^{Spaces}]"),
                ['\\', _, ..] => (2, null),
                _ when isInClass => (1, rest[0] == '[' ? @"\[" : null),
                ['[', ']', ..] => (2, "(?!)"),
                ['[', '^', ']', ..] => (3, @"[\s\S]"),
                ['$', ..] => (1, @"\z"),
                ['.', ..] => (1, "[^\n\r\u2028\u2029]"),
                _ => (1, null),
            };
            isInClass = isInClass ? rest[0] != ']' : rest[..length] is "[";
            translated.Append(replacement is null ? rest[..length] : replacement);
            rest = rest[length..];
        }

        return translated.ToString();
    }
}
