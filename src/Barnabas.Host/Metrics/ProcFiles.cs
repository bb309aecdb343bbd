using System.Globalization;

namespace Barnabas.Host;

/// <summary>Figures of this process from Linux's <c>/proc</c>. Null if they cannot be read.</summary>
internal static class ProcFiles
{
    public static double? OpenFiles() =>
        Try(static () => Directory.EnumerateFileSystemEntries("/proc/self/fd").Count());

    /// <summary>The soft limit, which can be changed while the process runs.</summary>
    public static double? OpenFilesMax() => NumberAfter("/proc/self/limits", "Max open files");

    /// <summary>What was read from devices, not from the page cache.</summary>
    public static double? BytesRead() => NumberAfter("/proc/self/io", "read_bytes:");

    public static double? BytesWritten() => NumberAfter("/proc/self/io", "write_bytes:");

    private static double? NumberAfter(string path, string key) => Try(() =>
        File.ReadLines(path).FirstOrDefault(line => line.StartsWith(key, StringComparison.Ordinal)) is { } found
        && long.TryParse(found[key.Length..].Trim().Split(' ')[0], CultureInfo.InvariantCulture, out long number)
            ? number
            : null);

    private static double? Try(Func<double?> read)
    {
        try
        {
            return read();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
