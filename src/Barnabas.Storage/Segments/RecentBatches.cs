using System.Runtime.CompilerServices;

using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>
/// The positions of the last batches of a segment. Reads at the end of the log find their bounds here without reading
/// headers from the file. One writer, any number of readers.
/// </summary>
internal sealed class RecentBatches(Offset baseOffset)
{
    private const int Capacity = 8;
    private const long Invalid = -1;

    // Each word has a relative offset in its upper half. The lower half is the position for a start, and the size for
    // an end. A start is invalid while its end changes, so a reader that sees the same start twice has a matching end.
    private Words _starts = AllInvalid();
    private Words _ends;
    private int _next;

    public void Add(in BatchPosition batch)
    {
        int slot = _next;
        Volatile.Write(ref _starts[slot], Invalid);
        // A follower's segment can begin within a batch.
        if (batch.BaseOffset >= baseOffset && batch.LastOffset - baseOffset <= int.MaxValue)
        {
            Volatile.Write(ref _ends[slot], Pack(batch.LastOffset, batch.Size));
            Volatile.Write(ref _starts[slot], Pack(batch.BaseOffset, batch.Position));
        }

        _next = (slot + 1) % Capacity;
    }

    /// <summary>Finds the batch that contains this offset, if it ends at or before <paramref name="end"/>.</summary>
    public bool TryFind(Offset offset, int end, out BatchPosition found)
    {
        long relative = offset - baseOffset;
        for (int slot = 0; slot < Capacity; slot++)
        {
            long start = Volatile.Read(ref _starts[slot]);
            long last = Volatile.Read(ref _ends[slot]);
            if (start != Invalid && start >> 32 <= relative && relative <= last >> 32
                && Volatile.Read(ref _starts[slot]) == start)
            {
                found = new((int)start, (int)last, baseOffset + (start >> 32), baseOffset + (last >> 32));
                return found.Size <= end - found.Position;
            }
        }

        found = default;
        return false;
    }

    private static Words AllInvalid()
    {
        Words words = default;
        ((Span<long>)words).Fill(Invalid);
        return words;
    }

    private long Pack(Offset offset, int number) => ((offset - baseOffset) << 32) | (uint)number;

    [InlineArray(Capacity)]
    private struct Words
    {
        private long _first;
    }
}
