using System.Globalization;
using System.Numerics;
using Barnabas.Configuration;

namespace Barnabas.Host;

/// <summary>
/// Lowers the defaults of the keys that bound memory, so that together they fit into a small machine or container.
/// </summary>
/// <param name="Bytes">The memory that the heap may use.</param>
/// <param name="Processors">The number of processors that the process may use.</param>
public sealed record MemoryBudget(long Bytes, int Processors)
{
    /// <summary>A reactor pools up to 16 MiB of responses, and decompresses into buffers of its own.</summary>
    private const long BytesPerReactor = 64L << 20;

    /// <summary>Below this, the shares would be less than the keys allow.</summary>
    private const long BytesMin = 32L << 20;

    /// <summary>
    /// The runtime reads the limits of the cgroup, version 1 or 2. It leaves a quarter of a memory limit to what is
    /// outside the heap, and rounds a CPU quota up to whole processors.
    /// </summary>
    public static MemoryBudget OfProcess() =>
        new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, Environment.ProcessorCount);

    /// <summary>The keys that are not set and whose default is too high, with the values that fit.</summary>
    /// <param name="written">Returns the value that the operator has given a key, or null.</param>
    public IReadOnlyDictionary<string, string> LoweredDefaults(Func<string, string?> written)
    {
        SortedDictionary<string, string> lowered = new(StringComparer.Ordinal);
        long bytes = Math.Max(Bytes, BytesMin);
        long requests = bytes / 3;
        Lower(BarnabasKeys.RequestsMemoryMaxBytes, requests);
        // A growing request has two buffers whose sizes are powers of two, and four bytes for its length.
        Lower(NetworkKeys.SocketRequestMaxBytes, (1L << BitOperations.Log2((ulong)requests / 2)) - 4);
        Lower(BarnabasKeys.IndexMemoryMaxBytes, bytes / 8);
        // Each thread of the cleaner needs more than 1 MiB.
        long cleaners = int.TryParse(written(CleanerKeys.Threads.Name), out int threads) ? threads : 1;
        Lower(CleanerKeys.DedupeBufferSize, Math.Max(bytes / 8, cleaners << 21));
        Lower(BarnabasKeys.ReactorThreads, Math.Max(1, bytes / BytesPerReactor), Node.DefaultReactors(Processors));
        return lowered;

        void Lower(ConfigKey key, long fitting, long? usual = null)
        {
            if (written(key.Name) is null
                && fitting < (usual ?? Convert.ToInt64(key.Default, CultureInfo.InvariantCulture)))
            {
                lowered[key.Name] = fitting.ToString(CultureInfo.InvariantCulture);
            }
        }
    }
}
