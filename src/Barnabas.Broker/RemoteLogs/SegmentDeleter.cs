using Barnabas.Kernel;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>Records the start of a deletion, removes the objects, records the finish. On the tiering mailbox.</summary>
internal sealed class SegmentDeleter(
    TieringContext context, RemoteMetadataTopic metadata, RemoteWorkers workers, TopicPartition partition)
{
    private const int SegmentsPerRound = 200;

    private readonly RemoteRetry _retry =
        new(context, "delete segments of", partition, RemoteCount.RemoteDeleteErrors);

    public string? Problem => _retry.Problem;

    /// <summary>Deletes the first of these segments, unless a round is running or has just failed.</summary>
    public void Run(RemoteSegments log, IEnumerable<RemoteSegment> unneeded)
    {
        // In another store the deletion would succeed, and leave the objects behind.
        if (!_retry.MayBegin || context.StoreStatus is not (StoreStatus.Confirmed or StoreStatus.Incomplete))
        {
            return;
        }

        RemoteSegment[] round = [.. unneeded.Take(SegmentsPerRound)];
        RemoteSegment[] fresh =
            Array.FindAll(round, static segment => segment.State != RemoteSegmentState.DeleteStarted);
        _retry.Begin();
        if (round.Length == 0)
        {
            _retry.End(null);
        }
        else if (fresh.Length == 0)
        {
            Remove(log, round);
        }
        else
        {
            metadata.Publish(log, fresh, RemoteSegmentState.DeleteStarted, _retry.Then(() => Remove(log, round)));
        }
    }

    private void Remove(RemoteSegments log, RemoteSegment[] round)
    {
        int removed = 0;
        workers.Run(
            () =>
            {
                for (; removed < round.Length; removed++)
                {
                    context.Counters.Add(log.Topic, RemoteCount.RemoteDeleteRequests);
                    context.Store.Delete(log.Locate(round[removed]));
                    DiscardMarkers.Remove(context, log.Locate(round[removed]));
                }
            },
            problem =>
            {
                if (removed == 0)
                {
                    _retry.End(problem);
                    return;
                }

                metadata.Publish(
                    log, round[..removed], RemoteSegmentState.DeleteFinished, other => _retry.End(problem ?? other));
            });
    }
}
