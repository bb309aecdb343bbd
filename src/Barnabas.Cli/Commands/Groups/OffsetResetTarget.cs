namespace Barnabas.Cli;

/// <summary>Where offsets are reset to.</summary>
internal sealed record OffsetResetTarget
{
    public required OffsetResetKind Kind { get; init; }

    /// <summary>The offset, or the number of records to shift by.</summary>
    public long Number { get; init; }

    public DateTimeOffset Time { get; init; }

    /// <summary>The offsets of <see cref="OffsetResetKind.File"/>; null otherwise.</summary>
    public OffsetFile? File { get; init; }
}
