using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Barnabas.Security;

/// <summary>
/// A regular expression in Java's syntax, as in Kafka's configuration. What .NET would read differently is translated
/// or refused, so that a rule never matches other names than in Apache Kafka. Thread-safe.
/// </summary>
public sealed class JavaRegex
{
    /// <summary>The names come from clients, so a pattern that backtracks must not occupy a thread.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, int> _namedGroups = [];
    private readonly Regex _anywhere;
    private readonly Regex _whole;
    private int _groups;

    /// <exception cref="FormatException">The pattern is invalid, or uses something that is not supported.</exception>
    public JavaRegex(string pattern)
    {
        string translated = Translate(pattern);
        try
        {
            _anywhere = new Regex(translated, RegexOptions.CultureInvariant, Timeout);
            _whole = new Regex($@"\A(?:{translated})\z", RegexOptions.CultureInvariant, Timeout);
        }
        catch (RegexParseException error)
        {
            throw new FormatException($"'{pattern}' is not a supported regular expression ({error.Error})");
        }
    }

    /// <summary>True if the pattern matches the whole text.</summary>
    /// <exception cref="RegexMatchTimeoutException">The match takes too long.</exception>
    public bool Matches(string text) => _whole.IsMatch(text);

    /// <summary>
    /// Replaces each match. In the replacement, <c>$1</c> and <c>${name}</c> are groups and a backslash takes the next
    /// character literally. A reference to a group that does not exist stays as it is.
    /// </summary>
    /// <exception cref="RegexMatchTimeoutException">The match takes too long.</exception>
    public string ReplaceAll(string text, string replacement) =>
        _anywhere.Replace(text, match => Expand(replacement, match));

    /// <summary>Replaces the first match, as <see cref="ReplaceAll"/> does each.</summary>
    /// <exception cref="RegexMatchTimeoutException">The match takes too long.</exception>
    public string ReplaceFirst(string text, string replacement) =>
        _anywhere.Replace(text, match => Expand(replacement, match), count: 1);

    private static string? MembersOf(ReadOnlySpan<char> escape) => escape switch
    {
        "d" or "p{Digit}" => "0-9",
        "D" => @"\x00-/:-\uFFFF",
        "w" => "a-zA-Z_0-9",
        "W" => @"\x00-/:-@\[-\^`{-\uFFFF",
        "s" or "p{Space}" => @"\t-\r\x20",
        "S" => @"\x00-\x08\x0E-\x1F!-\uFFFF",
        "p{Lower}" => "a-z",
        "p{Upper}" => "A-Z",
        "p{Alpha}" => "a-zA-Z",
        "p{Alnum}" => "a-zA-Z0-9",
        "p{XDigit}" => "0-9a-fA-F",
        "p{Blank}" => @"\t\x20",
        "p{Punct}" => @"!-/:-@\[-`{-~",
        "p{Graph}" => "!-~",
        "p{Print}" => @"\x20-~",
        "p{ASCII}" => @"\x00-\x7F",
        _ => null,
    };

    private static string Literal(char one) => string.Create(CultureInfo.InvariantCulture, $@"\u{(int)one:X4}");

    /// <returns>The length of the escape sequence at the beginning of <paramref name="rest"/>.</returns>
    private static int TranslateEscape(string rest, bool isInClass, StringBuilder result)
    {
        if (rest[1] == 'Q')
        {
            int end = rest.IndexOf(@"\E", 2, StringComparison.Ordinal);
            result.AppendJoin("", (end < 0 ? rest[2..] : rest[2..end]).Select(Literal));
            return end < 0 ? rest.Length : end + 2;
        }

        int length = rest[1] == 'p' ? Math.Max(2, rest.IndexOf('}', StringComparison.Ordinal) + 1) : 2;
        if (MembersOf(rest.AsSpan(1, length - 1)) is { } members)
        {
            result.Append(isInClass ? members : $"[{members}]");
        }
        else
        {
            result.Append(char.IsAsciiLetterOrDigit(rest[1]) ? rest[..length] : Literal(rest[1]));
        }

        return length;
    }

    private string Translate(string pattern)
    {
        StringBuilder result = new();
        bool isInClass = false;
        for (int at = 0; at < pattern.Length;)
        {
            string rest = pattern[at..];
            switch (rest)
            {
                case ['\\', _, ..]:
                    at += TranslateEscape(rest, isInClass, result);
                    continue;
                case ['[', ..] or ['&', '&', ..] when isInClass:
                    throw new FormatException($"'{pattern}' combines character classes, which is not supported");
                case ['[', ']', ..] or ['[', '^', ']', ..]:
                    // This bracket does not end the class.
                    result.Append(rest[1] == '^' ? @"[^\]" : @"[\]");
                    at += rest[1] == '^' ? 3 : 2;
                    isInClass = true;
                    continue;
                case ['(', '?', '<', not ('=' or '!'), ..] when !isInClass && rest.Contains('>'):
                    // .NET would number named groups after all others.
                    _namedGroups[rest[3..rest.IndexOf('>', StringComparison.Ordinal)]] = ++_groups;
                    at += rest.IndexOf('>', StringComparison.Ordinal) + 1;
                    result.Append('(');
                    continue;
                case ['(', not '?', ..] when !isInClass:
                    _groups++;
                    break;
                case ['[' or ']', ..]:
                    isInClass = rest[0] == '[';
                    break;
            }

            result.Append(rest[0] == '.' && !isInClass && !pattern.Contains("(?s", StringComparison.Ordinal)
                ? @"[^\n\r\u0085\u2028\u2029]"
                : rest[..1]);
            at++;
        }

        return result.ToString();
    }

    private string Expand(string replacement, Match match)
    {
        StringBuilder result = new();
        for (int at = 0; at < replacement.Length; at++)
        {
            ReadOnlySpan<char> rest = replacement.AsSpan(at);
            if (rest is ['\\', var literal, ..])
            {
                result.Append(literal);
                at++;
            }
            else if (rest is ['$', '{', ..] && rest.IndexOf('}') is > 0 and var end
                && _namedGroups.TryGetValue(rest[2..end].ToString(), out int named))
            {
                result.Append(match.Groups[named].ValueSpan);
                at += end;
            }
            else if (rest is ['$', >= '0' and <= '9', ..] && rest[1] - '0' <= _groups)
            {
                // As many digits as name a group.
                int group = 0;
                while (at + 1 < replacement.Length && char.IsAsciiDigit(replacement[at + 1])
                    && (group * 10) + (replacement[at + 1] - '0') is var longer && longer <= _groups)
                {
                    group = longer;
                    at++;
                }

                result.Append(match.Groups[group].ValueSpan);
            }
            else
            {
                result.Append(rest[0]);
            }
        }

        return result.ToString();
    }
}
