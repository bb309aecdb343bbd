using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>
/// Iterates over consecutive batches of any magic, as in a segment or a fetch response. Stops at the first one that is
/// incomplete or malformed; <see cref="End"/> then says why. Does not check checksums. A <c>foreach</c> works on a
/// copy: to learn how the iteration ended, call <see cref="MoveNext"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct RecordBatchIterator(ReadOnlySpan<byte> buffer)
{
    private readonly ReadOnlySpan<byte> _buffer = buffer;
    private int _size = 0;

    /// <summary>Where the current batch starts; after the iteration, where the last complete batch ended.</summary>
    public int Position { get; private set; } = 0;

    /// <summary>
    /// Why the iteration ended: <see cref="BatchFrame.Whole"/> until then, and if it reached the end of the buffer.
    /// </summary>
    public BatchFrame End { get; private set; } = BatchFrame.Whole;

    public readonly RecordBatch Current => new(_buffer.Slice(Position, _size));

    public readonly RecordBatchIterator GetEnumerator() => this;

    public bool MoveNext()
    {
        if (End != BatchFrame.Whole)
        {
            return false;
        }

        Position += _size;
        _size = 0;
        if (Position == _buffer.Length)
        {
            return false;
        }

        End = RecordBatch.Probe(_buffer[Position..], out int size);
        if (End != BatchFrame.Whole)
        {
            return false;
        }

        _size = size;
        return true;
    }
}
