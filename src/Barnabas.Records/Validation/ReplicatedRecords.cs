using System.ComponentModel;
using Barnabas.Kernel;

namespace Barnabas.Records;

/// <summary>The result of examining the batches that a follower has fetched from its leader.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ReplicatedRecords
{
    public ErrorCode Error { get; private init; }

    /// <summary>Null if there is no error.</summary>
    public string? Message { get; private init; }

    /// <summary>The number of bytes to append; what follows is truncated or of a later epoch.</summary>
    public int ValidBytes { get; private init; }

    public int BatchCount { get; private init; }

    /// <summary>
    /// The first offset, or the last one of the first batch if its format does not contain the first (see
    /// <see cref="RecordBatch.HasBaseOffset"/>). None if there is no batch.
    /// </summary>
    public Offset FirstOffset { get; private init; }

    public Offset LastOffset { get; private init; }

    public LeaderEpoch LastLeaderEpoch { get; private init; }

    /// <summary>The maximum over all batches, or -1.</summary>
    public long MaxTimestamp { get; private init; }

    /// <summary>
    /// Checks lengths, checksums and increasing offsets of all batches. Stops at the first batch with an epoch above
    /// <paramref name="currentEpoch"/>: such batches must be fetched again when the follower knows that epoch.
    /// </summary>
    public static ReplicatedRecords Inspect(ReadOnlySpan<byte> records, LeaderEpoch currentEpoch)
    {
        var found = new ReplicatedRecords
        {
            FirstOffset = Offset.None,
            LastOffset = Offset.None,
            LastLeaderEpoch = LeaderEpoch.None,
            MaxTimestamp = RecordBatch.NoTimestamp,
        };
        var batches = new RecordBatchIterator(records);
        while (batches.MoveNext())
        {
            RecordBatch batch = batches.Current;
            if (batch.PartitionLeaderEpoch > currentEpoch)
            {
                return found;
            }

            if (!batch.IsCrcValid())
            {
                return Refuse($"The batch at {batch.BaseOffset} does not fit its checksum");
            }

            if (found.BatchCount > 0 && batch.BaseOffset <= found.LastOffset)
            {
                return Refuse($"The batch at {batch.BaseOffset} follows one that ends at {found.LastOffset}");
            }

            found = new ReplicatedRecords
            {
                ValidBytes = batches.Position + batch.Size,
                BatchCount = found.BatchCount + 1,
                FirstOffset = found.BatchCount == 0 ? batch.BaseOffset : found.FirstOffset,
                LastOffset = batch.LastOffset,
                LastLeaderEpoch = batch.PartitionLeaderEpoch,
                MaxTimestamp = Math.Max(found.MaxTimestamp, batch.MaxTimestamp),
            };
        }

        return batches.End is BatchFrame.BadLength or BatchFrame.BadMagic
            ? Refuse($"There is no batch at byte {batches.Position}")
            : found;
    }

    private static ReplicatedRecords Refuse(string message) => new()
    {
        Error = ErrorCode.CorruptMessage,
        Message = message,
        FirstOffset = Offset.None,
        LastOffset = Offset.None,
        LastLeaderEpoch = LeaderEpoch.None,
        MaxTimestamp = RecordBatch.NoTimestamp,
    };
}
