namespace Barnabas.Cli;

/// <summary>A row of a CSV file.</summary>
/// <param name="Line">The line on which it starts, counted from 1.</param>
/// <param name="Text">The row as it is written in the file.</param>
/// <param name="Cells">The cells without their quotes, and without the empty cells at the end.</param>
/// <param name="Width">The number of cells including the empty ones at the end.</param>
internal sealed record CsvRow(int Line, string Text, string[] Cells, int Width);
