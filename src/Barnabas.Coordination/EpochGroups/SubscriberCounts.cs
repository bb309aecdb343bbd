using System.Runtime.InteropServices;

namespace Barnabas.Coordination;

/// <summary>How many members have chosen each topic, pattern or assignor.</summary>
internal sealed class SubscriberCounts
{
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);

    public IReadOnlyCollection<string> Names => _counts.Keys;

    public int Of(string name) => _counts.GetValueOrDefault(name);

    public void Add(string name, int change)
    {
        ref int count = ref CollectionsMarshal.GetValueRefOrAddDefault(_counts, name, out _);
        count += change;
        if (count == 0)
        {
            _counts.Remove(name);
        }
    }

    public void AddAll(IReadOnlyList<string> names, int change)
    {
        foreach (string name in names)
        {
            Add(name, change);
        }
    }

    /// <summary>
    /// The most frequent name, or the first one in order if there are several; null if there is none.
    /// </summary>
    public string? MostWanted()
    {
        string? most = null;
        int votes = 0;
        foreach ((string name, int count) in _counts)
        {
            if (count > votes || (count == votes && string.CompareOrdinal(name, most) < 0))
            {
                (most, votes) = (name, count);
            }
        }

        return most;
    }
}
