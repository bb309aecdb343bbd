using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>
/// Finds partitions that a request names more than once; as in Apache Kafka the last entry counts. One per reactor,
/// empty between uses.
/// </summary>
internal sealed class NamedPartitions
{
    /// <summary>Capacity up to this size is kept, so that one large request does not occupy memory for ever.</summary>
    private const int KeptMax = 1024;

    private HashSet<Partition> _seen = [];

    /// <summary>
    /// Moves the remaining items to the front in their order, clears the others and returns how many remain.
    /// </summary>
    public int KeepLastOfEach<TItem>(Span<TItem> items)
        where TItem : struct, INamesPartition
    {
        int first = items.Length;
        for (int i = items.Length - 1; i >= 0; i--)
        {
            if ((items[i].NamedPartition is not { } partition || _seen.Add(partition)) && --first != i)
            {
                items[first] = items[i];
            }
        }

        if (_seen.Count > KeptMax)
        {
            _seen = [];
        }
        else
        {
            _seen.Clear();
        }

        items[first..].CopyTo(items);
        items[^first..].Clear();
        return items.Length - first;
    }
}
