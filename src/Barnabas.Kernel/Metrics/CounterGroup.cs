using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>Several counters, by index; takes less memory than as many <see cref="Counter"/>s. Thread-safe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CounterGroup(int width)
{
    private readonly ShardedCells _cells = new(width);

    public int Width { get; } = width;

    /// <summary>The total; concurrent additions may or may not be included.</summary>
    public long this[int index] => _cells.Sum(index);

    public void Add(int index, long amount) => Interlocked.Add(ref _cells[index], amount);
}
