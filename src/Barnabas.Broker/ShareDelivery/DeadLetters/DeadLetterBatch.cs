using System.Globalization;
using System.Text;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Builds one batch for a dead-letter topic, of as many dead letters as fit: a record for each offset, with the headers
/// of KIP-1191 and, if the group wants it, the key and value of the original. Waits for the device.
/// </summary>
/// <param name="bytesMax"><c>max.message.bytes</c> of the dead-letter topic.</param>
internal sealed class DeadLetterBatch(DeadLetters letters, CompressionCodecs codecs, int bytesMax, long nowMs)
{
    /// <summary>A batch is only larger than this, or than the topic allows, if its first record is.</summary>
    private const int PreferredBytes = 1024 * 1024;

    /// <summary>More than the headers of a batch and of a record take, without the names of group and topic.</summary>
    private const int OverheadBytes = RecordBatch.HeaderSize + 320;

    private readonly RecordBatchBuilder _builder = new(codecs, Array.MaxLength);
    private readonly byte[] _group = Encoding.UTF8.GetBytes(letters.GroupId);
    private readonly byte[] _topic = Encoding.UTF8.GetBytes(letters.Source.Id.Topic);

    // The due records of the batch of the log that was read last; nothing else is to be found below _readTo.
    private readonly Dictionary<long, (byte[]? Key, byte[]? Value)> _originals = [];
    private long _readTo;

    /// <summary>The offsets that the batch covers.</summary>
    public List<DeadLetterRange> Included { get; } = [];

    public int RecordCount => _builder.RecordCount;

    /// <summary>The dead letters that should have a copy of their record, which is deleted or damaged.</summary>
    public int MissingOriginals { get; private set; }

    /// <summary>True if a read from remote storage has not ended yet.</summary>
    public bool AwaitsRemoteRead { get; private set; }

    /// <summary>Null if the log cannot be read at the moment.</summary>
    public ReadOnlyMemory<byte>? Build()
    {
        _builder.Reset(new RecordBatchTemplate());
        foreach (DeadLetterRange range in letters.Selected)
        {
            long offset = range.First;
            for (; offset <= range.Last; offset++)
            {
                if (letters.Config.CopiesDeadLetters && offset >= _readTo && !TryReadOriginals(offset))
                {
                    // Remote records are loaded piece by piece, so what is there must be written.
                    if (RecordCount > 0 && letters.Source.Log.Local.HasRemotePrefix)
                    {
                        break;
                    }

                    return null;
                }

                if (!TryAppend(offset, range))
                {
                    break;
                }

                _builder.MaxSize = Math.Min(bytesMax, PreferredBytes);
            }

            if (offset > range.First)
            {
                Included.Add(range with { Last = offset - 1 });
            }

            if (offset <= range.Last)
            {
                break;
            }
        }

        return _builder.Build();
    }

    private static byte[] Text(long number) => Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    private bool TryAppend(long offset, DeadLetterRange range)
    {
        bool hasOriginal = _originals.TryGetValue(offset, out (byte[]? Key, byte[]? Value) original);
        (byte[]? key, byte[]? value) = original;
        long size = (long)OverheadBytes + _group.Length + _topic.Length + (key?.Length ?? 0) + (value?.Length ?? 0);
        if (RecordCount == 0 && size > bytesMax)
        {
            // The original may have been compressed too. If this does not suffice, the topic refuses the batch.
            _builder.Reset(new RecordBatchTemplate { Compression = CompressionType.Gzip });
        }

        string reason = range.IsRejected
            ? "Offset rejected by client."
            : "Offset delivery count exceeded the threshold.";
        bool isAppended = _builder.TryAppend(
            nowMs,
            key,
            value,
            [
                new("__dlq.errors.topic", _topic),
                new("__dlq.errors.partition", Text(letters.Source.Id.Partition)),
                new("__dlq.errors.offset", Text(offset)),
                new("__dlq.errors.group", _group),
                new("__dlq.errors.delivery.count", Text(range.DeliveryCount)),
                new("__dlq.errors.message", Encoding.UTF8.GetBytes(reason)),
            ]);
        if (isAppended && letters.Config.CopiesDeadLetters && !hasOriginal)
        {
            MissingOriginals++;
        }

        return isAppended;
    }

    /// <summary>The dead letters of records that are deleted or damaged have only headers.</summary>
    private bool TryReadOriginals(long from)
    {
        PartitionLog log = letters.Source.Log;
        LogRead read = log.Read(new Offset(from), maxBytes: 1, log.LogEndOffset, atLeastOneBatch: true);
        if (read.Error == ErrorCode.OffsetMovedToTieredStorage)
        {
            (RemoteFetchState state, read, _) = letters.Source.Remote.Read(
                letters.Source, new Offset(from), PreferredBytes, letters.Config.Isolation, atLeastOneBatch: true);
            if (state != RemoteFetchState.Complete)
            {
                AwaitsRemoteRead = true;
                return false;
            }
        }

        _originals.Clear();
        _readTo = from + 1;
        if (!read.HasRegion)
        {
            return read.Error != ErrorCode.KafkaStorageError;
        }

        byte[] bytes = new byte[read.FirstBatchSize];
        try
        {
            if (read.Region.File.File.Read(bytes, read.Region.Position) < bytes.Length)
            {
                return false;
            }
        }
        catch (DiskException)
        {
            return false;
        }
        finally
        {
            read.Region.File.Release();
        }

        RecordBatch batch = new(bytes);
        _readTo = Math.Max(_readTo, batch.NextOffset.Value);
        if (!batch.IsControl && batch.IsCrcValid())
        {
            KeepDue(new RecordScratch().Read(batch, codecs, DecompressionLimit.Off), from);
        }

        return true;
    }

    private void KeepDue(RecordReader records, long from)
    {
        IReadOnlyList<DeadLetterRange> due = letters.Selected;
        int index = 0;
        while (records.MoveNext())
        {
            Record record = records.Current;
            long offset = record.Offset.Value;
            while (index < due.Count && due[index].Last < offset)
            {
                index++;
            }

            if (index < due.Count && offset >= Math.Max(from, due[index].First))
            {
                _originals[offset] = (record.Key.ToArray(), record.Value.ToArray());
            }
        }
    }
}
