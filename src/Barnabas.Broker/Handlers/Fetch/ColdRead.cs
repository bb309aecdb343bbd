using Barnabas.Kernel;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Loads into the page cache what a fetch needs, before a reactor reads or sends it: otherwise the kernel could make
/// the reactor wait for the device in the middle of a call, and all its connections with it. Runs on the blocking
/// mailbox for cold reads and returns to the reactor as a work item. Embedded in its <see cref="FetchJob"/>, which is
/// not touched meanwhile.
/// </summary>
internal sealed class ColdRead(FetchJob job) : WorkItem
{
    /// <summary>Read and discarded in pieces of this size: only the page cache matters.</summary>
    private const int PieceBytes = 64 * 1024;

    /// <summary>True if a region is on the device only, as far as the kernel knows.</summary>
    /// <remarks>Small regions were checked by the search for their first batch.</remarks>
    public static bool IsNeeded(ReadOnlySpan<FetchItem> items)
    {
        foreach (ref readonly FetchItem item in items)
        {
            FileRegion region = item.Region;
            if (region.Count > OutputBuffer.CopiedBytesMax
                && !region.File.File.IsResident(region.Position, region.Count))
            {
                return true;
            }
        }

        return false;
    }

    public override void Run()
    {
        byte[] piece = System.Buffers.ArrayPool<byte>.Shared.Rent(PieceBytes);
        int left = job.MaxBytes;
        foreach (ref readonly FetchItem item in job.Items)
        {
            left -= item.IsCold ? Find(in item, left, piece) : Load(item.Region, piece);
        }

        System.Buffers.ArrayPool<byte>.Shared.Return(piece);
        job.OnWarm();
    }

    /// <summary>
    /// Reads as the reactor did, but waits for the device. The reactor then reads again, from memory.
    /// </summary>
    private int Find(ref readonly FetchItem item, int left, byte[] piece)
    {
        // The reactor gets the same error when it reads again.
        Partition partition = item.Partition!;
        LogRead read = partition.Log.Read(
            item.FetchOffset,
            Math.Clamp(left, 0, item.MaxBytes),
            partition.ReadLimit(job.Reader.Isolation),
            atLeastOneBatch: left == job.MaxBytes);
        if (!read.HasRegion)
        {
            return 0;
        }

        Load(read.Region, piece);
        read.Region.File.Release();
        if (job.Reader.Isolation == FetchIsolation.Committed)
        {
            // The reactor gets this error, too.
            partition.Log.FindAborted(item.FetchOffset, read.Limit, out _);
        }

        return read.Region.Count;
    }

    /// <summary>Reads a region into the page cache, and returns its size.</summary>
    public static int Load(FileRegion region, byte[] piece)
    {
        try
        {
            for (int at = 0; at < region.Count; at += PieceBytes)
            {
                int count = Math.Min(PieceBytes, region.Count - at);
                region.File.File.Read(piece.AsSpan(0, count), region.Position + at);
            }
        }
        catch (DiskException)
        {
            // Sending fails with the same error and closes the connection; the next read of the log takes it offline.
        }

        return region.Count;
    }
}
