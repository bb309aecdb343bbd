using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>Reads high watermarks here, or with one ListOffsets for each other leader.</summary>
internal sealed class PartitionEnds(ClusterView cluster, LocalTopics topics, InterBrokerChannels channels)
    : IPartitionEnds
{
    public void Read(IReadOnlyList<(TopicPartition Partition, Action<(ErrorCode Error, Offset End)> Done)> partitions)
    {
        MetadataImage image = cluster.Image;
        Dictionary<BrokerId, Asked> remote = [];
        foreach ((TopicPartition id, Action<(ErrorCode, Offset)> done) in partitions)
        {
            if (!image.Topics.TryGet(id.Topic, out TopicImage? topic)
                || !topic.TryGetPartition(id.Partition, out PartitionImage? state))
            {
                done((ErrorCode.UnknownTopicOrPartition, Offset.None));
            }
            else if (!ClusterView.IsAlive(image, state.Leader))
            {
                done((ErrorCode.LeaderNotAvailable, Offset.None));
            }
            else if (state.Leader == cluster.Self)
            {
                done(ReadHere(id));
            }
            else
            {
                remote.TryAdd(state.Leader, new Asked());
                remote[state.Leader].Partitions.Add(id, done);
            }
        }

        foreach ((BrokerId leader, Asked asked) in remote)
        {
            channels.Send(leader, asked.Request(), asked);
        }
    }

    private (ErrorCode, Offset) ReadHere(TopicPartition id)
    {
        Partition? partition = topics.Find(id);
        ErrorCode error = partition?.CheckServing(LeaderEpoch.None) ?? ErrorCode.NotLeaderOrFollower;
        return error != ErrorCode.None ? (error, Offset.None)
            : partition!.IsHighWatermarkKnown ? (error, partition.Log.HighWatermark)
            : (ErrorCode.OffsetNotAvailable, Offset.None);
    }

    private sealed class Asked : IReplyTo<ListOffsetsResponse?>
    {
        public Dictionary<TopicPartition, Action<(ErrorCode, Offset)>> Partitions { get; } = [];

        public ListOffsetsRequest Request()
        {
            // As a consumer, which gets the high watermark.
            ListOffsetsRequest request = new() { ReplicaId = -1 };
            foreach (IGrouping<string, TopicPartition> topic in Partitions.Keys.GroupBy(static id => id.Topic))
            {
                request.Topics.Add(new() { Name = topic.Key });
                request.Topics[^1].Partitions.AddRange(topic.Select(static id =>
                    new ListOffsetsRequest.ListOffsetsPartition
                    {
                        PartitionIndex = id.Partition,
                        Timestamp = SearchedTimestamp.Latest,
                    }));
            }

            return request;
        }

        public void Reply(ListOffsetsResponse? response)
        {
            foreach (ListOffsetsResponse.ListOffsetsTopicResponse topic in response?.Topics ?? [])
            {
                foreach (ListOffsetsResponse.ListOffsetsPartitionResponse end in topic.Partitions)
                {
                    if (Partitions.Remove(new(topic.Name, end.PartitionIndex), out Action<(ErrorCode, Offset)>? done))
                    {
                        done(((ErrorCode)end.ErrorCode, new Offset(end.Offset)));
                    }
                }
            }

            foreach (Action<(ErrorCode, Offset)> unanswered in Partitions.Values)
            {
                unanswered((ErrorCode.NetworkException, Offset.None));
            }
        }
    }
}
