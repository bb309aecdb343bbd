namespace Barnabas.Coordination;

/// <summary>An immutable, sorted set of tasks, each in one role.</summary>
internal sealed class AssignedTasks
{
    private readonly AssignedTask[] _sorted;

    private AssignedTasks(AssignedTask[] sorted)
    {
        _sorted = sorted;
    }

    public static AssignedTasks None { get; } = new([]);

    public int Count => _sorted.Length;

    public IReadOnlyList<AssignedTask> Items => _sorted;

    /// <summary>If a task occurs twice, the first one counts.</summary>
    public static AssignedTasks Of(IEnumerable<AssignedTask> tasks) =>
        new([.. tasks.DistinctBy(static task => task.Id).OrderBy(static task => task.Id)]);

    /// <summary>Reads the lists of a message, which have one element for each subtopology.</summary>
    /// <param name="epochAt">The epoch of an active task by its place in the element; 0 if this is null.</param>
    public static AssignedTasks Of<T>(
        List<T> active,
        List<T> standby,
        List<T> warmup,
        Func<T, (string Subtopology, List<int> Partitions)> read,
        Func<T, int, int>? epochAt = null)
    {
        return Of(
            [.. Read(active, TaskRole.Active), .. Read(standby, TaskRole.Standby), .. Read(warmup, TaskRole.Warmup)]);

        IEnumerable<AssignedTask> Read(List<T> elements, TaskRole role) => elements.SelectMany(element =>
            read(element).Partitions.Select((partition, place) => new AssignedTask(
                new TaskId(read(element).Subtopology, partition),
                role,
                role == TaskRole.Active ? epochAt?.Invoke(element, place) ?? 0 : 0)));
    }

    /// <summary>Null if the task is not in the set.</summary>
    public AssignedTask? Find(TaskId id)
    {
        int place = _sorted.AsSpan().BinarySearch(new Wanted(id));
        return place < 0 ? null : _sorted[place];
    }

    /// <summary>True if the set has the task in the same role.</summary>
    public bool Contains(AssignedTask task) => Find(task.Id)?.Role == task.Role;

    /// <summary>Compares tasks and roles, but not epochs.</summary>
    public bool HasSameTasks(AssignedTasks other) =>
        ReferenceEquals(this, other) || (Count == other.Count && Array.TrueForAll(_sorted, other.Contains));

    /// <summary>Compares tasks, roles and epochs.</summary>
    public bool Is(AssignedTasks other) =>
        ReferenceEquals(this, other) || _sorted.AsSpan().SequenceEqual(other._sorted);

    public AssignedTasks InEpoch(int epoch) => new(
        Array.ConvertAll(_sorted, task => task.Role == TaskRole.Active ? task with { Epoch = epoch } : task));

    /// <summary>The tasks of a role as messages list them: one element for each subtopology.</summary>
    public List<T> BySubtopology<T>(TaskRole role, Func<string, List<int>, T> element) =>
    [
        .. _sorted
            .Where(task => task.Role == role)
            .GroupBy(static task => task.Id.Subtopology, static task => task.Id.Partition, StringComparer.Ordinal)
            .Select(tasks => element(tasks.Key, [.. tasks])),
    ];

    private readonly struct Wanted(TaskId id) : IComparable<AssignedTask>
    {
        public int CompareTo(AssignedTask other) => id.CompareTo(other.Id);
    }
}
