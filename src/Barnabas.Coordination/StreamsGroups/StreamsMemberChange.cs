namespace Barnabas.Coordination;

/// <summary>What a heartbeat says about a member of a streams group.</summary>
/// <param name="FormerId">
/// The id of the member in the group. Differs from the new one if a static member has returned.
/// </param>
/// <param name="Before">The previous state; an empty member if it is new.</param>
/// <param name="After">The requested state.</param>
/// <param name="Owned">The tasks that the member runs; null if the request does not contain them.</param>
internal sealed record StreamsMemberChange(
    StreamsGroup Group, string FormerId, StreamsMember Before, StreamsMember After, AssignedTasks? Owned)
{
    public bool IsNew => !Group.Members.ContainsKey(FormerId);

    /// <summary>By how many bytes the change makes the group larger.</summary>
    public long Growth => After.Bytes - (Group.Members.GetValueOrDefault(FormerId)?.Bytes ?? 0);
}
