using System.Globalization;

namespace Barnabas.Operations;

/// <summary>Sizes, times and lists as findings and plans print them.</summary>
public static class Wording
{
    private const int NamesMax = 3;

    /// <summary>In decimal units, such as <c>1.5 GB</c>.</summary>
    public static string Bytes(long bytes)
    {
        string[] units = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];
        double value = bytes;
        int unit = 0;
        for (; value >= 999.5; unit++)
        {
            value /= 1000;
        }

        return $"{value.ToString(value < 99.95 ? "0.#" : "0", CultureInfo.InvariantCulture)} {units[unit]}";
    }

    /// <summary>Such as <c>250 ms</c>, <c>12 s</c> or <c>2 h 5 min</c>.</summary>
    public static string Duration(TimeSpan time) => time.TotalSeconds switch
    {
        <= 0 => "0 s",
        < 1 => $"{time.Milliseconds} ms",
        < 120 => $"{(int)time.TotalSeconds} s",
        < 3600 => $"{time.Minutes} min",
        < 48 * 3600 => $"{(int)time.TotalHours} h {time.Minutes} min",
        _ => $"{time.Days} days",
    };

    /// <summary>Such as <c>1 partition</c> or <c>1,200 partitions</c>.</summary>
    public static string Count(long count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    /// <summary>Such as <c>a, b, c and 7 more</c>.</summary>
    public static string Names(IReadOnlyCollection<string> names) => names.Count switch
    {
        < 2 => string.Concat(names),
        <= NamesMax + 1 => $"{string.Join(", ", names.SkipLast(1))} and {names.Last()}",
        _ => string.Create(
            CultureInfo.InvariantCulture,
            $"{string.Join(", ", names.Take(NamesMax))} and {names.Count - NamesMax:N0} more"),
    };

    /// <summary>Such as <c>broker 3</c> or <c>brokers 2 and 3</c>.</summary>
    public static string Nodes(string noun, IEnumerable<int> ids)
    {
        string[] names = [.. ids.Order().Select(static id => $"{id}")];
        return $"{noun}{(names.Length == 1 ? "" : "s")} {Names(names)}";
    }

    /// <summary>Such as <c>partition a-0</c> or <c>2 partitions (a-0 and a-1)</c>.</summary>
    internal static string Partitions(IReadOnlyCollection<PartitionStatus> partitions) => partitions.Count == 1
        ? $"partition {partitions.First().Id}"
        : $"{Count(partitions.Count, "partition")} "
            + $"({Names([.. partitions.Select(static partition => $"{partition.Id}")])})";

    /// <summary>The form of a verb that fits a number of subjects.</summary>
    internal static string Verb(int count, string item, string several) => count == 1 ? item : several;

    /// <summary>A name as one word of a command that the user may paste into a shell.</summary>
    internal static string Quoted(string name) =>
        name.Length > 0
        && name.All(static character =>
            char.IsAsciiLetterOrDigit(character) || character is '.' or '_' or '-' or ':' or ',' or '/')
            ? name
            : $"'{name.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    internal static string Milliseconds(long ms) => Duration(TimeSpan.FromMilliseconds(ms));
}
