using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Barnabas.Protocol;

/// <summary>
/// The text of errors quotes what was asked, which can be as long as a string of the protocol may be: with some words
/// around it, no reply could hold it. All fields <c>ErrorMessage</c> of responses are written through here.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ErrorText
{
    /// <summary>Characters of the longest text; what is cut off ends in three dots.</summary>
    public const int LengthMax = 4096;

    private const string Ellipsis = "...";

    [return: NotNullIfNotNull(nameof(text))]
    public static string? Bound(string? text)
    {
        if (text is null || text.Length <= LengthMax)
        {
            return text;
        }

        int end = LengthMax - Ellipsis.Length;
        // Half of a pair of surrogates is no character.
        end -= char.IsHighSurrogate(text[end - 1]) ? 1 : 0;
        return string.Concat(text.AsSpan(0, end), Ellipsis);
    }
}
