using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>
/// One attempt to join the next generation of a classic group: JoinGroup, the assignment if this member is the leader,
/// and SyncGroup. The state of the membership shows the result.
/// </summary>
internal sealed class Rebalance(
    ConsumerOptions options,
    CoordinatorFinder coordinator,
    ClusterMetadata metadata,
    GroupMembership membership,
    Lock gate)
{
    // The coordinator answers JoinGroup when all members have joined or the rebalance timeout has expired; this is
    // extra time for the network.
    private static TimeSpan JoinSlack => TimeSpan.FromSeconds(5);

    /// <summary>The generation that the member has joined; -1 before.</summary>
    public int Generation { get; private set; } = -1;

    /// <summary>The assigned partitions; null unless the member is stable at the end.</summary>
    public List<TopicPartition>? Assigned { get; private set; }

    /// <summary>The assignor that the coordinator selected; null if this member does not have it.</summary>
    public IGroupAssignor? Assignor { get; private set; }

    /// <summary>The assignment from the leader, with the assignor's user data.</summary>
    public MemberAssignment? Assignment { get; private set; }

    /// <summary>
    /// The partition counts the leader based its assignment on; null if this member is not the leader.
    /// </summary>
    public Dictionary<string, int>? LeaderCounts { get; private set; }

    /// <summary>The racks the leader based its assignment on; null if they do not matter to this member.</summary>
    public ReplicaRacks? LeaderRacks { get; private set; }

    public async Task RunAsync(
        IReadOnlyCollection<string> topics,
        IReadOnlyCollection<TopicPartition> owned,
        int ownedGeneration,
        CancellationToken cancellation)
    {
        KafkaConnection connection = await coordinator.ConnectAsync(cancellation).ConfigureAwait(false);
        JoinGroupResponse? joined =
            await JoinAsync(connection, topics, owned, ownedGeneration, cancellation).ConfigureAwait(false);
        if (joined is null)
        {
            return;
        }

        Generation = joined.GenerationId;
        Assignor = options.Assignors.FirstOrDefault(assignor => assignor.Name == joined.ProtocolName);
        SyncGroupRequest sync = new()
        {
            GroupId = options.GroupId!,
            GenerationId = joined.GenerationId,
            MemberId = joined.MemberId,
            GroupInstanceId = options.GroupInstanceId,
            ProtocolType = ConsumerProtocol.Type,
            ProtocolName = joined.ProtocolName,
        };
        if (joined.Leader == joined.MemberId)
        {
            // Assignors are code of the application, which must not run on the thread of the connection.
            await CallerContext.SwitchToThreadPool();
            await ComputeAssignmentAsync(joined, sync, cancellation).ConfigureAwait(false);
        }

        SyncGroupResponse response = await connection.SendAsync<SyncGroupResponse>(
            sync, timeout: options.PollIntervalMax + JoinSlack, inline: true, cancellation: cancellation)
            .ConfigureAwait(false);
        GroupReaction reaction;
        lock (gate)
        {
            reaction = membership.OnSyncResponse((ErrorCode)response.ErrorCode);
        }

        if (reaction == GroupReaction.Proceed)
        {
            Assignment = ConsumerProtocol.ReadAssignment(response.Assignment);
            Assigned = [.. Assignment.Partitions];
        }
        else if (reaction == GroupReaction.FindCoordinator)
        {
            coordinator.Forget();
        }
    }

    private async Task<JoinGroupResponse?> JoinAsync(
        KafkaConnection connection,
        IReadOnlyCollection<string> topics,
        IReadOnlyCollection<TopicPartition> owned,
        int ownedGeneration,
        CancellationToken cancellation)
    {
        JoinGroupRequest join = new()
        {
            GroupId = options.GroupId!,
            SessionTimeoutMs = (int)options.SessionTimeout.TotalMilliseconds,
            RebalanceTimeoutMs = (int)options.PollIntervalMax.TotalMilliseconds,
            MemberId = membership.MemberId,
            GroupInstanceId = options.GroupInstanceId,
            ProtocolType = ConsumerProtocol.Type,
        };
        foreach (IGroupAssignor assignor in options.Assignors)
        {
            join.Protocols.Add(new JoinGroupRequest.JoinGroupRequestProtocol
            {
                Name = assignor.Name,
                Metadata = ConsumerProtocol.WriteSubscription(
                    topics,
                    assignor.DescribeMember(owned, ownedGeneration),
                    options.IsCooperative ? owned : [],
                    ownedGeneration,
                    options.Rack),
            });
        }

        lock (gate)
        {
            membership.OnJoinSent();
        }

        TimeSpan joinTimeout = options.PollIntervalMax + JoinSlack;
        JoinGroupResponse response = await connection.SendAsync<JoinGroupResponse>(
            join,
            timeout: joinTimeout > options.RequestTimeout ? joinTimeout : options.RequestTimeout,
            inline: true,
            cancellation: cancellation).ConfigureAwait(false);
        GroupReaction reaction;
        lock (gate)
        {
            reaction = membership.OnJoinResponse(
                (ErrorCode)response.ErrorCode, response.MemberId, response.GenerationId, response.ProtocolName);
        }

        if (reaction == GroupReaction.FindCoordinator)
        {
            coordinator.Forget();
        }

        return reaction == GroupReaction.Proceed ? response : null;
    }

    private async Task ComputeAssignmentAsync(
        JoinGroupResponse joined, SyncGroupRequest sync, CancellationToken cancellation)
    {
        List<GroupMember> members = [];
        SortedSet<string> topics = new(StringComparer.Ordinal);
        foreach (JoinGroupResponse.JoinGroupResponseMember member in joined.Members)
        {
            GroupMember parsed = ConsumerProtocol.ReadMember(member.MemberId, member.GroupInstanceId, member.Metadata);
            members.Add(parsed);
            topics.UnionWith(parsed.Topics);
        }

        // Other members may subscribe to topics that this one does not know. A topic that does not exist has no
        // partitions; when it is created, the partition counts change, which triggers a rebalance.
        metadata.Track(topics);
        ClusterSnapshot cluster = metadata.Current;
        if (topics.Any(topic => !cluster.Topics.ContainsKey(topic)))
        {
            cluster = await metadata.RefreshAsync(options.RequestTimeout, cancellation).ConfigureAwait(false);
        }

        LeaderCounts = PartitionCounts(cluster, topics);
        ReplicaRacks racks = members.Exists(static member => member.Rack is not null)
            ? ReplicaRacks.Of(cluster, topics)
            : ReplicaRacks.None;
        LeaderRacks = options.Rack is null ? null : racks;
        if (joined.SkipAssignment)
        {
            // A static leader that returns (KIP-814): the assignment stays, but it must notice new partitions.
            return;
        }

        if (Assignor is null)
        {
            throw new KafkaException(
                ErrorCode.InconsistentGroupProtocol,
                    $"ConsumerOptions.Assignors lacks {joined.ProtocolName}, which the group selected", isFatal: true);
        }

        IReadOnlyDictionary<string, MemberAssignment> assignments = Assignor is IRackAwareAssignor rackAware
            ? MemberAssignment.Of(rackAware.Assign(LeaderCounts, members, racks))
            : await Assignor.AssignAsync(LeaderCounts, members, cancellation).ConfigureAwait(false);
        foreach ((string member, MemberAssignment assignment) in assignments)
        {
            sync.Assignments.Add(new SyncGroupRequest.SyncGroupRequestAssignment
            {
                MemberId = member,
                Assignment = ConsumerProtocol.WriteAssignment(assignment),
            });
        }
    }

    /// <summary>The number of partitions of each topic; 0 for a topic that does not exist.</summary>
    public static Dictionary<string, int> PartitionCounts(ClusterSnapshot cluster, IEnumerable<string> topics)
    {
        Dictionary<string, int> counts = new(StringComparer.Ordinal);
        foreach (string topic in topics)
        {
            counts[topic] = cluster.Topics.TryGetValue(topic, out TopicInfo? info) ? info.Partitions.Count : 0;
        }

        return counts;
    }
}
