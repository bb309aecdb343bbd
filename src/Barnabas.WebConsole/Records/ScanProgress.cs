namespace Barnabas.WebConsole;

/// <summary>How far a search or a live view is.</summary>
/// <param name="Scanned">Offsets that were passed, of <paramref name="Total"/>.</param>
/// <param name="Skipped">Matches that a live view has left out, because they came too fast.</param>
internal sealed record ScanProgress(long Scanned, long? Total, long Bytes, long Matches, long Skipped, long ElapsedMs)
{
    /// <summary>Why it has ended: <c>end</c>, <c>limit</c>, <c>time</c> or <c>key-partition</c>.</summary>
    public string? Reason { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];
}
