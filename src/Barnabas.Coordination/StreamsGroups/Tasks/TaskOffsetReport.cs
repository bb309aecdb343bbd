namespace Barnabas.Coordination;

/// <summary>How far the state of a member has come; includes what a restarted process found on its disk.</summary>
/// <param name="Offsets">Sorted by task.</param>
/// <param name="Ends">The end offsets of the changelogs, sorted by task.</param>
internal sealed record TaskOffsetReport(TaskOffset[] Offsets, TaskOffset[] Ends)
{
    private const int BytesOfOffset = 48;

    private static readonly Comparer<TaskOffset> ByTask =
        Comparer<TaskOffset>.Create(static (left, right) => left.Id.CompareTo(right.Id));

    public long Bytes { get; } =
        Offsets.Concat(Ends).Sum(static offset => BytesOfOffset + (2L * offset.Id.Subtopology.Length));

    /// <summary>The number of records that the member must still restore; null if that is unknown.</summary>
    public long? LagOf(TaskId task) => Find(Ends, task) - Find(Offsets, task);

    // Java's client sends the largest number for an offset that it does not know.
    private static long? Find(TaskOffset[] sorted, TaskId task) =>
        Array.BinarySearch(sorted, new TaskOffset(task, 0), ByTask) is var place and >= 0
        && sorted[place].Offset is >= 0 and < long.MaxValue
            ? sorted[place].Offset
            : null;
}
