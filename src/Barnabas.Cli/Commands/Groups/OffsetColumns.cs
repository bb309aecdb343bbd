namespace Barnabas.Cli;

/// <summary>The positions of the columns in a CSV file with offsets.</summary>
/// <param name="Group">-1 if the rows do not name their group.</param>
internal sealed record OffsetColumns(int Group, int Topic, int Partition, int Offset)
{
    /// <summary>The columns of a row in a file without a header; null if it has too few or too many cells.</summary>
    public static OffsetColumns? OfCount(int cells) => cells is 3 or 4
        ? new OffsetColumns(cells - 4, cells - 3, cells - 2, cells - 1)
        : null;

    /// <summary>
    /// The columns that a header names, in any order and case. Null if the row is no header, or names a column twice.
    /// </summary>
    public static OffsetColumns? OfHeader(string[] cells)
    {
        string[] names = [.. cells.Select(NameOf)];
        OffsetColumns columns = new(
            Array.IndexOf(names, "group"),
            Array.IndexOf(names, "topic"),
            Array.IndexOf(names, "partition"),
            Array.IndexOf(names, "offset"));
        return columns is { Topic: >= 0, Partition: >= 0, Offset: >= 0 }
            && names.Count(static name => name.Length > 0) == columns.Count
            ? columns
            : null;
    }

    /// <summary>The number of columns that are read.</summary>
    public int Count => Group < 0 ? 3 : 4;

    /// <summary>The meaning of a header cell; empty for a column that is not read.</summary>
    private static string NameOf(string cell) => string.Concat(cell.Where(char.IsLetter)).ToLowerInvariant() switch
    {
        "group" or "groupid" or "groupname" or "consumergroup" or "consumergroupid" => "group",
        "topic" or "topicname" => "topic",
        "partition" or "partitionid" => "partition",
        "offset" or "newoffset" or "currentoffset" or "committedoffset" => "offset",
        _ => "",
    };
}
