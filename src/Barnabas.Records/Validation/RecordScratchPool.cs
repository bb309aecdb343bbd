using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>
/// A pool of <see cref="RecordScratch"/> for concurrent appends. When all are in use another one is created, and
/// dropped when it is returned to a full pool: the idle memory is at most <c>capacity</c> times the retained bytes.
/// Thread-safe.
/// </summary>
/// <param name="capacity">How many are kept: the number of threads that append.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RecordScratchPool(int capacity, int retainedBytes = RecordScratch.DefaultRetainedBytes)
{
    private readonly RecordScratch?[] _idle = new RecordScratch?[capacity];

    public RecordScratch Rent()
    {
        for (int i = 0; i < _idle.Length; i++)
        {
            if (_idle[i] is not null && Interlocked.Exchange(ref _idle[i], null) is { } scratch)
            {
                return scratch;
            }
        }

        return new RecordScratch(retainedBytes);
    }

    public void Return(RecordScratch scratch)
    {
        scratch.Clear();
        for (int i = 0; i < _idle.Length; i++)
        {
            if (_idle[i] is null && Interlocked.CompareExchange(ref _idle[i], scratch, null) is null)
            {
                return;
            }
        }
    }
}
