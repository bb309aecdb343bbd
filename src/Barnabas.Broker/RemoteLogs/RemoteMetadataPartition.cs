using System.Collections.Concurrent;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>What was read of one partition of <c>__remote_log_metadata</c>. Changed on the tiering mailbox.</summary>
internal sealed class RemoteMetadataPartition(int number)
{
    private readonly List<(long End, MonotonicTime Deadline, Action<string?> Done)> _waiting = [];
    private volatile bool _isLoaded;

    public int Number => number;

    public ConcurrentDictionary<TopicIdPartition, RemoteSegments> Logs { get; } = new();

    /// <summary>The next offset to read; null until the start of the partition is known.</summary>
    public long? Position { get; set; }

    public LeaderEpoch LastEpoch { get; private set; } = LeaderEpoch.None;

    /// <summary>It was read to its end once. Since then it may have fallen behind.</summary>
    public bool IsLoaded => _isLoaded;

    /// <summary>Never while a request is in flight.</summary>
    public MonotonicTime NextRequest { get; set; }

    /// <summary>Why the last request has failed.</summary>
    public string? Problem { get; set; }

    /// <summary>Stops at a record that it does not understand, which could be about any segment.</summary>
    /// <returns>Null if all were applied.</returns>
    public string? Apply(FetchResponse.PartitionData data, RecordScratch scratch, CompressionCodecs codecs)
    {
        foreach (RecordBatch batch in new RecordBatchIterator((data.Records ?? default).Span))
        {
            if (!batch.IsCrcValid() || !(batch.IsControl || TryApply(batch, scratch, codecs)))
            {
                return $"the record at offset {Position} is damaged or of an unknown format";
            }

            (Position, LastEpoch) = (batch.NextOffset.Value, batch.PartitionLeaderEpoch);
        }

        _isLoaded |= Position >= data.HighWatermark;
        return null;
    }

    /// <summary>Calls back when all records before an offset are applied, or with a problem at the deadline.</summary>
    public void Await(long end, MonotonicTime deadline, Action<string?> done) => _waiting.Add((end, deadline, done));

    public void EndWaits(MonotonicTime now)
    {
        var ended = _waiting.FindAll(wait => wait.End <= Position || wait.Deadline <= now);
        _waiting.RemoveAll(wait => wait.End <= Position || wait.Deadline <= now);
        ended.ForEach(wait => wait.Done(wait.End <= Position ? null : $"{this} is not read up to its end"));
    }

    public override string ToString() => $"{RemoteLogRecords.Topic}-{number}";

    private bool TryApply(RecordBatch batch, RecordScratch scratch, CompressionCodecs codecs)
    {
        RecordReader records = scratch.Read(batch, codecs, DecompressionLimit.Default);
        while (records.MoveNext())
        {
            if (records.Offset.Value < Position)
            {
                continue;
            }

            if (!RemoteLogRecords.TryDecode(records.Current.Value.Span, out RemoteLogEvent? change))
            {
                return false;
            }

            if (change is var (topic, partition, segment))
            {
                RemoteSegments log = Logs.GetOrAdd(partition, static (id, name) => new(name, id), topic);
                log.Apply(segment);
                if (log.Count == 0)
                {
                    Logs.TryRemove(partition, out _);
                }
            }

            Position = records.Offset.Value + 1;
        }

        return records.Fault == RecordFault.None;
    }
}
