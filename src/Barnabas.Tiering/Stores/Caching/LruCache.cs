using System.Diagnostics.CodeAnalysis;

namespace Barnabas.Tiering;

/// <summary>Keeps the most recently used values up to a total weight, and always the newest. Thread-safe.</summary>
internal sealed class LruCache<TKey, TValue>(long capacity)
    where TKey : notnull
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TKey, LinkedListNode<Entry>> _entries = [];
    private readonly LinkedList<Entry> _oldestFirst = [];
    private long _weight;

    public bool TryGet(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        lock (_gate)
        {
            if (!_entries.TryGetValue(key, out LinkedListNode<Entry>? node))
            {
                value = default;
                return false;
            }

            _oldestFirst.Remove(node);
            _oldestFirst.AddLast(node);
            value = node.Value.Value;
            return true;
        }
    }

    public void Add(TKey key, TValue value, long weight)
    {
        lock (_gate)
        {
            Remove(key);
            _weight += weight;
            while (_weight > capacity && _oldestFirst.First is { } oldest)
            {
                Remove(oldest.Value.Key);
            }

            _entries[key] = _oldestFirst.AddLast(new Entry(key, value, weight));
        }
    }

    public void Remove(TKey key)
    {
        lock (_gate)
        {
            if (_entries.Remove(key, out LinkedListNode<Entry>? node))
            {
                _oldestFirst.Remove(node);
                _weight -= node.Value.Weight;
            }
        }
    }

    private sealed record Entry(TKey Key, TValue Value, long Weight);
}
