using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A member of a consumer or streams group: sends heartbeats, takes and releases partitions as the coordinator says,
/// and commits offsets for those it has. Sometimes it leaves and joins again.
/// </summary>
internal abstract class EpochGroupMember(
    ClusterClient client, PartitionOwners owners, string topic, SimulatedRandom random, Findings findings)
    : IGroupMember
{
    protected const int RebalanceTimeoutMs = 30_000;

    private readonly MemberOffsets _offsets = new(client, owners, topic, random);
    private readonly SortedSet<TopicIdPartition> _assigned = [];
    private MonotonicTime _expiresAt;

    public bool IsStopped { get; set; }

    public int Epoch { get; private set; }

    public IReadOnlyCollection<TopicIdPartition> Assigned => _assigned;

    protected string Id { get; private set; } = Uuid.Random(random).ToString();

    protected ClusterClient Client => client;

    protected string Group => owners.Group;

    protected string Topic => topic;

    /// <summary>The last heartbeat has failed or got no response.</summary>
    protected bool HasMissedResponse { get; private set; }

    public void Work()
    {
        if (HoldsAnything && owners.Now >= _expiresAt)
        {
            // The coordinator may have removed this member: it joins again.
            ReleaseAll();
            Epoch = 0;
        }

        if (client.Coordinator(CoordinatorType.Group, owners.Group, out int id) is not { } coordinator)
        {
            client.Later(20, 100, Work);
        }
        else if (Epoch > 0 && _assigned.Count > 0 && random.OneIn(3))
        {
            int partition = _assigned.ElementAt(random.Next(_assigned.Count)).Partition;
            _offsets.Use(coordinator, Id, Epoch, partition, GoOn);
        }
        else
        {
            Heartbeat(coordinator, id, leaves: !IsStopped && Epoch > 0 && random.OneIn(40));
        }
    }

    protected virtual bool HoldsAnything => _assigned.Count > 0;

    /// <param name="then">Gets null without a response.</param>
    protected abstract void Send(SimulatedClient coordinator, int epoch, Action<Answer?> then);

    protected virtual bool IsExpected(ErrorCode error) => error.IsRetriable();

    protected virtual void ReleaseAll() => Release(static _ => true);

    /// <summary>A successful response has been applied.</summary>
    protected virtual void OnConfirmed(int coordinator, MonotonicTime sentAt)
    {
    }

    private void Heartbeat(SimulatedClient coordinator, int id, bool leaves)
    {
        if (leaves)
        {
            ReleaseAll();
        }

        MonotonicTime sentAt = owners.Now;
        Send(coordinator, leaves ? -1 : Epoch, answer =>
        {
            HasMissedResponse = answer is not { Error: ErrorCode.None };
            if (leaves)
            {
                Epoch = 0;

                // The request may still arrive on its old connection, also in Apache Kafka. It would remove this member
                // after it has joined again.
                Id = answer is null ? Uuid.Random(random).ToString() : Id;
            }
            else if (answer is { Error: ErrorCode.None })
            {
                Take(answer, id, sentAt);
            }

            GoOn(answer?.Error);
        });
    }

    private void Take(Answer answer, int coordinator, MonotonicTime sentAt)
    {
        Epoch = answer.Epoch;
        _expiresAt = sentAt + owners.Timeout;
        if (answer.Assignment is { } assignment)
        {
            SortedSet<TopicIdPartition> wanted = [.. assignment];
            Release(partition => !wanted.Contains(partition));
            _assigned.UnionWith(wanted);
        }

        foreach (TopicIdPartition partition in _assigned)
        {
            owners.Confirm(Id, partition, coordinator, sentAt);
        }

        OnConfirmed(coordinator, sentAt);
    }

    private void Release(Func<TopicIdPartition, bool> which)
    {
        foreach (TopicIdPartition partition in _assigned.Where(which).ToArray())
        {
            _assigned.Remove(partition);
            owners.Release(Id, partition);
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
                ReleaseAll();
                Epoch = 0;
                break;
            default:
                findings.Require(error is null || IsExpected(error.Value), $"{owners.Group}: {Id} is told {error}");
                client.Forget();
                break;
        }

        client.Later(10, 400, Work);
    }

    /// <param name="Assignment">Null if it is unchanged.</param>
    protected sealed record Answer(ErrorCode Error, int Epoch, IEnumerable<TopicIdPartition>? Assignment);
}
