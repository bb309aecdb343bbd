using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>Reads high watermarks and the ends of epochs here, or with one request for each other leader.</summary>
internal sealed class PartitionEnds(ClusterView cluster, LocalTopics topics, InterBrokerChannels channels)
    : IPartitionEnds
{
    /// <summary>The replica id of a consumer, which gets the high watermark.</summary>
    private const int Consumer = -1;

    public void Read(
        IReadOnlyList<(TopicPartition Partition, Action<(ErrorCode Error, Offset End)> Done)> partitions) =>
        SendRequest<(ErrorCode, Offset), ListOffsetsResponse>(
            partitions,
            static error => (error, Offset.None),
            static partition => partition.Leader.IsHighWatermarkKnown
                ? (ErrorCode.None, partition.Log.HighWatermark)
                : (ErrorCode.OffsetNotAvailable, Offset.None),
            ListOffsets,
            static response => response.Topics.SelectMany(static topic => topic.Partitions.Select(end => (
                new TopicPartition(topic.Name, end.PartitionIndex),
                ((ErrorCode)end.ErrorCode, new Offset(end.Offset))))));

    public void ReadEpochEnds(
        LeaderEpoch epoch,
        IReadOnlyList<(TopicPartition Partition, Action<(ErrorCode Error, LeaderEpoch Epoch, Offset End)> Done)>
            query)
        => SendRequest<(ErrorCode, LeaderEpoch, Offset), OffsetForLeaderEpochResponse>(
            query,
            static error => (error, LeaderEpoch.None, Offset.None),
            partition =>
            {
                EpochEndOffset end = partition.Log.EndOffsetForEpoch(epoch);
                return (ErrorCode.None, end.Epoch, end.EndOffset);
            },
            ids => OffsetForLeaderEpoch(ids, epoch),
            static response => response.Topics.SelectMany(static topic => topic.Partitions.Select(end => (
                new TopicPartition(topic.Topic, end.Partition),
                ((ErrorCode)end.ErrorCode, new LeaderEpoch(end.LeaderEpoch), new Offset(end.EndOffset))))));

    private static ListOffsetsRequest ListOffsets(IEnumerable<TopicPartition> ids)
    {
        ListOffsetsRequest request = new() { ReplicaId = Consumer };
        foreach (IGrouping<string, TopicPartition> topic in ids.GroupBy(static id => id.Topic))
        {
            request.Topics.Add(new() { Name = topic.Key });
            request.Topics[^1].Partitions.AddRange(topic.Select(static id => new ListOffsetsRequest.ListOffsetsPartition
            {
                PartitionIndex = id.Partition,
                Timestamp = SearchedTimestamp.Latest,
            }));
        }

        return request;
    }

    private static OffsetForLeaderEpochRequest OffsetForLeaderEpoch(IEnumerable<TopicPartition> ids, LeaderEpoch epoch)
    {
        OffsetForLeaderEpochRequest request = new() { ReplicaId = Consumer };
        foreach (IGrouping<string, TopicPartition> topic in ids.GroupBy(static id => id.Topic))
        {
            request.Topics.Add(new() { Topic = topic.Key });
            request.Topics[^1].Partitions.AddRange(topic.Select(id =>
                new OffsetForLeaderEpochRequest.OffsetForLeaderPartition
                {
                    Partition = id.Partition,
                    LeaderEpoch = epoch.Value,
                }));
        }

        return request;
    }

    private void SendRequest<T, TResponse>(
        IEnumerable<(TopicPartition Partition, Action<T> Done)> partitions,
        Func<ErrorCode, T> failure,
        Func<Partition, T> readHere,
        Func<IEnumerable<TopicPartition>, IApiMessage> request,
        Func<TResponse, IEnumerable<(TopicPartition, T)>> results)
        where TResponse : class, IMessage<TResponse>, new()
    {
        MetadataImage image = cluster.Image;
        Dictionary<BrokerId, LeaderQuery<T, TResponse>> remote = [];
        foreach ((TopicPartition id, Action<T> done) in partitions)
        {
            if (!image.Topics.TryGet(id.Topic, out TopicImage? topic)
                || !topic.TryGetPartition(id.Partition, out PartitionImage? state))
            {
                done(failure(ErrorCode.UnknownTopicOrPartition));
            }
            else if (!ClusterView.IsAlive(image, state.Leader))
            {
                done(failure(ErrorCode.LeaderNotAvailable));
            }
            else if (state.Leader == cluster.Self)
            {
                Partition? partition = topics.Find(id);
                ErrorCode error = partition?.CheckServing(LeaderEpoch.None) ?? ErrorCode.NotLeaderOrFollower;
                done(error == ErrorCode.None ? readHere(partition!) : failure(error));
            }
            else
            {
                remote.TryAdd(state.Leader, new(results, failure(ErrorCode.NetworkException)));
                remote[state.Leader].Partitions.Add(id, done);
            }
        }

        foreach ((BrokerId leader, LeaderQuery<T, TResponse> query) in remote)
        {
            channels.Send(leader, request(query.Partitions.Keys), query);
        }
    }

    private sealed class LeaderQuery<T, TResponse>(
        Func<TResponse, IEnumerable<(TopicPartition, T)>> results, T fallback) : IReplyTo<TResponse?>
        where TResponse : class
    {
        public Dictionary<TopicPartition, Action<T>> Partitions { get; } = [];

        public void Reply(TResponse? response)
        {
            foreach ((TopicPartition id, T result) in response is null ? [] : results(response))
            {
                if (Partitions.Remove(id, out Action<T>? done))
                {
                    done(result);
                }
            }

            foreach (Action<T> done in Partitions.Values)
            {
                done(fallback);
            }
        }
    }
}
