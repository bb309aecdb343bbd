using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Storage;

namespace Barnabas.Tiering;

/// <summary>Fills an empty log. All replicas get the same bytes. Blocks.</summary>
internal sealed class LogRestore(RestorePlan plan, RestoredLog restored, PartitionLog log, CompressionCodecs codecs)
{
    private const int ReadBytes = 8 << 20;
    private const int EmptyOffsetsMax = 1 << 30;

    private readonly RecordBatchBuilder _builder = new(codecs, Array.MaxLength);
    private readonly RecordScratch _scratch = new();
    private readonly SavedLog _saved = restored.Saved;
    private readonly long _timeMs = plan.Source.TimeMs;

    public void Run(OffsetClamp clamp)
    {
        MoveToStart();
        foreach (RemoteSegment segment in restored.Downloads)
        {
            SkipTo(segment.Start);
            Download(restored.Locate(segment));
        }

        SkipTo(_saved.ChunksFrom);
        CoordinatorRecordCodec? codec = OffsetClamp.CodecOf(restored.Topic);
        foreach (SavedChunk chunk in _saved.Chunks)
        {
            foreach (RecordBatch batch in new RecordBatchIterator(plan.Folder.Of(restored.Id).Read(chunk)))
            {
                if (batch.NextOffset > _saved.ChunksFrom)
                {
                    Append(codec is null || batch.IsControl ? batch.Bytes : Clamped(batch, codec, clamp));
                }
            }
        }

        if (log.LogEndOffset != _saved.End)
        {
            throw Failure($"it ends at offset {log.LogEndOffset} instead of {_saved.End}");
        }

        AbortOpenTransactions(restored.Epoch);
        if (restored.Topic == RemoteLogRecords.Topic)
        {
            RecordRemoteSegments();
        }

        log.OnLeaderCompacted(_saved.CompactedTo);
    }

    private void MoveToStart()
    {
        if (_saved.Remote is [.., var last])
        {
            RemotePrefix prefix = RemotePrefix.TryParse(
                _saved.Start,
                last.End,
                plan.Store.ReadIndex(restored.Locate(last), SegmentIndexKind.LeaderEpoch).Span,
                plan.Store.ReadIndex(restored.Locate(last), SegmentIndexKind.ProducerSnapshot).Span)
                ?? throw Failure(ExplainDamagedState(last));
            Require(log.Local.RestartAfter(prefix, _timeMs, static () => true), log.OfflineReason);
        }
        else if (_saved.Start > Offset.Zero)
        {
            Require(log.TruncateFullyAndStartAt(_saved.Start, _timeMs), log.OfflineReason);
        }
    }

    /// <summary>Without its producer snapshot, a segment is downloaded, and its epochs are not needed.</summary>
    private string ExplainDamagedState(RemoteSegment segment)
    {
        string key = plan.Store.KeysOf(restored.Locate(segment))
            .First(static name => Path.GetExtension(name) is ".snapshot" or ".indexes");
        return $"the epochs or the producer snapshot of remote segment {segment.Id} are damaged. To restore the rest, "
            + $"move {plan.Store.Objects.Location}/{key} away, and begin again on all nodes with "
            + "--allow-missing-records.";
    }

    private void Download(StoredSegment segment)
    {
        byte[] buffer = new byte[Math.Min(segment.Size, ReadBytes)];
        for (int position = 0; position < segment.Size;)
        {
            ReadOnlySpan<byte> bytes = buffer.AsSpan(0, plan.Store.Read(segment, position, buffer));
            ReplicatedRecords found = ReplicatedRecords.Inspect(bytes, restored.Epoch);
            if (found.BatchCount == 0)
            {
                buffer = found.Error == ErrorCode.None && buffer.Length < segment.Size - position
                    ? new byte[Math.Min(2L * buffer.Length, segment.Size - position)]
                    : throw new StoreException(StoreError.Damaged, $"remote segment {segment.Id} is damaged");
            }

            foreach (RecordBatch batch in new RecordBatchIterator(bytes[..found.ValidBytes]))
            {
                if (batch.NextOffset > log.LogEndOffset)
                {
                    Append(batch.Bytes);
                }
            }

            position += found.ValidBytes;
        }
    }

