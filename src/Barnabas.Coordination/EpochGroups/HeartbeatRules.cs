using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// The checks of heartbeats that are the same for consumer, share and streams groups, with Apache Kafka's messages.
/// Each returns null if the request passes.
/// </summary>
internal static class HeartbeatRules
{
    /// <summary>
    /// The heartbeat interval for members that wait for others, in milliseconds. It is longer in large groups, so that
    /// there are at most 1000 heartbeats per second.
    /// </summary>
    private const int UnsettledIntervalMs = 500;

    /// <param name="isSettled">False if the next heartbeat may bring a change.</param>
    public static int IntervalMs(EpochGroup group, EpochGroupConfig config, bool isSettled) => isSettled
        ? config.HeartbeatIntervalMs
        : Math.Min(config.HeartbeatIntervalMs, Math.Max(UnsettledIntervalMs, group.AllMembers.Count));

    /// <summary>Finds the group of a heartbeat. A new one is in the directory once its records are replayed.</summary>
    /// <param name="records">Gets the tombstones of an unused group of another kind, whose offsets are kept.</param>
    public static GroupRefusal? FindGroup<TGroup>(
        GroupDirectory groups,
        string groupId,
        bool joins,
        Func<string, TGroup> create,
        List<CoordinatorRecord> records,
        out TGroup group)
        where TGroup : EpochGroup
    {
        Group? known = groups.Find(groupId);
        group = known as TGroup ?? create(groupId);
        if (ReferenceEquals(known, group))
        {
            return null;
        }

        if (joins && (known is null || (known.YieldsTo(group.Kind) && !groups.IsReserved(known))))
        {
            known?.AddTombstones(records);
            return null;
        }

        return new GroupRefusal(
            ErrorCode.GroupIdNotFound,
            known is null && !joins
                ? $"{group.Kind} group {groupId} not found."
                : $"Group {groupId} is not a {group.TypeName} group.");
    }

    /// <summary>Finds the sender of a heartbeat that joins or stays.</summary>
    /// <param name="former">
    /// Null for a new member. If it has another id, it is the static member that the sender replaces.
    /// </param>
    public static GroupRefusal? FindMember<TMember, TTarget>(
        EpochGroup<TMember, TTarget> group,
        string memberId,
        string? instanceId,
        bool joins,
        int sizeMax,
        out TMember? former)
        where TMember : EpochMember
        where TTarget : class
    {
        former = instanceId is null ? group.Members.GetValueOrDefault(memberId) : group.StaticMember(instanceId);
        if (former is null)
        {
            return !joins ? Unknown(group, memberId, instanceId)
                : group.Members.Count < sizeMax ? null
                : new GroupRefusal(
                    ErrorCode.GroupMaxSizeReached,
                    $"The {group.TypeName} group has reached its maximum capacity of {sizeMax} members.");
        }

        if (former.Id == memberId || (joins && (former.Epoch == EpochMember.AwayEpoch || former.IsClassic)))
        {
            return null;
        }

        return joins
            ? new GroupRefusal(
                ErrorCode.UnreleasedInstanceId,
                $"Static member {memberId} with instance id {instanceId} cannot join the group because the instance id "
                + $"is owned by {former.Id} member.")
            : new GroupRefusal(
                ErrorCode.FencedInstanceId,
                $"Static member {memberId} with instance id {instanceId} was fenced by member {former.Id}.");
    }

    /// <summary>Finds the sender of a heartbeat that leaves. It is not null if the request passes.</summary>
    public static GroupRefusal? FindLeaving<TMember, TTarget>(
        EpochGroup<TMember, TTarget> group, string memberId, string? instanceId, out TMember? member)
        where TMember : EpochMember
        where TTarget : class =>
        FindMember(group, memberId, instanceId, joins: false, sizeMax: 0, out member);

    /// <summary>The previous epoch is accepted too, because the response with the new one may have been lost.</summary>
    /// <param name="ownsOnlyAssigned">
    /// True if the member is known to own nothing but its assignment. Only used if it has sent its previous epoch.
    /// </param>
    public static GroupRefusal? CheckEpoch(EpochGroup group, EpochMember member, int epoch, bool ownsOnlyAssigned) =>
        epoch == EpochMember.JoinEpoch
        || epoch == member.Epoch
        || (epoch < member.Epoch && epoch == member.PreviousEpoch && ownsOnlyAssigned)
            ? null
            : new GroupRefusal(
                ErrorCode.FencedMemberEpoch,
                $"The {group.TypeName} group member has a {(epoch > member.Epoch ? "greater" : "smaller")} member "
                + $"epoch ({epoch}) than the one known by the group coordinator ({member.Epoch}). The member must "
                + "abandon all its partitions and rejoin.");

    /// <summary>Limits the memory of a group.</summary>
    /// <param name="growth">By how many bytes the request changes it.</param>
    public static GroupRefusal? CheckBytes(EpochGroup group, long growth, long bytesMax) =>
        growth <= 0 || group.Bytes + growth <= bytesMax
            ? null
            : new GroupRefusal(
                ErrorCode.GroupMaxSizeReached,
                $"The members of the {group.TypeName} group would exceed {bytesMax} bytes of metadata.");

    private static GroupRefusal Unknown(EpochGroup group, string memberId, string? instanceId) => new(
        ErrorCode.UnknownMemberId,
        instanceId is null
            ? $"Member {memberId} is not a member of group {group.Id}."
            : $"Instance id {instanceId} is unknown.");
}
