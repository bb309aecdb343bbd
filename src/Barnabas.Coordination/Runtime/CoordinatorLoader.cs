using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Coordination;

/// <summary>
/// Reads the log of one partition at a time and replays it into its shard, on the loading mailbox. Others load other
/// partitions meanwhile.
/// </summary>
/// <param name="bufferBytesMax">
/// The maximum size of its buffer (<c>offsets.load.buffer.size</c>), unless a single batch is larger.
/// </param>
internal sealed class CoordinatorLoader<TShard>(CoordinatorSettings<TShard> settings, int bufferBytesMax)
    where TShard : class, ICoordinatorShard
{
    // The initial size, which is doubled up to the limit if the log is long.
    private const int FirstBufferBytes = 64 * 1024;

    private CoordinatorReplay _replay = new(settings.Codecs, settings.Counters);
    private byte[] _buffer = [];

    /// <summary>Reads and replays a part of the log. True if there is more to load.</summary>
    public bool Step(CoordinatorLoad<TShard> load)
    {
        if (load.IsAbandoned)
        {
            return false;
        }

        if (_buffer.Length == 0)
        {
            _buffer = new byte[Math.Min(FirstBufferBytes, bufferBytesMax)];
        }

        CoordinatorRead read = settings.Log.Read(load.Partition, load.Epoch, load.Position, _buffer);
        load.Read = read;
        if (read.Error != ErrorCode.None)
        {
            load.Failure = $"the log cannot be read: {read.Error}";
            if (read.Error == ErrorCode.CorruptMessage)
            {
                settings.Log.OnDamaged(load.Partition, load.Epoch);
            }

            return false;
        }

        if (read.Count == 0 && read.FirstBatchSize > _buffer.Length)
        {
            // The batch is larger than the configured buffer. Its size comes from the log and is limited by that.
            _buffer = new byte[read.FirstBatchSize];
            return true;
        }

        Replay(load, read);
        bool hasMore = load.Failure is null && load.Position < read.LogEndOffset && read.Count > 0;
        if (!hasMore)
        {
            load.Shard.OnReplayed();
        }
        else if (read.Count > _buffer.Length / 2 && _buffer.Length < bufferBytesMax)
        {
            _buffer = new byte[Math.Min(_buffer.Length * 2, bufferBytesMax)];
        }

        return hasMore;
    }

    /// <summary>Releases its memory, because there is nothing more to load.</summary>
    public void Rest()
    {
        _buffer = [];
        _replay = new CoordinatorReplay(settings.Codecs, settings.Counters);
    }

    private void Replay(CoordinatorLoad<TShard> load, CoordinatorRead read)
    {
        int left = read.Count;
        foreach (RecordBatch batch in new RecordBatchIterator(_buffer.AsSpan(0, read.Count)))
        {
            if (FindDamage(batch, load.Position, read.LogEndOffset) is { } damage)
            {
                load.Failure = damage;
                settings.Log.OnDamaged(load.Partition, load.Epoch);
                return;
            }

            left -= batch.Size;
            if (settings.Log.ChecksCrcs && left == 0 && batch.Size < read.Count && batch.BaseOffset > load.Position)
            {
                // Only the next batch distinguishes a gap from a raised base offset, so this one is read again with it.
                return;
            }

            // The committed state ends at the high watermark: readers see the last snapshot before it.
            if (batch.BaseOffset >= read.HighWatermark && load.Registry.Count == 0)
            {
                load.Registry.Take(Math.Max(0, read.HighWatermark.Value));
            }

            load.Failure = _replay.Replay(load.Shard, batch);
            if (load.Failure is not null)
            {
                return;
            }

            load.Position = batch.NextOffset;
        }
    }

    /// <summary>The checksum does not cover the base offset, which decides where the next read begins.</summary>
    private string? FindDamage(RecordBatch batch, Offset expected, Offset logEnd)
    {
        const string Override = "(see barnabas.coordinator.check.crcs)";
        return batch.LastOffset >= logEnd ? $"the batch near offset {expected} has offsets beyond the end of the log"
            : !settings.Log.ChecksCrcs ? null
            : !batch.IsCrcValid() ? $"the batch at offset {batch.BaseOffset} has a wrong checksum {Override}"
            : !batch.MayFollow(expected) ? $"the batch at offset {batch.BaseOffset} is out of order {Override}"
            : null;
    }
}
