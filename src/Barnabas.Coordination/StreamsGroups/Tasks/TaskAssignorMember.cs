namespace Barnabas.Coordination;

/// <summary>What the assignor knows about a member.</summary>
/// <param name="ProcessId">The members of a process share their state directory, and fail together.</param>
/// <param name="Current">The tasks that it has now.</param>
/// <param name="Report">Null if it has sent none.</param>
internal sealed record TaskAssignorMember(string ProcessId, AssignedTasks Current, TaskOffsetReport? Report);
