namespace Barnabas.Coordination;

/// <param name="Epoch">The member epoch in which an active task was assigned; otherwise 0.</param>
internal readonly record struct AssignedTask(TaskId Id, TaskRole Role, int Epoch = 0);
