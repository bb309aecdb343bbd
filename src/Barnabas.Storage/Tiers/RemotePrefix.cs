using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>All that a log must know of the records that precede its first local segment.</summary>
public sealed class RemotePrefix
{
    internal RemotePrefix(Offset logStart, Offset end, IEnumerable<EpochEntry> epochs, byte[] producers)
    {
        LeaderEpochCache cache = new();
        cache.Load(epochs);
        cache.TruncateFromEnd(end);
        cache.TruncateFromStart(logStart);
        (LogStart, End, Epochs, Producers) = (logStart, end, cache.Published, producers);
    }

    public Offset LogStart { get; }

    /// <summary>The first local offset.</summary>
    public Offset End { get; }

    public ReadOnlyMemory<EpochEntry> Epochs { get; }

    internal byte[] Producers { get; }

    /// <summary>From the files of the remote segment that ends there; null if they are damaged.</summary>
    public static RemotePrefix? TryParse(
        Offset logStart, Offset end, ReadOnlySpan<byte> epochFile, ReadOnlySpan<byte> snapshotFile)
    {
        Invariant.That(logStart < end);
        try
        {
            List<EpochEntry> epochs = LeaderEpochCheckpoint.Parse(epochFile, LeaderEpochCheckpoint.Name);
            return epochs.TrueForAll(static entry => entry is { Epoch.Value: >= 0, StartOffset.Value: >= 0 })
                && ProducerSnapshotFile.TryParse(snapshotFile, end, new ProducerState())
                    ? new RemotePrefix(logStart, end, epochs, snapshotFile.ToArray())
                    : null;
        }
        catch (CheckpointFormatException)
        {
            return null;
        }
    }
}
