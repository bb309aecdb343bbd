using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Storage;

namespace Barnabas.Tiering;

/// <summary>Fills an empty log. All replicas get the same bytes. Blocks.</summary>
internal sealed class LogRestore(RestorePlan plan, RestoredLog restored, PartitionLog log, CompressionCodecs codecs)
{
    private readonly RecordBatchBuilder _builder = new(codecs, Array.MaxLength);
    private readonly RecordScratch _scratch = new();
    private readonly SavedLog _saved = restored.Saved;
    private readonly long _timeMs = plan.Source.TimeMs;

    public void Run(OffsetClamp clamp)
    {
        MoveToStart();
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

        foreach (ActiveProducer open in
            log.ListProducers().Where(static producer => producer.TransactionStart is not null))
        {
            AppendNew(EndTransactionBatch.Write(
                _builder, open.Producer, ControlRecordType.Abort, Math.Max(0, open.CoordinatorEpoch), _timeMs));
        }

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
                ?? throw Failure($"the epochs or the producer snapshot of remote segment {last.Id} are damaged");
            Require(log.Local.RestartAfter(prefix, _timeMs, static () => true), log.OfflineReason);
        }
        else if (_saved.Start > Offset.Zero)
        {
            Require(log.TruncateFullyAndStartAt(_saved.Start, _timeMs), log.OfflineReason);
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
                AppendNew(_builder.Build());
            }
        }
    }

    private void AddEvent(RestoredLog tiered, RemoteSegment segment)
    {
        RemoteLogEvent change = new(tiered.Topic, tiered.Id, segment with { EventTimestamp = _timeMs });
        _builder.TryAppend(_timeMs, OptionalBytes.Null, RemoteLogRecords.Encode(change, new(plan.Source.Id)), []);
    }

    private void AppendNew(Memory<byte> bytes)
    {
        MutableRecordBatch batch = new(bytes.Span);
        batch.SetBaseOffset(log.LogEndOffset);
        batch.SetPartitionLeaderEpoch(restored.Epoch);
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
