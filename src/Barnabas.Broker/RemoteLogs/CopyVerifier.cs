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

        Offset start = log.Local.Start;
        RemoteSegment[] round = [.. lineage.CopiesFrom(log.Local.VerifiedEnd).Take(SegmentsPerRound)];
        if (round.Length == 0)
        {
            _retry.End(null);
            return;
        }

        RemoteSegment? verified = null;
        _retry.Begin();
        workers.Run(
            () => Array.ForEach(round, segment =>
            {
                Verify(lineage.Segments.Locate(segment));
                verified = segment;
            }),
            problem =>
            {
                if (verified is not null && context.StoreStatus == StoreStatus.Confirmed)
                {
                    log.Local.SetVerified(new(start, verified.End, verified.LastEpoch));
                }

                // Retention may have deleted the segment meanwhile.
                _retry.End(round[0].End <= log.LogStartOffset ? null : problem);
            });
    }

    private void Verify(StoredSegment segment)
    {
        if (context.Store.SizeOf(segment) is var size && size < segment.Size)
        {
            throw new StoreException(
                StoreError.Damaged,
                $"remote segment {segment.StartOffset}-{segment.Id} has {size} bytes instead of {segment.Size}");
        }
    }
}
