using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>
/// A counter that only increases: messages, bytes, connections. Counting does not allocate, and threads rarely share a
/// cache line because they add to different cells. Thread-safe.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Counter
{
    private readonly ShardedCells _cells = new(width: 1);

    /// <summary>The total; concurrent additions may or may not be included.</summary>
    public long Value => _cells.Sum(0);

    public void Increment() => Add(1);

    public void Add(long amount) => Interlocked.Add(ref _cells[0], amount);
}
