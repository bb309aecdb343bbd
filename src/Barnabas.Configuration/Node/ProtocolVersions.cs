namespace Barnabas.Configuration;

/// <summary>The values of <c>inter.broker.protocol.version</c>.</summary>
public static class ProtocolVersions
{
    /// <summary>The number of the last <c>-IV</c> of the releases from 3.3 on.</summary>
    private static readonly int[] LastSteps = [3, 0, 2, 2, 4, 0, 0];

    private static readonly Version Oldest = new(3, 3);
    private static readonly Version OldestForMigration = new(3, 6);

    public static bool IsTooOldForMigration(string text) =>
        ReleaseOf(text) is { } release && release < OldestForMigration;

    /// <summary>The release of <c>3.6</c>, <c>3.6.2</c> or <c>3.6-IV1</c>; null for other text.</summary>
    internal static Version? ReleaseOf(string text) =>
        Version.TryParse(text.Split('-')[0], out Version? version) ? new Version(version.Major, version.Minor) : null;

    internal static bool IsTooOld(string text) => ReleaseOf(text) is { } release && release < Oldest;

    internal static bool IsSupported(string text)
    {
        if (ReleaseOf(text) is not { Major: 3, Minor: >= 3 and <= 9 } release)
        {
            return false;
        }

        return !text.Contains('-', StringComparison.Ordinal)
            || Enumerable.Range(0, LastSteps[release.Minor - Oldest.Minor] + 1)
                .Any(step => text == $"{release}-IV{step}");
    }

    /// <summary>The steps of 3.3 differ only in what KRaft stores, and only the last is a metadata version.</summary>
    internal static string Normalize(string text) => ReleaseOf(text) == Oldest ? "3.3" : text;
}
