using System.Buffers.Binary;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// Computes a hash of a group's topics, which shows whether its assignment is outdated (KIP-1101). It is the same as in
/// Apache Kafka 4.4, so that a change of the coordinator between the two does not cause a rebalance.
/// </summary>
internal sealed class SubscribedTopics(ICoordinatorTopics topics)
{
    private const byte HashVersion = 0;

    private readonly Dictionary<string, long> _hashes = new(StringComparer.Ordinal);

    /// <summary>Incremented when any topic changes in a way that affects assignments.</summary>
    public long Version { get; private set; } = 1;

    /// <summary>The names of a subscription as members keep them: sorted and without duplicates.</summary>
    public static string[] Sorted(IEnumerable<string> names) =>
        [.. names.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    public void OnTopicsChanged()
    {
        _hashes.Clear();
        Version++;
    }

    /// <summary>0 if none of the topics exists.</summary>
    public long Hash(IEnumerable<string> names)
    {
        var hash = new XxHash3();
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        bool isEmpty = true;
        foreach (string name in names.Order(StringComparer.Ordinal))
        {
            if (topics.TryGetId(name, out Uuid id))
            {
                isEmpty = false;
                BinaryPrimitives.WriteInt64LittleEndian(bytes, HashOf(name, id));
                hash.Append(bytes);
            }
        }

        return isEmpty ? 0 : (long)hash.GetCurrentHashAsUInt64();
    }

    private long HashOf(string name, Uuid id)
    {
        if (!_hashes.TryGetValue(name, out long known))
        {
            known = Compute(name, id);
            _hashes.Add(name, known);
        }

        return known;
    }

    private long Compute(string name, Uuid id)
    {
        var hash = new XxHash3();
        hash.Append([HashVersion]);
        Append(hash, id.MostSignificant);
        Append(hash, id.LeastSignificant);
        Append(hash, name);
        int partitions = topics.PartitionCount(id);
        Append(hash, partitions);
        for (int partition = 0; partition < partitions; partition++)
        {
            Append(hash, partition);
            foreach (string rack in topics.Racks(id, partition))
            {
                Append(hash, rack.Length);
                Append(hash, rack);
            }
        }

        return (long)hash.GetCurrentHashAsUInt64();
    }

    private static void Append(XxHash3 hash, long value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
        hash.Append(bytes);
    }

    private static void Append(XxHash3 hash, int value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, value);
        hash.Append(bytes);
    }

    // The UTF-16 code units of the text, followed by their number.
    private static void Append(XxHash3 hash, string text)
    {
        hash.Append(MemoryMarshal.AsBytes(text.AsSpan()));
        Append(hash, text.Length);
    }
}
