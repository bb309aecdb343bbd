using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A member of a classic group: joins, computes the assignment if it is the leader, sends heartbeats, and commits
/// offsets for its partitions. Sometimes it leaves and joins again.
/// </summary>
internal sealed class ClassicGroupMember(
    ClusterClient client,
    PartitionOwners owners,
    string topic,
    int partitions,
    SimulatedRandom random,
    Findings findings)
    : IGroupMember
{
    private const string Protocol = "range";

    private readonly MemberOffsets _offsets = new(client, owners, topic, random);
    private readonly SortedSet<TopicIdPartition> _assigned = [];
    private string _id = "";
    private MonotonicTime _expiresAt;

    public bool IsStopped { get; set; }

    public int Epoch { get; private set; }

    public IReadOnlyCollection<TopicIdPartition> Assigned => _assigned;

    public void Work()
    {
        if (Epoch > 0 && owners.Now >= _expiresAt)
        {
            // The coordinator may have removed this member: it joins again.
            GiveUp();
        }

        if (client.Coordinator(CoordinatorType.Group, owners.Group, out int id) is not { } coordinator)
        {
            client.Later(20, 100, Work);
        }
        else if (Epoch == 0)
        {
            Join(coordinator, id);
        }
        else if (!IsStopped && random.OneIn(40))
        {
            Leave(coordinator);
        }
        else if (_assigned.Count > 0 && random.OneIn(3))
        {
            int partition = _assigned.ElementAt(random.Next(_assigned.Count)).Partition;
            _offsets.Use(coordinator, _id, Epoch, partition, GoOn);
        }
        else
        {
            Heartbeat(coordinator, id);
        }
    }

    private void Join(SimulatedClient coordinator, int id)
    {
        JoinGroupRequest request = new()
        {
            GroupId = owners.Group,
            MemberId = _id,
            SessionTimeoutMs = (int)owners.Timeout.TotalMilliseconds,
            RebalanceTimeoutMs = (int)owners.Timeout.TotalMilliseconds,
            ProtocolType = "consumer",
            Protocols = [new() { Name = Protocol, Metadata = [0] }],
        };
        client.Ask<JoinGroupResponse>(coordinator, request, 9, answer =>
        {
            if (answer is { ErrorCode: (short)ErrorCode.None })
            {
                Synchronize(coordinator, id, answer);
                return;
            }

            _id = answer is { ErrorCode: (short)ErrorCode.MemberIdRequired } ? answer.MemberId : _id;
            GoOn((ErrorCode?)answer?.ErrorCode);
        });
    }

    private void Synchronize(SimulatedClient coordinator, int id, JoinGroupResponse joined)
    {
        SyncGroupRequest request = new()
        {
            GroupId = owners.Group,
            MemberId = _id,
            GenerationId = joined.GenerationId,
            ProtocolType = "consumer",
            ProtocolName = Protocol,
            Assignments = [.. joined.Members.Select((member, index) => new SyncGroupRequest.SyncGroupRequestAssignment
            {
                MemberId = member.MemberId,
                Assignment = [.. Enumerable.Range(0, partitions)
                    .Where(partition => partition % joined.Members.Count == index)
                    .Select(static partition => (byte)partition)],
            })],
        };
        MonotonicTime sentAt = owners.Now;
        client.Ask<SyncGroupResponse>(coordinator, request, 5, answer =>
        {
            if (answer is { ErrorCode: (short)ErrorCode.None })
            {
                Epoch = joined.GenerationId;
                foreach (byte partition in answer.Assignment)
                {
                    _assigned.Add(new TopicIdPartition(default, partition));
                }

                Confirm(id, sentAt);
            }

            GoOn((ErrorCode?)answer?.ErrorCode);
        });
    }

    private void Heartbeat(SimulatedClient coordinator, int id)
    {
        HeartbeatRequest request = new() { GroupId = owners.Group, MemberId = _id, GenerationId = Epoch };
        MonotonicTime sentAt = owners.Now;
        client.Ask<HeartbeatResponse>(coordinator, request, 4, answer =>
        {
            if (answer is { ErrorCode: (short)ErrorCode.None })
            {
                Confirm(id, sentAt);
            }

            GoOn((ErrorCode?)answer?.ErrorCode);
        });
    }

    private void Leave(SimulatedClient coordinator)
    {
        LeaveGroupRequest request = new() { GroupId = owners.Group, Members = [new() { MemberId = _id }] };
        GiveUp();
        _id = "";
        client.Ask<LeaveGroupResponse>(coordinator, request, 4, answer => GoOn((ErrorCode?)answer?.ErrorCode));
    }

    private void Confirm(int coordinator, MonotonicTime sentAt)
    {
        _expiresAt = sentAt + owners.Timeout;
        foreach (TopicIdPartition partition in _assigned)
        {
            owners.Confirm(_id, partition, coordinator, sentAt);
        }
    }

    private void GiveUp()
    {
        foreach (TopicIdPartition partition in _assigned)
        {
            owners.Release(_id, partition);
        }

        _assigned.Clear();
        Epoch = 0;
    }

    private void GoOn(ErrorCode? error)
    {
        switch (error)
        {
            case ErrorCode.None or ErrorCode.MemberIdRequired:
                break;
            case ErrorCode.RebalanceInProgress or ErrorCode.IllegalGeneration:
                GiveUp();
                break;
            case ErrorCode.UnknownMemberId:
                GiveUp();
                _id = "";
                break;
            default:
                findings.Require(error is null || error.Value.IsRetriable(), $"{owners.Group}: {_id} is told {error}");
                client.Forget();
                break;
        }

        client.Later(10, 400, Work);
    }
}
