using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Replication;

/// <summary>Reads records that are only in remote storage. From any thread; nothing blocks.</summary>
public interface IRemoteReads
{
    /// <summary><c>remote.fetch.max.wait.ms</c></summary>
    TimeSpan FetchWaitMax { get; }

    /// <summary>
    /// Like <see cref="PartitionLog.Read"/>. Unless the result is complete, the partition's waiters are notified when
    /// the call should be repeated.
    /// </summary>
    RemoteFetch Read(Partition partition, Offset from, int maxBytes, FetchIsolation isolation, bool atLeastOneBatch);

    /// <summary>Like <see cref="PartitionLog.FindOffsetByTimestamp"/>, in both tiers.</summary>
    /// <param name="timeoutMs">Zero for that of the broker.</param>
    /// <param name="done">Called once, on any thread.</param>
    void FindOffset(Partition partition, long timestamp, int timeoutMs, Action<TimestampOffset> done);
}
