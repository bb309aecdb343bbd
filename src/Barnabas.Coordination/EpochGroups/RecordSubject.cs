namespace Barnabas.Coordination;

/// <summary>What a record of an <see cref="EpochGroup"/> is about.</summary>
/// <param name="MemberId">Only for the record whose tombstone removes a member.</param>
/// <param name="IsGroup">True for the record whose tombstone removes the group.</param>
internal readonly record struct RecordSubject(string GroupId, string? MemberId = null, bool IsGroup = false);
