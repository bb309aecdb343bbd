using System.Collections.Concurrent;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// ListOffsets (2): offsets by timestamp, and the ends of a log by special negative timestamps (see
/// <see cref="SearchedTimestamp"/>). Leader epochs exist since version 4 (KIP-320), the search for the largest
/// timestamp since version 7 (KIP-734).
/// </summary>
internal sealed class ListOffsetsHandler(ClusterView cluster, LocalTopics topics, IMailbox coldReads)
    : MessageHandler<ListOffsetsRequest>
{
    private const int Consumer = -1;
    private const int Debugger = -2;
    private const sbyte ReadCommitted = 1;

    public override ApiKey Api => ApiKey.ListOffsets;

    protected override AccessRule<ListOffsetsRequest> Requires => PartitionAccess.ListOffsets;

    protected override void Handle(Request request, ListOffsetsRequest message)
    {
        if (message.Topics.Exists(
            static topic => topic.Partitions.Exists(static requested => Searches(requested.Timestamp))))
        {
            // A search by time reads segments: that may wait for the device, which a reactor must not.
            coldReads.Post(new Search(this, request, message, coldReads));
        }
        else
        {
            request.Reply(BuildResponse(request.Version, message, search: null));
        }
    }

    private static bool Searches(long timestamp) => timestamp is >= 0 or SearchedTimestamp.Max;

    private ListOffsetsResponse BuildResponse(short version, ListOffsetsRequest message, Search? search)
    {
        ListOffsetsResponse response = new();
        HashSet<TopicPartition> seen = [];
        HashSet<TopicPartition> repeated = [];
        foreach (ListOffsetsRequest.ListOffsetsTopic topic in message.Topics)
        {
            foreach (ListOffsetsRequest.ListOffsetsPartition partition in topic.Partitions)
            {
                TopicPartition id = new(topic.Name, partition.PartitionIndex);
                if (!seen.Add(id))
                {
                    repeated.Add(id);
                }
            }
        }

        // Partitions that are named more than once get one error.
        Dictionary<string, ListOffsetsResponse.ListOffsetsTopicResponse> responses = new(StringComparer.Ordinal);
        foreach (ListOffsetsRequest.ListOffsetsTopic topic in message.Topics)
        {
            if (!responses.TryGetValue(topic.Name, out ListOffsetsResponse.ListOffsetsTopicResponse? result))
            {
                result = responses[topic.Name] = new() { Name = topic.Name };
                response.Topics.Add(result);
            }

            foreach (ListOffsetsRequest.ListOffsetsPartition partition in topic.Partitions)
            {
                TopicPartition id = new(topic.Name, partition.PartitionIndex);
                if (!repeated.Contains(id))
                {
                    result.Partitions.Add(Find(version, message, topic.Name, partition, search));
                }
                else if (seen.Remove(id))
                {
                    result.Partitions.Add(Refuse(partition.PartitionIndex, ErrorCode.InvalidRequest));
                }
            }
        }

        return response;
    }

    private ListOffsetsResponse.ListOffsetsPartitionResponse Find(
        short version,
        ListOffsetsRequest message,
        string topic,
        ListOffsetsRequest.ListOffsetsPartition requested,
        Search? search)
    {
        if (requested.Timestamp < 0 && !IsKnown(requested.Timestamp, version))
        {
            return Refuse(requested.PartitionIndex, ErrorCode.UnsupportedVersion);
        }

        TopicPartition id = new(topic, requested.PartitionIndex);
        if (topics.Find(id) is not { } partition)
        {
            return Refuse(requested.PartitionIndex, cluster.ErrorOfAbsent(id));
        }

        ErrorCode error = partition.CheckServing(new LeaderEpoch(requested.CurrentLeaderEpoch));
        if (error == ErrorCode.NotLeaderOrFollower && message.ReplicaId == Debugger)
        {
            // A debugging consumer can ask any replica.
            error = ErrorCode.None;
        }

        if (error != ErrorCode.None)
        {
            return Refuse(requested.PartitionIndex, error);
        }

        bool isClient = message.ReplicaId == Consumer;
        if (requested.Timestamp == SearchedTimestamp.Latest)
        {
            if (isClient && !partition.Leader.IsHighWatermarkKnown)
            {
                return RefuseForNow(version, requested.PartitionIndex);
            }

            Offset end = isClient switch
            {
                true when message.IsolationLevel == ReadCommitted => partition.Log.LastStableOffset,
                true => partition.Log.HighWatermark,
                false => partition.Log.LogEndOffset,
            };
            TimestampOffset latest = new(ErrorCode.None, -1, end, partition.Leadership.Epoch);
            return ResultOf(version, requested.PartitionIndex, latest);
        }

        // Read before the limit. In the other order, a limit that was still too low could count as known.
        bool isLimitKnown = partition.Leader.IsHighWatermarkKnown;
        TimestampOffset found = FindInTiers(partition, requested.Timestamp, search);
        if (found.Error != ErrorCode.None)
        {
            return Refuse(requested.PartitionIndex, found.Error);
        }

        // A record above the reader's limit counts as not found; the log start offset is always found.
        bool visible = requested.Timestamp is SearchedTimestamp.Earliest or SearchedTimestamp.EarliestLocal
            || !isClient
            || found.Offset < partition.ReadLimit(
                message.IsolationLevel == ReadCommitted ? FetchIsolation.Committed : FetchIsolation.HighWatermark);
        if (!visible && !isLimitKnown)
        {
            return RefuseForNow(version, requested.PartitionIndex);
        }

        return ResultOf(version, requested.PartitionIndex, visible ? found : TimestampOffset.None);
    }

    private static TimestampOffset FindInTiers(Partition partition, long timestamp, Search? search)
    {
        TimestampOffset local = partition.Log.FindOffsetByTimestamp(timestamp);
        // Checked after the search, because local segments may have been deleted during it.
        return Searches(timestamp) && partition.Log.Local.HasRemotePrefix
            ? search!.RemoteResultOf(partition, timestamp)
            : local;
    }

    /// <summary>Each special timestamp has a minimum version.</summary>
    private static bool IsKnown(long timestamp, short version) => timestamp switch
    {
        SearchedTimestamp.Latest or SearchedTimestamp.Earliest => true,
        SearchedTimestamp.Max => version >= 7,
        SearchedTimestamp.EarliestLocal => version >= 8,
        SearchedTimestamp.LatestTiered => version >= 9,
        SearchedTimestamp.EarliestPendingUpload => version >= 11,
        _ => false,
    };

    private static ListOffsetsResponse.ListOffsetsPartitionResponse ResultOf(
        short version,
        int partition,
        TimestampOffset found) =>
        new()
        {
            PartitionIndex = partition,
            Timestamp = found.Timestamp,
            Offset = found.Offset.Value,
            LeaderEpoch = version >= 4 ? found.LeaderEpoch.Value : -1,
        };

    /// <summary>The client tries again. Older ones do not know the specific error (KIP-207).</summary>
    private static ListOffsetsResponse.ListOffsetsPartitionResponse RefuseForNow(short version, int partition) =>
        Refuse(partition, version >= 5 ? ErrorCode.OffsetNotAvailable : ErrorCode.LeaderNotAvailable);

    private static ListOffsetsResponse.ListOffsetsPartitionResponse Refuse(int partition, ErrorCode error) => new()
    {
        PartitionIndex = partition,
        ErrorCode = (short)error,
    };

    private sealed class Search(
        ListOffsetsHandler handler, Request request, ListOffsetsRequest message, IMailbox mailbox) : WorkItem
    {
        /// <summary>One request must not fill the queue of remote reads.</summary>
        private const int ConcurrentMax = 8;

        private readonly ConcurrentDictionary<Partition, TimestampOffset> _found = new();
        private readonly ConcurrentQueue<(Partition Partition, long Timestamp)> _wanted = new();
        private int _missing;

        /// <summary>If remote storage must be searched, it runs again when all results are there.</summary>
        public override void Run()
        {
            ListOffsetsResponse response = handler.BuildResponse(request.Version, message, this);
            if (_wanted.IsEmpty || !_found.IsEmpty)
            {
                request.Reply(response);
                return;
            }

            _missing = _wanted.Count;
            for (int i = 0; i < ConcurrentMax; i++)
            {
                SearchNext();
            }
        }

        public TimestampOffset RemoteResultOf(Partition partition, long timestamp)
        {
            if (_found.IsEmpty)
            {
                _wanted.Enqueue((partition, timestamp));
            }

            return _found.GetValueOrDefault(
                partition, TimestampOffset.None with { Error = ErrorCode.ReplicaNotAvailable });
        }

        private void SearchNext()
        {
            if (_wanted.TryDequeue(out (Partition Partition, long Timestamp) next))
            {
                next.Partition.Remote.FindOffset(
                    next.Partition, next.Timestamp, message.TimeoutMs, found => OnFound(next.Partition, found));
            }
        }

        private void OnFound(Partition partition, TimestampOffset found)
        {
            _found[partition] = found;
            int ended = 1;
            // The request's time is over.
            for (; found.Error == ErrorCode.RequestTimedOut && _wanted.TryDequeue(out var other); ended++)
            {
                _found[other.Partition] = found;
            }

            mailbox.Post(new ActionItem(Interlocked.Add(ref _missing, -ended) == 0 ? Run : SearchNext));
        }
    }
}
