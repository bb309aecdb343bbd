namespace Barnabas.Coordination;

/// <summary>A task of a streams group: it processes one partition of each source topic of a subtopology.</summary>
internal readonly record struct TaskId(string Subtopology, int Partition) : IComparable<TaskId>
{
    public int CompareTo(TaskId other) =>
        string.CompareOrdinal(Subtopology, other.Subtopology) is var order and not 0
            ? order
            : Partition.CompareTo(other.Partition);
}