    /// <summary>
    /// Fills the offsets of lost records. They may have included abort markers, so no later marker may commit a
    /// transaction that is open here.
    /// </summary>
    private void SkipTo(Offset end)
    {
        if (log.LogEndOffset >= end)
        {
            return;
        }

        LeaderEpoch epoch = new(Math.Max(0, log.LeaderEpochs.Latest.Value));
        AbortOpenTransactions(epoch);
        if (log.LogEndOffset > end)
        {
            throw new StoreException(
                StoreError.NotFound, $"the lost offsets below {end} are too few to abort its open transactions");
        }

        while (log.LogEndOffset < end)
        {
            _builder.Reset(new RecordBatchTemplate());
            AppendNew(_builder.Build((int)Math.Min(end - log.LogEndOffset, EmptyOffsetsMax) - 1), epoch);
        }
    }

    private void AbortOpenTransactions(LeaderEpoch epoch)
    {
        foreach (ActiveProducer open in
            log.ListProducers().Where(static producer => producer.TransactionStart is not null))
        {
            Memory<byte> marker = EndTransactionBatch.Write(
                _builder, open.Producer, ControlRecordType.Abort, Math.Max(0, open.CoordinatorEpoch), _timeMs);
            AppendNew(marker, epoch);
        }
    }

    /// <summary>In its place in the log, so that a commit still shares the outcome of its transaction.</summary>
    private ReadOnlySpan<byte> Clamped(RecordBatch batch, CoordinatorRecordCodec codec, OffsetClamp clamp)
    {
        _builder.Reset(new RecordBatchTemplate
        {
            BaseOffset = batch.BaseOffset,
            PartitionLeaderEpoch = batch.PartitionLeaderEpoch,
            Producer = batch.Producer,
            BaseSequence = batch.BaseSequence,
            IsTransactional = batch.IsTransactional,
        });
        bool hasChanged = false;
        RecordReader records = _scratch.Read(batch, codecs, DecompressionLimit.Default);
        while (records.MoveNext())
        {
            Record record = records.Current;
            byte[]? lowered = clamp.Apply(codec, record.Key.Span, record.Value.Span);
            hasChanged |= lowered is not null;
            _builder.TryAppend(record.Timestamp, record.Key, lowered is null ? record.Value : lowered, []);
        }

        return records.Fault != RecordFault.None ? throw Failure($"the batch at {batch.BaseOffset} is unreadable")
            : hasChanged ? _builder.Build(batch.LastOffsetDelta).Span
            : batch.Bytes;
    }

    private void RecordRemoteSegments()
    {
        int count = plan.Logs.Count(static restoredLog => restoredLog.Topic == RemoteLogRecords.Topic);
        foreach (RestoredLog tiered in plan.Logs
            .Where(restoredLog => RemoteLogRecords.PartitionOf(restoredLog.Id, count) == restored.Id.Partition))
        {
            foreach (RemoteSegment segment in tiered.Saved.Remote)
            {
                _builder.Reset(new RecordBatchTemplate());
                AddEvent(tiered, segment with { State = RemoteSegmentState.CopyStarted });
                AddEvent(tiered, segment with
                {
                    State = RemoteSegmentState.CopyFinished,
                    CustomMetadata = InheritedSegments.Mark(segment.CustomMetadata),
                });
                AppendNew(_builder.Build(), restored.Epoch);
            }
        }
    }

    private void AddEvent(RestoredLog tiered, RemoteSegment segment)
    {
        RemoteLogEvent change = new(tiered.Topic, tiered.Id, segment with { EventTimestamp = _timeMs });
        _builder.TryAppend(_timeMs, OptionalBytes.Null, RemoteLogRecords.Encode(change, new(plan.Source.Id)), []);
    }

    private void AppendNew(Memory<byte> bytes, LeaderEpoch epoch)
    {
        MutableRecordBatch batch = new(bytes.Span);
        batch.SetBaseOffset(log.LogEndOffset);
        batch.SetPartitionLeaderEpoch(epoch);
        Append(bytes.Span);
    }

    private void Append(ReadOnlySpan<byte> batch)
    {
        AppendResult result = log.AppendWithOffsets(batch, restored.Epoch, _timeMs);
        Require(result.Error, result.Message);
        log.UpdateHighWatermark(log.LogEndOffset);
    }

    private void Require(ErrorCode error, string? message)
    {
        if (error != ErrorCode.None)
        {
            throw Failure(message ?? $"{error}");
        }
    }

    private LogDirectoryException Failure(string problem) => new($"{log.Partition} cannot be restored: {problem}");
}
