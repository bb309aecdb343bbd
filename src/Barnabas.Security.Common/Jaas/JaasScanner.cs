using System.Text;

namespace Barnabas.Security;

/// <summary>Splits JAAS text into words, values and punctuation, and skips comments.</summary>
/// <param name="readsAsJava">
/// A single slash begins a comment, only ASCII has blanks, and quoted text ends with its line.
/// </param>
internal sealed class JaasScanner(string text, bool readsAsJava = false)
{
    private readonly int _lastSemicolon = text.LastIndexOf(';');
    private int _at;

    public bool IsAtEnd
    {
        get
        {
            SkipBlanks();
            return _at == text.Length;
        }
    }

    public JaasException Expected(string what)
    {
        ReadOnlySpan<char> before = text.AsSpan(0, _at);
        int column = _at - before.LastIndexOf('\n');
        return new JaasException($"line {before.Count('\n') + 1}, column {column}: expected {what}");
    }

    public bool TryTake(char punctuation)
    {
        bool isNext = !IsAtEnd && text[_at] == punctuation;
        _at += isNext ? 1 : 0;
        return isNext;
    }

    public void SkipCharacter() => _at = Math.Min(_at + 1, text.Length);

    /// <summary>The name of a section, class, flag or option, possibly in quotes; null if none is next.</summary>
    public string? TakeName() => Take(static next => next is '=' or ';' or '{' or '}' or '/');

    /// <summary>The value of an option. Unlike in Java, numbers and paths need no quotes.</summary>
    public string? TakeValue() => Take(next => next is ';' || (readsAsJava && next is '='));

    private static bool IsOfWord(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '.' or '-' or '_' or '$' or '*' or >= '\u00A0';

    private bool IsBlank(char character) => character <= ' ' || (!readsAsJava && char.IsWhiteSpace(character));

    private string? Take(Func<char, bool> ends)
    {
        if (IsAtEnd)
        {
            return null;
        }

        if (text[_at] is '"' or '\'')
        {
            return TakeQuoted();
        }

        int start = _at;
        bool isWord = true;
        while (_at < text.Length && !IsBlank(text[_at]) && text[_at] != '"' && !ends(text[_at]))
        {
            // Java reads a comment after a word. Without a semicolon behind that, the slashes belong to the value.
            if (isWord && CommentLength() is > 0 and var length && _at + length <= _lastSemicolon)
            {
                break;
            }

            isWord &= IsOfWord(text[_at++]);
        }

        return _at > start ? text[start.._at] : null;
    }

    private string TakeQuoted()
    {
        int start = _at;
        char quote = text[_at++];
        StringBuilder value = new();
        while (_at < text.Length && text[_at] != quote && !(readsAsJava && text[_at] is '\r' or '\n'))
        {
            char next = text[_at++];
            value.Append(next == '\\' && _at < text.Length ? TakeEscaped() : next);
        }

        if (_at == text.Length)
        {
            _at = start;
            throw Expected("a closing quote for the text that begins here");
        }

        _at++;
        return value.ToString();
    }

    /// <summary>As in Java, a backslash before any other character is dropped.</summary>
    private char TakeEscaped()
    {
        char first = text[_at++];
        if (first is >= '0' and <= '7')
        {
            int code = first - '0';
            int end = Math.Min(text.Length, _at + (first <= '3' ? 2 : 1));
            while (_at < end && text[_at] is >= '0' and <= '7')
            {
                code = (code * 8) + (text[_at++] - '0');
            }

            return (char)code;
        }

        int known = "abfnrtv".IndexOf(first, StringComparison.Ordinal);
        return known < 0 ? first : "\a\b\f\n\r\t\v"[known];
    }

    /// <summary>0 if no comment is next.</summary>
    private int CommentLength() => text.AsSpan(_at) switch
    {
        ['/', '*', ..] rest => rest[2..].IndexOf("*/") is >= 0 and var end ? end + 4 : rest.Length,
        ['/', var second, ..] rest when second == '/' || readsAsJava =>
            rest[2..].IndexOfAny('\r', '\n') is >= 0 and var end ? end + 2 : rest.Length,
        _ => 0,
    };

    private void SkipBlanks()
    {
        while (_at < text.Length
            && (IsBlank(text[_at]) || (text[_at] == '\uFEFF' && (_at == 0 || !readsAsJava)) ? 1 : CommentLength())
                is > 0 and var length)
        {
            _at += length;
        }
    }
}
