using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// Converts a consumer group to a classic one when the last member with the consumer protocol leaves. A rebalance
/// always follows: members may not have fetched their last assignment, and none knows that it is the leader.
/// </summary>
internal sealed class GroupDowngrades(
    GroupDirectory groups, Rebalances rebalances, EmbeddedProtocol protocol, GroupCoordinatorOptions options)
{
    /// <summary>True if all remaining members use the classic protocol, and a classic group is allowed.</summary>
    /// <param name="coming">A member with the classic protocol that replaces a leaving one; may be null.</param>
    public bool IsDue(ConsumerGroup group, IReadOnlyCollection<ConsumerMember> leaving, ConsumerMember? coming)
    {
        int staying = group.Members.Count - leaving.Count;
        int classic = group.ClassicMemberCount - leaving.Count(static member => member.Classic is not null);
        int size = staying + (coming is null ? 0 : 1);
        return classic == staying
            && size > 0
            && size <= options.GroupMaxSize
            && options.MigrationPolicy.HasFlag(MigrationPolicy.Downgrade);
    }

    /// <param name="coming">Gets the assignment of the member that it replaces.</param>
    /// <param name="completion">Called when the classic group is committed; may be null.</param>
    public CoordinatorResult Downgrade(
        ConsumerGroup group,
        IReadOnlyCollection<ConsumerMember> leaving,
        (ConsumerMember Member, string FormerId)? coming,
        string why,
        ICoordinatorCompletion? completion,
        CoordinatorTime now)
    {
        var classic = new ClassicGroup(group.Id, now.UnixMilliseconds);
        var targets = new Dictionary<string, AssignedPartitions>(StringComparer.Ordinal);
        foreach (ConsumerMember member in group.Members.Values.Except(leaving))
        {
            classic.Add(ToClassic(member), null, ConsumerProtocol.Type);
            targets.Add(member.Id, group.Target(member.Id));
        }

        if (coming is { } newcomer)
        {
            classic.Add(ToClassic(newcomer.Member), null, ConsumerProtocol.Type);
            targets.Add(newcomer.Member.Id, group.Target(newcomer.FormerId));
        }

        var records = new List<CoordinatorRecord>();
        group.AddTombstones(records);
        records.Add(GroupRecords.Metadata(group.Id, Describe(classic, group.Epoch, targets, now)));
        return CoordinatorResult.Write(records, new Written(this, classic, why, completion));
    }

    private static ClassicMember ToClassic(ConsumerMember member) => new(
        member.Id,
        member.InstanceId,
        member.ClientId,
        member.ClientHost,
        member.RebalanceTimeoutMs,
        member.Classic!.SessionTimeoutMs,
        member.Classic.Protocols,
        []);

    private GroupMetadataValue Describe(
        ClassicGroup classic, int generation, Dictionary<string, AssignedPartitions> targets, CoordinatorTime now)
    {
        string chosen = classic.SelectProtocol();
        var value = new GroupMetadataValue
        {
            ProtocolType = ConsumerProtocol.Type,
            Generation = generation,
            Protocol = chosen,
            Leader = classic.LeaderId,
            CurrentStateTimestamp = now.UnixMilliseconds,
        };
        foreach (ClassicMember member in classic.Members)
        {
            byte[] subscription = member.Metadata(chosen);
            value.Members.Add(new GroupMetadataValue.MemberMetadata
            {
                MemberId = member.Id,
                GroupInstanceId = member.InstanceId,
                ClientId = member.ClientId,
                ClientHost = member.ClientHost,
                RebalanceTimeout = member.RebalanceTimeoutMs,
                SessionTimeout = member.SessionTimeoutMs,
                Subscription = subscription,
                Assignment = protocol.WriteAssignment(targets[member.Id], subscription),
            });
        }

        return value;
    }

    private void Begin(ClassicGroup template, string why, CoordinatorTime now)
    {
        // Dead if the shard was unloaded while the records were not committed.
        if (!groups.TryFind(template.Id, out ClassicGroup? group) || group.Is(ClassicGroupState.Dead))
        {
            return;
        }

        foreach (ClassicMember member in template.Members)
        {
            // The record contains only one protocol for each member, but the next generation may choose another one.
            if (group.TryGetMember(member.Id, out ClassicMember? loaded) && loaded.AwaitingJoin is null)
            {
                group.Update(loaded, member.Protocols, member.RebalanceTimeoutMs, member.SessionTimeoutMs, null);
            }
        }

        rebalances.Resume(group, now);
        if (group.Is(ClassicGroupState.Stable))
        {
            CoordinatorResult nothing = rebalances.Prepare(group, why, now);
            Invariant.That(nothing.Records.Count == 0);
        }
    }

    private sealed class Written(
        GroupDowngrades owner, ClassicGroup template, string why, ICoordinatorCompletion? completion)
        : ICoordinatorCompletion
    {
        public void Complete(ErrorCode error, CoordinatorTime now)
        {
            // Also after an error, because the records may be in the log. Then the group is a classic one.
            owner.Begin(template, why, now);
            completion?.Complete(error, now);
        }
    }
}
