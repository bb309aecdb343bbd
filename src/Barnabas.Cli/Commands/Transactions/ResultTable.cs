using System.Text.Json;
using Barnabas.Host;

namespace Barnabas.Cli;

/// <summary>
/// Rows under headers, printed as Kafka's newer tools do: each cell as wide as its column, then a tab. In JSON an array
/// with an object for each row.
/// </summary>
internal sealed class ResultTable(params IReadOnlyList<string> headers)
{
    /// <summary>Columns with names, which stay strings in JSON even if they consist of digits.</summary>
    private static readonly string[] NameColumns = ["TransactionalId", "Topic"];

    private readonly List<string[]> _rows = [];

    /// <summary>Adds a row with a cell for each header.</summary>
    public void Add(params string[] cells) => _rows.Add(cells);

    public void Print(bool asJson)
    {
        if (asJson)
        {
            Console.Out.WriteLine(JsonText.Of(Write));
            return;
        }

        string[][] rows =
            [[.. headers], .. _rows.Select(static row => Array.ConvertAll(row, ControlCharacters.Escape))];
        int[] widths = [.. headers.Select((_, column) => rows.Max(row => row[column].Length))];
        foreach (string[] row in rows)
        {
            Console.Out.WriteLine(string.Concat(row.Select((cell, column) => cell.PadRight(widths[column]) + '\t')));
        }
    }

    private void Write(Utf8JsonWriter json)
    {
        json.WriteStartArray();
        foreach (string[] row in _rows)
        {
            json.WriteStartObject();
            for (int column = 0; column < row.Length; column++)
            {
                if (!NameColumns.Contains(headers[column]) && long.TryParse(row[column], out long number))
                {
                    json.WriteNumber(headers[column], number);
                }
                else
                {
                    json.WriteString(headers[column], row[column]);
                }
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
