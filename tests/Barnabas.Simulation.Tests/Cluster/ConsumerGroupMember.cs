using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>A member of a consumer group (KIP-848).</summary>
internal sealed class ConsumerGroupMember(
    ClusterClient client, PartitionOwners owners, string topic, SimulatedRandom random, Findings findings)
    : EpochGroupMember(client, owners, topic, random, findings)
{
    private const short HeartbeatVersion = 1;

    protected override void Send(SimulatedClient coordinator, int epoch, Action<Answer?> then)
    {
        // The coordinator sends an assignment once, and repeats it only for a request with all fields.
        bool isFull = Epoch == 0 || HasMissedResponse;
        ConsumerGroupHeartbeatRequest request = new()
        {
            GroupId = Group,
            MemberId = Id,
            MemberEpoch = epoch,
            RebalanceTimeoutMs = isFull ? RebalanceTimeoutMs : -1,
            SubscribedTopicNames = isFull ? [Topic] : null,
            TopicPartitions = Owned(),
        };
        Client.Ask<ConsumerGroupHeartbeatResponse>(coordinator, request, HeartbeatVersion, response => then(
            response is null ? null : new Answer(
                (ErrorCode)response.ErrorCode,
                response.MemberEpoch,
                response.Assignment?.TopicPartitions.SelectMany(static partitions =>
                    partitions.Partitions.Select(partition => new TopicIdPartition(partitions.TopicId, partition))))));
    }

    private List<ConsumerGroupHeartbeatRequest.TopicPartitionsData> Owned() =>
    [
        .. Assigned.GroupBy(static partition => partition.TopicId).Select(static group =>
            new ConsumerGroupHeartbeatRequest.TopicPartitionsData
            {
                TopicId = group.Key,
                Partitions = [.. group.Select(static partition => partition.Partition)],
            }),
    ];
}
