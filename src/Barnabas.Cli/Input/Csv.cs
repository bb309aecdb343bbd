using System.Buffers;
using nietras.SeparatedValues;

namespace Barnabas.Cli;

/// <summary>
/// Reads CSV as spreadsheets and Kafka's tools write it, and writes cells that all of them read as text.
/// </summary>
internal static class Csv
{
    /// <summary>The first characters that make a spreadsheet evaluate a cell, even one in quotes.</summary>
    private static readonly SearchValues<char> FormulaStarts = SearchValues.Create("=+-@\t\r");

    private static readonly SearchValues<char> NeedQuotes = SearchValues.Create(",;|\t\"'\r\n");

    /// <summary>
    /// The rows that are not empty or comments. The separator is a comma, a semicolon, a tab or a vertical bar: the one
    /// that splits the first row into at least <paramref name="cellsMin"/> cells, or else into the most.
    /// </summary>
    /// <exception cref="CommandFailure">A row is too long, or has a quote that is not closed.</exception>
    public static List<CsvRow> Read(FileInfo file, string text, int cellsMin)
    {
        char separator = ",;\t|".MaxBy(candidate =>
            Rows(file, text, candidate, rowsMax: 1) is [var first] ? Math.Min(cellsMin, first.Cells.Length) : 0);
        return Rows(file, text, separator, int.MaxValue);
    }

    /// <summary>
    /// A cell for a text. One that a spreadsheet would evaluate gets an apostrophe in front, which
    /// <see cref="TextOf"/> removes.
    /// </summary>
    public static string CellOf(string text)
    {
        string cell = IsFormula(text) ? $"'{text}" : text;
        return cell.AsSpan().ContainsAny(NeedQuotes) || cell.Trim().Length < cell.Length
            ? $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
            : cell;
    }

    /// <summary>The text that <see cref="CellOf"/> has written into a cell.</summary>
    public static string TextOf(string cell) => cell.StartsWith('\'') && IsFormula(cell) ? cell[1..] : cell;

    // Apostrophes are skipped, so that a text that already has one in front of a formula is read back with it.
    private static bool IsFormula(string text) =>
        text.AsSpan().TrimStart('\'') is [char first, ..] && FormulaStarts.Contains(first);

    private static List<CsvRow> Rows(FileInfo file, string text, char separator, int rowsMax)
    {
        List<CsvRow> rows = [];
        int line = 1;
        try
        {
            using SepReader reader = Sep.New(separator).Reader(static options => options with
            {
                HasHeader = false,
                DisableColCountCheck = true,
                Unescape = true,
                Trim = SepTrim.Outer,
            }).FromText(text);
            while (rows.Count < rowsMax && reader.MoveNext())
            {
                // The text is taken first, because reading a cell removes its quotes in place.
                SepReader.Row row = reader.Current;
                string written = row.Span.ToString();
                if (written.AsSpan().Count('"') % 2 == 1)
                {
                    throw new CommandFailure($"{file}: line {line}: a quote is not closed");
                }

                string[] cells = new string[row.ColCount];
                for (int column = 0; column < cells.Length; column++)
                {
                    cells[column] = row[column].ToString();
                }

                cells = cells[..(Array.FindLastIndex(cells, static cell => !string.IsNullOrWhiteSpace(cell)) + 1)];
                if (!IsWithoutData(written, cells))
                {
                    rows.Add(new CsvRow(line, written, cells, row.ColCount));
                }

                line = row.LineNumberToExcl;
            }
        }
        catch (Exception error) when (error is NotSupportedException or InvalidDataException)
        {
            throw new CommandFailure($"{file}: line {line}: the row is longer than 16777216 characters");
        }

        return rows;
    }

    /// <summary>An empty row, a comment, or the line that declares the separator for Excel.</summary>
    private static bool IsWithoutData(string written, string[] cells) =>
        written.AsSpan().Trim(",;\t| ").IsEmpty || cells is [] || written is ['s', 'e', 'p', '=', _]
        // A name may start with '#', but then its row has numbers.
        || (written.StartsWith('#') && !written.AsSpan().ContainsAny('\r', '\n')
            && !cells.Any(static cell => cell.Trim() is { Length: > 0 } text && text.All(char.IsAsciiDigit)));
}
