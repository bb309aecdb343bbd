using System.Globalization;
using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary>
/// The CSV file of <c>--from-file</c> and <c>--export</c>: rows <c>topic,partition,offset</c>, with or without the
/// group in front, and with or without a header. Each row is used, or named in a warning or an error.
/// </summary>
internal sealed class OffsetFile
{
    private const string Form = "topic,partition,offset";

    private readonly FileInfo _file;
    private readonly Dictionary<string, Dictionary<TopicPartition, long>> _offsets = new(StringComparer.Ordinal);
    private readonly List<(int Line, string Group, TopicPartition Partition)> _rows = [];

    private OffsetFile(FileInfo file) => _file = file;

    /// <summary>The offsets by group.</summary>
    public IReadOnlyDictionary<string, Dictionary<TopicPartition, long>> Offsets => _offsets;

    /// <param name="onlyGroup">The group of rows without one; null if each row must name its group.</param>
    /// <exception cref="CommandFailure">The file or one of its rows cannot be read.</exception>
    public static OffsetFile Read(FileInfo file, string? onlyGroup, Messages messages)
    {
        OffsetFile read = new(file);
        List<CsvRow> rows = Csv.Read(file, InputFile.ReadPartitions(file, messages), cellsMin: 3);
        if (rows is [var header, ..] && OffsetColumns.OfHeader(header.Cells) is { } columns)
        {
            read.AddBelowHeader(rows, columns, onlyGroup);
        }
        else
        {
            read.AddWithoutHeader(rows, onlyGroup);
        }

        return read._rows.Count > 0 ? read : throw new CommandFailure($"{file} has no line {Form}");
    }

    /// <summary>A row without its line end.</summary>
    /// <param name="group">Null to leave the group out.</param>
    public static string RowOf(string? group, TopicPartition partition, long offset) =>
        $"{(group is null ? "" : $"{Csv.CellOf(group)},")}{Csv.CellOf(partition.Topic)},{partition.Partition},{offset}";

    /// <summary>Warns about the rows that a command does not use.</summary>
    /// <param name="reason">Why the row of a group and a partition is not used; null if it is.</param>
    public void WarnAboutUnused(Func<string, TopicPartition, string?> reason, Messages messages)
    {
        const int LinesShown = 10;
        foreach (IGrouping<string?, int> unused in _rows
            .GroupBy(row => reason(row.Group, row.Partition), static row => row.Line)
            .Where(static rows => rows.Key is not null))
        {
            int count = unused.Count();
            string lines = string.Join(", ", unused.Take(LinesShown))
                + (count > LinesShown ? $" and {count - LinesShown} more" : "");
            messages.Warning(
                $"{_file}: {(count == 1 ? $"line {lines} is" : $"lines {lines} are")} not used: {unused.Key}");
        }
    }

    private void AddBelowHeader(List<CsvRow> rows, OffsetColumns columns, string? onlyGroup)
    {
        CsvRow header = rows[0];
        bool hasOtherColumns = header.Cells.Length > columns.Count;
        // Files that were joined repeat their header.
        foreach (CsvRow row in rows.Where(row => !row.Cells.SequenceEqual(header.Cells)))
        {
            // A comma in a number moves the rest of the number into the next column, which may be one that is ignored.
            if (row.Cells.Length > header.Cells.Length || (hasOtherColumns && row.Width > header.Width))
            {
                throw Wrong(row, $"has more cells than the header on line {header.Line}");
            }

            Add(row, columns, onlyGroup);
        }
    }

    private void AddWithoutHeader(List<CsvRow> rows, string? onlyGroup)
    {
        CsvRow? withoutGroup = onlyGroup is null ? null : rows.Find(static row => row.Cells.Length == 3);
        foreach (CsvRow row in rows)
        {
            if (!row.Text.Any(char.IsAsciiDigit))
            {
                throw Wrong(row, $"is not of the form {Form}. A header must be the first row and name these columns "
                    + "once each, and optionally group");
            }

            OffsetColumns columns = OffsetColumns.OfCount(row.Cells.Length)
                ?? throw Wrong(row, $"is not of the form {Form} or group,{Form}");
            if (withoutGroup is not null && columns.Group >= 0 && Csv.TextOf(row.Cells[columns.Group]) != onlyGroup)
            {
                // Otherwise orders,0,1,200 would be taken for a row of the group "orders".
                throw Wrong(row, $"has 4 cells, but line {withoutGroup.Line} has 3. Write numbers without thousands "
                    + "separators, and name the group in all rows or in none");
            }

            Add(row, columns, onlyGroup);
        }
    }

    private void Add(CsvRow row, OffsetColumns columns, string? onlyGroup)
    {
        string topic = Csv.TextOf(Cell(row, columns.Topic, "topic").Trim());
        TopicPartition partition = new(topic, (int)Number(row, columns.Partition, "partition", int.MaxValue));
        long offset = Number(row, columns.Offset, "offset", long.MaxValue);
        string group = (columns.Group < 0 ? onlyGroup : Csv.TextOf(row.Cells.ElementAtOrDefault(columns.Group) ?? ""))
            ?? throw Wrong(row, "does not name its group, which it must unless there is one --group");
        if (!_offsets.TryGetValue(group, out Dictionary<TopicPartition, long>? ofGroup))
        {
            _offsets.Add(group, ofGroup = []);
        }

        if (!ofGroup.TryAdd(partition, offset))
        {
            throw new CommandFailure($"{_file}: line {row.Line}: partition {partition} was named before");
        }

        _rows.Add((row.Line, group, partition));
    }

    private string Cell(CsvRow row, int column, string name) =>
        row.Cells.ElementAtOrDefault(column) is { } cell && !string.IsNullOrWhiteSpace(cell)
            ? cell
            : throw Wrong(row, $"has no {name}");

    /// <summary>Digits only: the meaning of 1,200 depends on the country, and 1.2E+11 is rounded.</summary>
    private long Number(CsvRow row, int column, string name, long max)
    {
        string cell = Cell(row, column, name).Trim();
        return long.TryParse(cell, NumberStyles.None, CultureInfo.InvariantCulture, out long number) && number <= max
            ? number
            : throw Wrong(row, $"has the {name} '{TextOutput.Excerpt(cell)}', which must be a number from 0 to {max} "
                + "in digits only, without separators");
    }

    private CommandFailure Wrong(CsvRow row, string problem) =>
        new($"{_file}: line {row.Line}: '{TextOutput.Excerpt(row.Text)}' {problem}");
}
