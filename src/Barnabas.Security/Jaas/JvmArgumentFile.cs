using System.Text;

namespace Barnabas.Security;

/// <summary>The format of the file in <c>java @file</c>.</summary>
internal static class JvmArgumentFile
{
    /// <summary>Quotes end with their line unless a backslash continues it. Escapes count only in quotes.</summary>
    public static IEnumerable<string> Split(string text)
    {
        StringBuilder argument = new();
        char? quote = null;
        int quotedLength = 0;
        for (int at = 0; at < text.Length;)
        {
            char next = text[at++];
            if (IsLineEnd(next) || (quote is null && IsBlank(next)))
            {
                yield return argument.ToString();
                (argument.Length, quotedLength, quote) = (0, 0, null);
            }
            else if (quote is null && next == '#')
            {
                // Java drops the unquoted text directly before a comment, and joins the rest with the next argument.
                argument.Length = quotedLength;
                at = Skip(text, Skip(text, at, static character => !IsLineEnd(character)), IsBlank);
            }
            else if (next == quote || (quote is null && next is '"' or '\''))
            {
                (quote, quotedLength) = (quote is null ? next : null, argument.Length);
            }
            else if (quote is null || next != '\\' || at == text.Length)
            {
                argument.Append(next);
            }
            else if (IsLineEnd(text[at]))
            {
                at = Skip(text, at, IsBlank);
            }
            else
            {
                argument.Append(Unescape(text[at++]));
            }
        }

        yield return argument.ToString();
    }

    private static char Unescape(char character) =>
        "nrtf".IndexOf(character, StringComparison.Ordinal) is >= 0 and var index ? "\n\r\t\f"[index] : character;

    private static bool IsLineEnd(char character) => character is '\n' or '\r';

    private static bool IsBlank(char character) => character is ' ' or '\t' or '\f' || IsLineEnd(character);

    private static int Skip(string text, int at, Func<char, bool> skips)
    {
        while (at < text.Length && skips(text[at]))
        {
            at++;
        }

        return at;
    }
}
