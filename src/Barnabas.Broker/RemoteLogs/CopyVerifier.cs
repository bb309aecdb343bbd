using Barnabas.Kernel;
using Barnabas.Storage;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// Looks for the remote copies of one replica's segments in the store, before local retention may delete them. The
/// metadata are not enough: the uploader may have used another store. On the tiering mailbox.
/// </summary>
internal sealed class CopyVerifier(TieringContext context, RemoteWorkers workers, TopicPartition partition)
{
    private const int SegmentsPerRound = 200;

    private readonly RemoteRetry _retry = new(context, "verify the uploads of", partition, errors: null);

    public string? Problem => _retry.Problem;

    public void Run(PartitionLog log, RemoteLineage lineage)
    {
        if (context.StoreStatus != StoreStatus.Confirmed)
        {
            log.Local.SetVerified(null);
            return;
        }

        if (!_retry.MayBegin)
        {
            return;
        }

        (Offset start, Offset from) = (log.Local.Start, log.Local.VerifiedEnd);
        if (!lineage.CopiesAt(from).Any())
        {
            _retry.End(null);
            return;
        }

        RemoteSegment? last = null;
        _retry.Begin();
        workers.Run(
            () =>
            {
                for (int i = 0; i < SegmentsPerRound && Verify(lineage, last?.End ?? from) is { } next; i++)
                {
                    last = next;
                }
            },
            problem =>
            {
                if (last is not null && context.StoreStatus == StoreStatus.Confirmed)
                {
                    log.Local.SetVerified(new(start, last.End, last.LastEpoch));
                }

                // Retention may have deleted the segment meanwhile.
                _retry.End((last?.End ?? from) < log.LogStartOffset ? null : problem);
            });
    }

    /// <summary>A copy of an offset that is in the store; null if the metadata have none.</summary>
    private RemoteSegment? Verify(RemoteLineage lineage, Offset offset) =>
        RemoteCopies.UseAny(lineage.CopiesAt(offset), segment =>
            context.Store.SizeOf(lineage.Segments.Locate(segment)) is var size && size < segment.Size
                ? throw new StoreException(
                    StoreError.Damaged,
                    $"remote segment {segment.Start}-{segment.Id} has {size} bytes instead of {segment.Size}")
                : segment);
}
