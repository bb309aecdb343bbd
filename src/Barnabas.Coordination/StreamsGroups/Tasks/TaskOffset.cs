namespace Barnabas.Coordination;

/// <summary>The sum of the offsets of a task's changelogs, as a member has reported it.</summary>
internal readonly record struct TaskOffset(TaskId Id, long Offset);
