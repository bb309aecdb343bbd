using Barnabas.Host;

namespace Barnabas.Cli;

/// <summary>Prints text that contains names from clients or files, outside of a <see cref="Table"/>.</summary>
internal static class TextOutput
{
    private const int ExcerptLengthMax = 200;

    /// <summary>Prints one line to standard output, with its control characters escaped.</summary>
    public static void WriteLine(string line) => Console.Out.WriteEscapedLine(line);

    /// <summary>Writes one line, with its control characters escaped.</summary>
    public static void WriteEscapedLine(this TextWriter output, string line) =>
        output.WriteLine(ControlCharacters.Escape(line));

    /// <summary>The start of a text of any length, to quote it in a message.</summary>
    public static string Excerpt(string text) =>
        text.Length <= ExcerptLengthMax ? text : $"{text[..ExcerptLengthMax]}...";
}
