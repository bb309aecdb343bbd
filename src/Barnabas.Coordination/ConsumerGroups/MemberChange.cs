namespace Barnabas.Coordination;

/// <summary>A change that a member has requested.</summary>
/// <param name="FormerId">
/// The id of the member in the group. Differs from the new one if a static member has returned.
/// </param>
/// <param name="Before">The previous state; an empty member if it is new.</param>
/// <param name="After">The requested state.</param>
/// <param name="Owned">The partitions that the member reads; null if the request does not contain them.</param>
internal sealed record MemberChange(
    ConsumerGroup Group, string FormerId, ConsumerMember Before, ConsumerMember After, AssignedPartitions? Owned)
{
    /// <summary>See <see cref="RequestContext.SeesTopic"/>.</summary>
    public Func<string, bool>? SeesTopic { get; init; }

    public bool HasNewSubscription => After.Pattern != Before.Pattern || !After.HasSameTopics(Before);

    public bool IsNew => !Group.Members.ContainsKey(FormerId);

    /// <summary>The members of the group after the change.</summary>
    public IEnumerable<ConsumerMember> Members() =>
        Group.Members.Values.Where(member => member.Id != FormerId).Append(After);

    /// <summary>By how many bytes the change makes the members of the group larger.</summary>
    public long Growth => !IsNew && FormerId == After.Id && After.HasSameSubscription(Before)
        ? 0
        : After.Bytes - (Group.Members.GetValueOrDefault(FormerId)?.Bytes ?? 0);

    public bool Exceeds(long bytesMax) => HeartbeatRules.CheckBytes(Group, Growth, bytesMax) is not null;
}
