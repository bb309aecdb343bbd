using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>Finds the regions that a <see cref="ColdRead"/> loads for a fetch.</summary>
internal static class ColdFetchItems
{
    public static bool HasColdRegion(ReadOnlySpan<FetchItem> items)
    {
        foreach (ref readonly FetchItem item in items)
        {
            if (ColdRead.IsNeeded(item.Region))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Reads as the reactor did, but waits for the device. Ignores errors: the reactor gets them when it reads again.
    /// </summary>
    public static void Warm(ReadOnlySpan<FetchItem> items, int maxBytes, FetchIsolation isolation, byte[] buffer)
    {
        int left = maxBytes;
        foreach (ref readonly FetchItem item in items)
        {
            if (!item.IsCold)
            {
                left -= ColdRead.Load(item.Region, buffer);
                continue;
            }

            Partition partition = item.Partition!;
            LogRead read = partition.Log.Read(
                item.FetchOffset,
                Math.Clamp(left, 0, item.MaxBytes),
                partition.ReadLimit(isolation),
                atLeastOneBatch: left == maxBytes);
            if (read.HasRegion)
            {
                left -= ColdRead.Load(read.Region, buffer);
                read.Region.File.Release();
                if (isolation == FetchIsolation.Committed)
                {
                    partition.Log.FindAborted(item.FetchOffset, read.Limit, out _);
                }
            }
        }
    }
}
