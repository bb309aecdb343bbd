using System.Runtime.InteropServices;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// Measures the input records that stay in memory until the output that came from them is acknowledged. Thread-safe.
/// </summary>
internal sealed class HeldInput
{
    private readonly Lock _gate = new();

    /// <summary>
    /// The number of output records by array. Records that were fetched together share arrays, and each of them keeps
    /// the whole array.
    /// </summary>
    private readonly Dictionary<byte[], int> _outputs = new(ReferenceEqualityComparer.Instance);

    private long _bytes;

    public long Bytes
    {
        get
        {
            lock (_gate)
            {
                return _bytes;
            }
        }
    }

    /// <summary>Call before an output record is sent.</summary>
    public void Add(in ConsumeResult? input)
    {
        if (ArrayOf(input) is { } array)
        {
            lock (_gate)
            {
                ref int outputs = ref CollectionsMarshal.GetValueRefOrAddDefault(_outputs, array, out bool isHeld);
                outputs++;
                _bytes += isHeld ? 0 : array.Length;
            }
        }
    }

    /// <summary>Call when the record is acknowledged or has failed.</summary>
    public void Remove(in ConsumeResult? input)
    {
        if (ArrayOf(input) is { } array)
        {
            lock (_gate)
            {
                if (--CollectionsMarshal.GetValueRefOrNullRef(_outputs, array) == 0)
                {
                    _outputs.Remove(array);
                    _bytes -= array.Length;
                }
            }
        }
    }

    /// <summary>The array with the key and the value.</summary>
    private static byte[]? ArrayOf(in ConsumeResult? input) =>
        (input?.Value ?? input?.Key) is { } bytes && MemoryMarshal.TryGetArray(bytes, out ArraySegment<byte> segment)
            ? segment.Array
            : null;
}
