using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// Repeats the <see cref="StoreConfirmation"/>, and keeps <see cref="TieringContext.StoreStatus"/>. An outage of the
/// store does not change the status. On the tiering mailbox.
/// </summary>
internal sealed class StoreGuard(TieringContext context, RemoteMetadataTopic metadata, RemoteWorkers workers)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // Brokers write their markers at different times, and a sampled segment may just have expired.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly StoreConfirmation _confirmation =
        new(context.Store, new(context.Settings.StoreClass, context.Settings.StoreOptions), context.Cluster.Self);

    private List<Action<string?>> _waiting = [];
    private MonotonicTime _due;
    private MonotonicTime? _doubtedSince;

    /// <summary>Why the store has been unconfirmed for a while; otherwise null.</summary>
    public string? Problem { get; private set; }

    /// <summary>
    /// Calls back with null if a check that begins after this call confirms the store. An upload must not count before
    /// that: the store may have been exchanged since the last check, and the upload would then confirm the wrong one.
    /// </summary>
    public void Confirm(Action<string?> done)
    {
        _waiting.Add(done);
        Run();
    }

    public void Run()
    {
        MetadataImage image = context.Cluster.Image;
        bool isDue = _waiting is [] ? context.Now >= _due : _due != MonotonicTime.Never;
        if (!isDue || !image.Brokers.ContainsKey(context.Cluster.Self)
            || !image.Topics.TryGet(RemoteLogRecords.Topic, out TopicImage? topic))
        {
            return;
        }

        StoredSegment[] sample =
            StoreConfirmation.Sample(metadata.Logs.Where(log => image.FindPartition(log.Partition) is not null));
        if (sample.Length == 0 && !metadata.IsLoaded)
        {
            return;
        }

        StoreUser[] brokers =
            [.. image.Brokers.Values.Select(
                static broker => new StoreUser(broker.Id, broker.IncarnationId, !broker.Fenced))];
        (StoreStatus Status, string? Problem) result = (context.StoreStatus, null);
        List<Action<string?>> waiting = _waiting;
        (_waiting, _due) = ([], MonotonicTime.Never);
        workers.Run(
            () => result = _confirmation.Check(topic.Id, sample, brokers),
            failure =>
            {
                context.IsStoreStatusStale = failure is not null;
                OnChecked(result.Status, failure ?? result.Problem);
                if (failure is null && _confirmation.Unreadable is { } unreadable)
                {
                    context.Report("read some of", "the latest remote segments", unreadable);
                }

                waiting.ForEach(done => done(failure ?? result.Problem));
                if (_waiting is not [])
                {
                    Run();
                }
            });
    }

    private void OnChecked(StoreStatus status, string? problem)
    {
        context.StoreStatus = status;
        _doubtedSince = status == StoreStatus.Confirmed ? null : _doubtedSince ?? context.Now;
        Problem = _doubtedSince is { } since && context.Now - since > Patience ? problem : null;
        _due = _doubtedSince is not null && Problem is null ? context.Now : context.Now + Interval;
        if (Problem is not null)
        {
            context.Report("confirm", "its store, so it neither uploads nor deletes local segments", Problem);
        }
        else if (status == StoreStatus.Confirmed && problem is not null)
        {
            context.Report("check", "its store, so it neither uploads nor backs up", problem);
        }
    }
}
