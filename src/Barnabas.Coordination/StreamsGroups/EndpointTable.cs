using System.IO.Hashing;
using System.Runtime.InteropServices;
using static Barnabas.Protocol.StreamsGroupHeartbeatResponse;

namespace Barnabas.Coordination;

/// <summary>
/// Tells the members of a streams group which endpoint has the state of which partitions, for interactive queries.
/// </summary>
/// <remarks>
/// Members return the version of the table that they know, and get the table if it differs. Apache Kafka counts the
/// changes in memory, so a new coordinator may use a number twice. Here the version is a hash of the content.
/// </remarks>
internal sealed class EndpointTable
{
    private ulong _sum;
    private (int Version, List<EndpointToPartitions> Rows)? _built;

    /// <param name="change">1 for a member that was added, -1 for one that was removed.</param>
    public void Count(StreamsMember member, int change) => _sum = unchecked(_sum + ((ulong)change * Hash(member)));

    /// <summary>The version when the member has this state; 0 if no member has an endpoint.</summary>
    /// <param name="metadataHash">The hash of the group's topics.</param>
    public int VersionAfter(StreamsMemberChange change, StreamsMember next, long metadataHash)
    {
        StreamsMember before = change.Before;
        ulong sum = before.Endpoint == next.Endpoint && ReferenceEquals(before.Assigned, next.Assigned)
            ? _sum
            : unchecked(_sum - Hash(before) + Hash(next));
        return sum == 0 ? 0 : 1 + (int)((sum ^ unchecked((ulong)metadataHash)) % int.MaxValue);
    }

    /// <summary>The table of that version. It is shared by all responses, and must not be changed.</summary>
    public List<EndpointToPartitions> Rows(
        int version, StreamsMemberChange change, StreamsMember next, TopologyPlan plan)
    {
        if (_built?.Version != version)
        {
            IEnumerable<StreamsMember> members =
                change.Group.Members.Values.Where(member => member.Id != change.FormerId).Append(next);
            _built = (
                version,
                [.. members.Where(static member => member.Endpoint is not null).Select(member => Row(member, plan))]);
        }

        return _built.Value.Rows;
    }

    private static ulong Hash(StreamsMember member)
    {
        if (member.Endpoint is not var (host, port))
        {
            return 0;
        }

        ulong hash = Hash(host, port);
        foreach (AssignedTask task in member.Assigned.Items)
        {
            hash = Hash(task.Id.Subtopology, hash ^ ((ulong)(uint)task.Id.Partition << 2) ^ (uint)task.Role);
        }

        return hash;
    }

    private static ulong Hash(string text, ulong seed) =>
        XxHash3.HashToUInt64(MemoryMarshal.AsBytes(text.AsSpan()), unchecked((long)seed));

    private static EndpointToPartitions Row(StreamsMember member, TopologyPlan plan) => new()
    {
        UserEndpoint = new Endpoint { Host = member.Endpoint!.Value.Host, Port = member.Endpoint.Value.Port },
        ActivePartitions = [.. Partitions(member.Assigned, TaskRole.Active, plan)],
        StandbyPartitions =
        [
            .. Partitions(member.Assigned, TaskRole.Standby, plan),
            .. Partitions(member.Assigned, TaskRole.Warmup, plan),
        ],
    };

    // An input with fewer partitions than the others has none for the last tasks.
    private static IEnumerable<TopicPartition> Partitions(AssignedTasks tasks, TaskRole role, TopologyPlan plan) =>
        from ofSubtopology in tasks.BySubtopology(role, static (id, numbers) => (Id: id, Numbers: numbers))
        from topic in plan.InputsOf(ofSubtopology.Id)
        let partitions = ofSubtopology.Numbers.TakeWhile(number => number < plan.PartitionsOf(topic)).ToList()
        where partitions.Count > 0
        select new TopicPartition { Topic = topic, Partitions = partitions };
}
