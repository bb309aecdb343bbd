using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>
/// Fetched records in their order. They are read in place: each has about 100 bytes, whose copies would cost more than
/// the rest of the queue.
/// </summary>
internal sealed class RecordRing
{
    private const int FirstCapacity = 16;

    /// <summary>The number of places is a power of two.</summary>
    private ConsumeResult[] _places = new ConsumeResult[FirstCapacity];

    private int _first;

    public int Count { get; private set; }

    /// <summary>The oldest record; valid until it is removed or another one is added.</summary>
    public ref readonly ConsumeResult First => ref _places[_first];

    public void Add(in ConsumeResult record)
    {
        if (Count == _places.Length)
        {
            Grow();
        }

        _places[(_first + Count) & (_places.Length - 1)] = record;
        Count++;
    }

    public void RemoveFirst()
    {
        _places[_first] = default;
        _first = (_first + 1) & (_places.Length - 1);
        Count--;
    }

    private void Grow()
    {
        ConsumeResult[] places = new ConsumeResult[2 * _places.Length];
        _places.AsSpan(_first).CopyTo(places);
        _places.AsSpan(0, _first).CopyTo(places.AsSpan(_places.Length - _first));
        _places = places;
        _first = 0;
    }
}
