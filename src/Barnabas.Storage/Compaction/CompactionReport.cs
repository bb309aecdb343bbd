using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>The result of a compaction, for logs and metrics.</summary>
public sealed record CompactionReport
{
    public required TopicPartition Partition { get; init; }

    /// <summary>The first dirty offset before the compaction.</summary>
    public required Offset From { get; init; }

    /// <summary>The first dirty offset after the compaction.</summary>
    public required Offset To { get; init; }

    public required TimeSpan Duration { get; init; }

    /// <summary>The size of the segments that were rewritten.</summary>
    public required long BytesRead { get; init; }

    public required long BytesWritten { get; init; }

    public required long RecordsRead { get; init; }

    public required long RecordsKept { get; init; }

    /// <summary>Records without a key, which were removed.</summary>
    public required long RecordsWithoutKey { get; init; }

    /// <summary>Expired tombstones and markers that were kept, because a replica may not have them yet.</summary>
    public long RecordsHeld { get; init; }

    /// <summary>How much of the memory for keys was used, from 0 to 1.</summary>
    public required double MapUtilization { get; init; }
}
