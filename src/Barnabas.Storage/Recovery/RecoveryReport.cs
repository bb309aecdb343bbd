using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>The result of a log recovery, for the server log, metrics and tests.</summary>
/// <param name="BytesValidated">The number of bytes whose checksums were verified.</param>
/// <param name="BytesCut">The size of the truncated end, including deleted segments.</param>
/// <param name="Reason">Why the log ends earlier than its files or checkpoints say; null if it does not.</param>
public sealed record RecoveryReport(long BytesValidated, long BytesCut, string? Reason)
{
    /// <summary>Nothing had to be validated.</summary>
    public static RecoveryReport Nothing { get; } = new(0, 0, null);

    /// <summary>The log end offset after recovery.</summary>
    public Offset EndOffset { get; init; }

    /// <summary>
    /// The highest log end offset according to the checkpoints. If it is above <see cref="EndOffset"/>, the records in
    /// between are missing.
    /// </summary>
    public Offset ProvenEndOffset { get; init; }

    /// <summary>
    /// The missing records had been validated since the last boot of the machine. A crash of the process does not lose
    /// them, so the files were changed or the disk is failing. False after a power failure, which loses unflushed
    /// records.
    /// </summary>
    public bool WasValidated { get; init; }

    /// <summary>Describes records before the active segment that are gone; null if there are none.</summary>
    public string? MissingSegments { get; init; }

    /// <summary>The first files were among them, and the log now starts after their records.</summary>
    public bool HasLostStart { get; init; }

    /// <summary>A message for the operator: what is lost and why.</summary>
    public override string ToString() => ProvenEndOffset > EndOffset
        ? $"Offsets {EndOffset} to {ProvenEndOffset.Value - 1} are missing: {Reason}"
        : $"{BytesCut} bytes after offset {EndOffset} were not valid and were truncated: {Reason}";
}
