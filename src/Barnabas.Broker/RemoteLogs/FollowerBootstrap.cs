using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Storage;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>
/// Restarts a follower whose leader has its next records only in remote storage. It takes epochs and producer state
/// from a remote segment that reaches the leader's local log, and continues at its end. On the tiering mailbox.
/// </summary>
/// <param name="done">Called once, on any thread.</param>
internal sealed class FollowerBootstrap(
    TieringContext context,
    RemoteMetadataTopic metadata,
    RemoteWorkers workers,
    PeerChannel leader,
    LogRepair repair,
    Action<ErrorCode> done)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly Partition _partition = repair.Followed.Partition;
    private Offset _logStart;

    /// <summary>True if a follower also skips uploaded records that its leader still has. From any thread.</summary>
    public static bool SkipsUploaded(TieringContext context, PartitionLog log) =>
        log is { SizeInBytes: 0, Config.Tiering: not null } && context.Value(TieringKeys.FollowerSkipsTiered);

    public void Start() => ListOffset(SearchedTimestamp.Earliest, logStart =>
        ListOffset(SearchedTimestamp.EarliestLocal, localStart =>
        {
            _logStart = logStart;
            if (SkipsUploaded(context, _partition.Log))
            {
                // KIP-1023. Leaders know the last tiered offset since Kafka 3.9, the first pending one only since 4.2.
                ListOffset(SearchedTimestamp.LatestTiered, last => Choose(Offset.Max(localStart, last + 1)));
            }
            else
            {
                Choose(localStart);
            }
        }));

    private void Choose(Offset firstFetched)
    {
        if (firstFetched <= _logStart && repair.RestartAt is not null)
        {
            // There is nothing to skip.
            workers.Post(() => done(repair.Run(context.NowMs)));
            return;
        }

        if (firstFetched <= Offset.Max(_logStart, repair.Requested.FetchOffset)
            || metadata.Find(_partition.Id.Topic, repair.Followed.Id) is not { } segments
            || !MayDiscardLog(segments))
        {
            done(ErrorCode.OffsetMovedToTieredStorage);
            return;
        }

        context.Counters.Add(segments.Topic, RemoteCount.BuildRemoteLogAuxStateRequests);
        // Of several with the same last epoch, the leader has the first if it has any.
        Try(segments, new(segments.After(firstFetched + -1).DistinctBy(static segment => segment.LastEpoch)));
    }

    /// <summary>The local records may be the only ones, if their uploads went to another store.</summary>
    private bool MayDiscardLog(RemoteSegments segments)
    {
        PartitionLog log = _partition.Log;
        return log.SizeInBytes == 0 || (context.StoreStatus == StoreStatus.Confirmed
            && !RemoteLineage.Of(segments, log).CopiesAt(log.Local.VerifiedEnd).Any());
    }

    /// <summary>A segment belongs to the leader's log if that has the same epoch at its last offset.</summary>
    private void Try(RemoteSegments segments, Queue<RemoteSegment> candidates)
    {
        if (!candidates.TryDequeue(out RemoteSegment? segment))
        {
            Fail("no known remote segment reaches the local log of its leader");
            return;
        }

        OffsetForLeaderEpochRequest request = new() { ReplicaId = context.Cluster.Self.Value };
        request.Topics.Add(new() { Topic = segments.Topic });
        request.Topics[0].Partitions.Add(new()
        {
            Partition = _partition.Id.Partition,
            CurrentLeaderEpoch = repair.Requested.CurrentLeaderEpoch.Value,
            LeaderEpoch = segment.LastEpoch.Value,
        });
        leader.Send(new PeerCall<OffsetForLeaderEpochResponse>(request, Timeout, context.Mailbox, result =>
        {
            if (result.Response?.Topics is not [{ Partitions: [{ ErrorCode: 0 } found] }])
            {
                done(ErrorCode.NotLeaderOrFollower);
            }
            else if (found.LeaderEpoch == segment.LastEpoch.Value && found.EndOffset >= segment.End.Value)
            {
                Restart(segments.Locate(segment), segment);
            }
            else
            {
                Try(segments, candidates);
            }
        }));
    }

    private void Restart(StoredSegment stored, RemoteSegment segment) => workers.Post(() =>
    {
        try
        {
            RemotePrefix? prefix = RemotePrefix.TryParse(
                _logStart,
                segment.End,
                context.Store.ReadIndex(stored, SegmentIndexKind.LeaderEpoch).Span,
                context.Store.ReadIndex(stored, SegmentIndexKind.ProducerSnapshot).Span);
            if (prefix is { Epochs.Span: [.., var last] } && last.Epoch == segment.LastEpoch)
            {
                done(_partition.Follower.RestartAfter(prefix, repair.Requested, context.NowMs));
                return;
            }

            context.Store.Evict(stored);
            Fail($"the epochs or the producer snapshot of remote segment {segment.Id} are damaged");
        }
        catch (StoreException failure)
        {
            Fail(failure.Message);
        }
    });

    private void ListOffset(long timestamp, Action<Offset> next)
    {
        ListOffsetsRequest request = new() { ReplicaId = context.Cluster.Self.Value };
        request.Topics.Add(new() { Name = _partition.Id.Topic });
        request.Topics[0].Partitions.Add(new()
        {
            PartitionIndex = _partition.Id.Partition,
            CurrentLeaderEpoch = repair.Requested.CurrentLeaderEpoch.Value,
            Timestamp = timestamp,
        });
        leader.Send(new PeerCall<ListOffsetsResponse>(request, Timeout, context.Mailbox, result =>
        {
            if (result.Response?.Topics is [{ Partitions: [{ ErrorCode: 0 } found] }])
            {
                next(new Offset(found.Offset));
            }
            else if (result.Response?.Topics is
                [{ Partitions: [{ ErrorCode: (short)ErrorCode.TopicAuthorizationFailed }] }])
            {
                Fail("its leader refuses this broker, which needs Describe on the topic");
            }
            else
            {
                done(ErrorCode.NotLeaderOrFollower);
            }
        }));
    }

    private void Fail(string problem)
    {
        context.Counters.Add(_partition.Id.Topic, RemoteCount.BuildRemoteLogAuxStateErrors);
        context.Report("start the follower of", $"{_partition.Id}", problem);
        done(ErrorCode.OffsetMovedToTieredStorage);
    }
}
