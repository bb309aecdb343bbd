using System.Text;

namespace Barnabas.Cli.Tests;

/// <summary>The part of a page in <c>docs/</c> that is generated: everything after a marker line.</summary>
internal sealed class GeneratedPage(string name)
{
    private const string Update =
        "BARNABAS_UPDATE_DOCS=1 dotnet test tests/Barnabas.Cli.Tests --filter ReferenceTests";

    private const string Marker = $"<!-- The rest of this page is generated: {Update} -->\n";

    private readonly StringBuilder _text = new();

    public static string Root { get; } = FindRoot();

    public static string Code(string? text) => string.IsNullOrEmpty(text) ? "" : $"`{text}`";

    /// <summary>Escapes what Markdown would take for HTML or emphasis.</summary>
    public static string Plain(string? text) => (text ?? "")
        .Replace("<", "&lt;", StringComparison.Ordinal)
        .Replace("*", "\\*", StringComparison.Ordinal)
        .Replace("__", "\\_\\_", StringComparison.Ordinal)
        .ReplaceLineEndings(" ");

    public void Paragraph(string text) => _text.Append('\n').Append(text).Append('\n');

    public void Table(string[] header, IEnumerable<string[]> rows)
    {
        _text.Append('\n');
        foreach (string[] row in rows.Prepend([.. header.Select(static _ => "---")]).Prepend(header))
        {
            _text.Append("| ")
                .AppendJoin(" | ", row.Select(static cell => cell.Replace("|", "\\|", StringComparison.Ordinal)))
                .Append(" |\n");
        }
    }

    /// <summary>Fails if the page has another text, unless the environment asks to rewrite it.</summary>
    public void AssertCurrent()
    {
        string path = Path.Combine(Root, "docs", name);
        string found = File.ReadAllText(path);
        int marker = found.IndexOf(Marker, StringComparison.Ordinal);
        Assert.True(marker >= 0, $"docs/{name} lacks the line {Marker}");
        string expected = found[..marker] + Marker + _text;
        if (Environment.GetEnvironmentVariable("BARNABAS_UPDATE_DOCS") == "1")
        {
            File.WriteAllText(path, expected);
            return;
        }

        string? missing = expected.Split('\n').Except(found.Split('\n')).FirstOrDefault();
        Assert.True(found == expected, $"docs/{name} is outdated. Run: {Update}\n{missing}");
    }

    private static string FindRoot()
    {
        DirectoryInfo? folder = new(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Barnabas.slnx")))
        {
            folder = folder.Parent;
        }

        return folder?.FullName ?? throw new InvalidOperationException("The tests do not run in a checkout.");
    }
}
