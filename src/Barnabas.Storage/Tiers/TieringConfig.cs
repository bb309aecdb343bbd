namespace Barnabas.Storage;

/// <summary>When segments are copied to remote storage and deleted locally. -1 means no limit.</summary>
public sealed record TieringConfig(long LocalRetentionMs, long LocalRetentionBytes)
{
    /// <summary><c>remote.copy.lag.ms</c></summary>
    public long CopyLagMs { get; init; }

    /// <summary><c>remote.copy.lag.bytes</c></summary>
    public long CopyLagBytes { get; init; } = -1;

    /// <summary><c>remote.log.copy.disable</c>: local segments expire as without remote storage.</summary>
    public bool IsCopyDisabled { get; init; }

    /// <summary>Either lag suffices. A timestamp in the future does not delay the copy.</summary>
    public bool IsCopyDue(long ageMs, long newerBytes) =>
        (CopyLagMs >= 0 && (ageMs < 0 || ageMs >= CopyLagMs)) || (CopyLagBytes >= 0 && newerBytes >= CopyLagBytes);
}
