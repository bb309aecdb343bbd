using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A member of a consumer group (KIP-848): sends heartbeats, takes and releases partitions as the coordinator says, and
/// commits offsets for those it has. Sometimes it leaves and joins again.
/// </summary>
internal sealed class ConsumerGroupMember(
    ClusterClient client, PartitionOwners owners, string topic, SimulatedRandom random, Findings findings)
    : IGroupMember
{
    private const short HeartbeatVersion = 1;
    private const int RebalanceTimeoutMs = 30_000;

    private readonly MemberOffsets _offsets = new(client, owners, topic, random);
    private string _id = Uuid.Random(random).ToString();
    private readonly SortedSet<TopicIdPartition> _assigned = [];
    private MonotonicTime _expiresAt;
    private bool _hasMissedResponse;

    public bool IsStopped { get; set; }

    public int Epoch { get; private set; }

    public IReadOnlyCollection<TopicIdPartition> Assigned => _assigned;

    public void Work()
    {
        if (_assigned.Count > 0 && owners.Now >= _expiresAt)
        {
            // The coordinator may have removed this member: it joins again.
            Release(static _ => true);
            Epoch = 0;
        }

        if (client.Coordinator(CoordinatorType.Group, owners.Group, out int id) is not { } coordinator)
        {
            client.Later(20, 100, Work);
        }
        else if (Epoch > 0 && _assigned.Count > 0 && random.OneIn(3))
        {
            int partition = _assigned.ElementAt(random.Next(_assigned.Count)).Partition;
            _offsets.Use(coordinator, _id, Epoch, partition, GoOn);
        }
        else
        {
            Heartbeat(coordinator, id, leaves: !IsStopped && Epoch > 0 && random.OneIn(40));
        }
    }

    private void Heartbeat(SimulatedClient coordinator, int id, bool leaves)
    {
        if (leaves)
        {
            Release(static _ => true);
        }

        // The coordinator sends an assignment once, and repeats it only for a request with all fields.
        bool isFull = Epoch == 0 || _hasMissedResponse;
        ConsumerGroupHeartbeatRequest request = new()
        {
            GroupId = owners.Group,
            MemberId = _id,
            MemberEpoch = leaves ? -1 : Epoch,
            RebalanceTimeoutMs = isFull ? RebalanceTimeoutMs : -1,
            SubscribedTopicNames = isFull ? [topic] : null,
            TopicPartitions = Owned(),
        };
        MonotonicTime sentAt = owners.Now;
        client.Ask<ConsumerGroupHeartbeatResponse>(coordinator, request, HeartbeatVersion, response =>
        {
            _hasMissedResponse = response is not { ErrorCode: 0 };
            if (leaves)
            {
                Epoch = 0;

                // The request may still arrive on its old connection, also in Apache Kafka. It would remove this member
                // after it has joined again.
                _id = response is null ? Uuid.Random(random).ToString() : _id;
            }
            else if (response is { ErrorCode: 0 })
            {
                Take(response, id, sentAt);
            }

            GoOn((ErrorCode?)response?.ErrorCode);
        });
    }

    private void Take(ConsumerGroupHeartbeatResponse response, int coordinator, MonotonicTime sentAt)
    {
        Epoch = response.MemberEpoch;
        _expiresAt = sentAt + owners.Timeout;
        if (response.Assignment is { } assignment)
        {
            SortedSet<TopicIdPartition> wanted = [.. assignment.TopicPartitions.SelectMany(static one =>
                one.Partitions.Select(partition => new TopicIdPartition(one.TopicId, partition)))];
            Release(partition => !wanted.Contains(partition));
            _assigned.UnionWith(wanted);
        }

        foreach (TopicIdPartition partition in _assigned)
        {
            owners.Confirm(_id, partition, coordinator, sentAt);
        }
    }

    private void Release(Func<TopicIdPartition, bool> which)
    {
        foreach (TopicIdPartition partition in _assigned.Where(which).ToArray())
        {
            _assigned.Remove(partition);
            owners.Release(_id, partition);
        }
    }

    private void GoOn(ErrorCode? error)
    {
        switch (error)
        {
            case ErrorCode.None:
            case ErrorCode.StaleMemberEpoch:
                break;
            case ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId:
                Release(static _ => true);
                Epoch = 0;
                break;
            default:
                findings.Require(error is null || error.Value.IsRetriable(), $"{owners.Group}: {_id} is told {error}");
                client.Forget();
                break;
        }

        client.Later(10, 400, Work);
    }

    private List<ConsumerGroupHeartbeatRequest.TopicPartitionsData> Owned() =>
    [
        .. _assigned.GroupBy(static partition => partition.TopicId).Select(static group =>
            new ConsumerGroupHeartbeatRequest.TopicPartitionsData
            {
                TopicId = group.Key,
                Partitions = [.. group.Select(static partition => partition.Partition)],
            }),
    ];
}
