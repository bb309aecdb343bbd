using System.Text;
using Barnabas.Host;

namespace Barnabas.Cli;

/// <summary>Text in columns, as Kafka's tools print it: each as wide as its longest cell, with a minimum.</summary>
/// <param name="columns">Header and minimum width of each column.</param>
internal sealed class Table(params IReadOnlyList<(string Header, int Width)> columns)
{
    private readonly List<string[]> _rows = [];

    /// <summary>Adds a row with a cell for each column. Control characters are escaped.</summary>
    public void Add(params string[] cells) => _rows.Add(Array.ConvertAll(cells, ControlCharacters.Escape));

    /// <summary>The header and the rows, one line each. There are no spaces at the ends of lines.</summary>
    public override string ToString()
    {
        int[] widths = [.. columns.Select((column, index) =>
            _rows.Select(row => row[index].Length).Append(column.Width).Append(column.Header.Length).Max())];
        StringBuilder text = new();
        foreach (string[] row in _rows.Prepend([.. columns.Select(static column => column.Header)]))
        {
            string line = string.Join(' ', row.Select((cell, index) => cell.PadRight(widths[index])));
            text.Append(line.TrimEnd()).Append('\n');
        }

        return text.ToString();
    }
}
