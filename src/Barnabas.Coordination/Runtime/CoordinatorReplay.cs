using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Coordination;

/// <summary>Replays the batches of a log into a shard. Not thread-safe.</summary>
internal sealed class CoordinatorReplay(CompressionCodecs codecs, CoordinatorCounters counters)
{
    private readonly RecordScratch _scratch = new();

    // Of the current batch.
    private int _replayed;
    private int _unserved;
    private int _transactional;

    /// <summary>Replays one batch. Returns null, or an error in the log.</summary>
    public string? Replay(ICoordinatorShard shard, RecordBatch batch)
    {
        (_replayed, _unserved, _transactional) = (0, 0, 0);
        string? damage = ReplayRecords(shard, batch);
        counters.CountBatch(_replayed, _unserved, _transactional);
        return damage;
    }

    private string? ReplayRecords(ICoordinatorShard shard, RecordBatch batch)
    {
        RecordReader records = _scratch.Read(batch, codecs, DecompressionLimit.Off);
        while (records.MoveNext())
        {
            Record record = records.Current;
            string? damage;
            try
            {
                if (!batch.IsControl && !batch.IsTransactional && shard.TryReplayInPlace(records))
                {
                    _replayed++;
                    continue;
                }

                damage = batch.IsControl
                    ? ReplayMarker(shard, batch, record)
                    : ReplayRecord(shard, batch, record);
            }
            catch (Exception broken) when (broken is not ProcessEndException)
            {
                // Whatever is wrong with the record must affect only this partition, not the whole node.
                damage = $"the record at offset {record.Offset} is inconsistent: {broken.Message}";
            }

            if (damage is not null)
            {
                return damage;
            }
        }

        return records.Fault == RecordFault.None
            ? null
            : $"the records of the batch at offset {batch.BaseOffset} cannot be read: {records.Fault}";
    }

    private static string? ReplayMarker(ICoordinatorShard shard, RecordBatch batch, Record record)
    {
        if (ControlRecord.TryReadKey(record.Key.Span, out ControlRecordType type)
            && type is ControlRecordType.Commit or ControlRecordType.Abort)
        {
            shard.ReplayEndOfTransaction(batch.Producer.ProducerId, type == ControlRecordType.Commit);
        }

        return null;
    }

    private string? ReplayRecord(ICoordinatorShard shard, RecordBatch batch, Record record)
    {
        RecordDecoding decoding = shard.Codec.TryReadKey(record.Key.Span, out IRecordMessage? key);
        if (decoding == RecordDecoding.UnknownType || (key is not null && !shard.Serves(key.RecordType)))
        {
            // Written by a newer broker: it stays in the log for brokers that support it.
            _unserved++;
            return null;
        }

        MessageAndVersion value = default;
        if (decoding == RecordDecoding.Ok && !record.Value.IsNull)
        {
            decoding = shard.Codec.TryReadValue(key!.RecordType, record.Value.Span, out value);
        }

        if (decoding != RecordDecoding.Ok)
        {
            return $"the record at offset {record.Offset} cannot be read: {decoding}";
        }

        var read = new CoordinatorRecord(key!, record.Value.IsNull ? null : value)
        {
            TopicHint = TopicHints.Read(record),
        };
        if (batch.IsTransactional)
        {
            _transactional++;
            shard.ReplayTransactional(record.Offset, batch.Producer.ProducerId, read);
        }
        else
        {
            _replayed++;
            shard.Replay(record.Offset, read);
        }

        return null;
    }
}
