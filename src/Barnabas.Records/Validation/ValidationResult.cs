using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Records;

/// <summary>The result of a validation: the assigned offsets and timestamps, or the error.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ValidationResult
{
    public ErrorCode Error { get; private init; }

    /// <summary>The error message for the client; null if there is no error.</summary>
    public string? Message { get; private init; }

    /// <summary>
    /// At most <see cref="RecordBatchValidator.MaxRecordErrors"/>; null if the error does not concern individual
    /// records.
    /// </summary>
    public IReadOnlyList<RecordError>? RecordErrors { get; private init; }

    /// <summary>
    /// The size of the batch within the given bytes: a truncated batch after it is dropped. Write these bytes, unless
    /// there is a <see cref="Replacement"/>.
    /// </summary>
    public int ValidBytes { get; init; }

    /// <summary>What to write instead of the given bytes, if the batch had to be rewritten.</summary>
    public ReadOnlyMemory<byte>? Replacement { get; init; }

    public Offset BaseOffset { get; init; }

    public Offset LastOffset { get; init; }

    /// <summary>The maximum timestamp of the batch, or -1.</summary>
    public long MaxTimestamp { get; init; }

    /// <summary>The log append time, or -1 if the topic uses create time.</summary>
    public long LogAppendTime { get; init; }

    internal static ValidationResult Refuse(
        ErrorCode error, string message, IReadOnlyList<RecordError>? recordErrors = null) =>
        new()
        {
            Error = error,
            Message = message,
            RecordErrors = recordErrors,
            BaseOffset = Offset.None,
            LastOffset = Offset.None,
            MaxTimestamp = RecordBatch.NoTimestamp,
            LogAppendTime = RecordBatch.NoTimestamp,
        };
}
