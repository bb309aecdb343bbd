using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Storage;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// Reports the uploaded records that a leader's log has lost, until the log start passes them or an operator accepts
/// the loss. They are not put back: their offsets may be in use again, and the markers of their transactions may be
/// lost. On the tiering mailbox.
/// </summary>
internal sealed class HiddenRecords(TieringContext context, RemoteWorkers workers, TieredLeadership leadership)
{
    private MonotonicTime _due;
    private string? _accepted;

    /// <summary>Null if there are none.</summary>
    public NodeReason? Reason { get; private set; }

    /// <summary>Names offsets before the local log at which consumers are stuck; null if there are none.</summary>
    public string? Hole { get; private set; }

    public void Run()
    {
        if (context.Now < _due || leadership is not { IsCurrent: true, Segments: { } segments })
        {
            return;
        }

        PartitionLog log = leadership.Partition.Log;
        // The start last, because the epochs before it are removed when it rises.
        (Offset local, RemoteLineage lineage) = (log.FirstSegmentBase, RemoteLineage.Of(segments, log));
        Hole = lineage.FindHole(log.LogStartOffset, local) is var (from, end)
            ? $"neither its leader nor a remote segment has the offsets {from} to {end.Value - 1}. First let each "
                + "other replica lead: one that still has them uploads them"
            : null;
        RemotePiece[] lost = [.. lineage.FindLost(log.LogStartOffset, leadership.Epoch)];
        string? marker = lost.Length == 0 ? null : MarkerOf(lost);
        if (marker is null || marker == _accepted)
        {
            (Reason, _due) = (null, context.Now + context.TaskInterval);
            return;
        }

        _due = MonotonicTime.Never;
        workers.Run(() => context.Store.Objects.SizeOf(marker), problem =>
        {
            _due = context.Now + context.TaskInterval;
            if (problem is null)
            {
                (Reason, _accepted) = (null, marker);
            }
            else if (leadership.IsCurrent)
            {
                Report(lost, marker);
            }
        });
    }

    /// <summary>Named after the last upload, so that a later loss is reported again.</summary>
    private string MarkerOf(RemotePiece[] lost)
    {
        StoreSettings settings = new(context.Settings.StoreClass, context.Settings.StoreOptions);
        RemotePiece last = lost.MaxBy(static piece => (piece.Segment.LastEpoch, piece.End))!;
        return $"{settings.Text("key.prefix")}clusters/given-up/{last.Segment.Id}";
    }

    private void Report(RemotePiece[] lost, string marker)
    {
        TopicPartition partition = leadership.Partition.Id;
        (Offset from, Offset end) = (lost.Min(static piece => piece.From), lost.Max(static piece => piece.End));
        string detail = $"{partition} has lost uploaded records at offsets {from} to {end.Value - 1}, by an unclean "
            + "election or with its local segments, and uses those offsets again. To accept that, create the empty "
            + $"object {marker} in {context.Store.Objects.Location}";
        if (Reason is null)
        {
            context.Events.ClusterImpaired(detail);
        }

        Reason = new(ReasonCodes.RemoteRecordsHidden, $"{partition}") { Detail = detail, OtherTopic = partition.Topic };
    }
}
