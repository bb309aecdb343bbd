namespace Barnabas.Operations;

/// <summary>A log directory of a broker.</summary>
/// <param name="TotalBytes">The size of its volume; null if it is unknown.</param>
/// <param name="FreeBytes">The usable space on its volume; null if it is unknown.</param>
/// <param name="LogBytes">The size of the replicas in it.</param>
public sealed record DiskStatus(
    string Path, bool IsOnline, long? TotalBytes, long? FreeBytes, long LogBytes, int Replicas)
{
    private const long RoomBytesMin = 1_000_000;

    /// <summary>It gets no new replicas (KIP-1066).</summary>
    public bool IsCordoned { get; init; }

    /// <summary>Why it is offline, if the broker reports it.</summary>
    public string? OfflineReason { get; init; }

    /// <summary>The next write may fail. A broker reports a full disk only after one has.</summary>
    internal bool IsFull => FreeBytes < RoomBytesMin;

    /// <summary>What may be added until the volume is that full; negative beyond, and null if it is unknown.</summary>
    internal long? RoomBelow(int percent) => FreeBytes - (TotalBytes / 100 * (100 - percent));
}
