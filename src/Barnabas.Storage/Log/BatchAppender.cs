using System.Runtime.InteropServices;

using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Storage;

/// <summary>Checks batches, rolls the segment when that is due, and publishes the new end. Under the gate.</summary>
/// <remarks>A struct, so that a log needs no further object.</remarks>
internal readonly struct BatchAppender(LogState log, LogFlusher flusher, LogServices services)
{
    /// <summary>See <see cref="PartitionLog.PrepareAppend"/>. Not under the gate.</summary>
    public void Prepare(ReadOnlySpan<byte> records)
    {
        try
        {
            flusher.SyncTopicId();
            _ = log.Contents.Segments.Active.Indexes;
            if (log.Contents.Producers.MayLackBatches
                && RecordBatch.Probe(records, out int size) == BatchFrame.Whole
                && new RecordBatch(records[..size]) is { Magic: RecordBatch.CurrentMagic, HasProducerId: true } batch)
            {
                EarlierBatches.TryRecall(log.Contents, log.Gate, batch);
            }
        }
        catch (DiskException failure) when (failure.Error == DiskError.NotFound || failure.IsTransient)
        {
            // A segment was deleted meanwhile, or the append fails in the same way and reports it.
        }
        catch (DiskException failure)
        {
            log.OnFailure(failure);
        }
    }

    /// <summary>See <see cref="PartitionLog.AppendAsLeader"/>.</summary>
    public AppendResult AppendAsLeader(
        Span<byte> records,
        LeaderEpoch epoch,
        AppendOrigin origin,
        long nowMs,
        in TransactionClaim claim,
        ExpansionBudget? budget,
        in ValidationResult? validated)
    {
        if (log.Health.OfflineReason is { } reason)
        {
            return AppendResult.Refused(ErrorCode.KafkaStorageError, reason);
        }

        LogConfig config = log.Config;
        var context = new AppendContext(origin, log.Marks.LogEnd, epoch, nowMs) { Budget = budget };
        ValidationResult valid = validated is { } earlier
            ? RecordBatchValidator.Place(records, WithAppendTime(records, earlier, nowMs), context.NextOffset, epoch)
            : services.Validator.Validate(records, config.Append, context);
        if (valid.Error != ErrorCode.None)
        {
            return Refused(valid.Error, valid.Message, valid.RecordErrors);
        }

        ReadOnlySpan<byte> bytes = valid.Replacement is { } replacement
            ? replacement.Span
            : records[..valid.ValidBytes];
        if (bytes.Length > config.SegmentBytes)
        {
            return AppendResult.Refused(
                ErrorCode.RecordListTooLarge, $"{bytes.Length} bytes exceed the segment size of {config.SegmentBytes}");
        }

        try
        {
            LogTruncation.Complete(log);
            ProducerCheck check = CheckProducer(new RecordBatch(bytes), origin, claim);
            if (check.Error != ErrorCode.None)
            {
                return Refused(check.Error, check.Message);
            }

            if (check.IsDuplicate)
            {
                return Duplicate(check.Original);
            }

            Store(bytes, valid.BaseOffset, valid.LastOffset, valid.MaxTimestamp, config, nowMs);
        }
        catch (DiskException failure)
        {
            log.Contents.Producers.OnRefused(new RecordBatch(bytes));
            return AppendResult.Refused(ErrorCode.KafkaStorageError, log.OnFailure(failure));
        }

        return new AppendResult
        {
            BaseOffset = valid.BaseOffset,
            LastOffset = valid.LastOffset,
            LogAppendTime = valid.LogAppendTime,
            LogStartOffset = log.Marks.LogStart,
            LeaderEpoch = epoch,
        };
    }

    /// <summary>See <see cref="PartitionLog.AppendWithOffsets"/>.</summary>
    public AppendResult AppendWithOffsets(ReadOnlySpan<byte> records, LeaderEpoch currentEpoch, long nowMs)
    {
        if (log.Health.OfflineReason is { } reason)
        {
            return AppendResult.Refused(ErrorCode.KafkaStorageError, reason);
        }

        ReplicatedRecords found = ReplicatedRecords.Inspect(records, currentEpoch);
        if (found.Error != ErrorCode.None)
        {
            return AppendResult.Refused(found.Error, found.Message);
        }

        Offset next = log.Marks.LogEnd;
        // The leader's log starts within this batch, after DeleteRecords, and this log must start at the same offset.
        bool startsWithin =
            log.Marks.LogStart == next && found.LastOffset >= next && log.Contents.Segments.SizeInBytes == 0;
        if (found.BatchCount > 0 && found.FirstOffset < next && !startsWithin)
        {
            return AppendResult.Refused(
                ErrorCode.OffsetOutOfRange, $"The leader sent offset {found.FirstOffset}; the log ends at {next}");
        }

        if (found.LastOffset - found.FirstOffset > int.MaxValue)
        {
            // No leader can have read this from one segment.
            return AppendResult.Refused(
                ErrorCode.CorruptMessage, $"Offsets {found.FirstOffset} to {found.LastOffset} exceed a segment");
        }

        try
        {
            LogTruncation.Complete(log);
            if (found.BatchCount > 0)
            {
                if (found.FirstOffset < next)
                {
                    LogTruncation.BeginWithin(log, flusher, found.FirstOffset, nowMs);
                }

                ReadOnlySpan<byte> bytes = records[..found.ValidBytes];
                Store(bytes, found.FirstOffset, found.LastOffset, found.MaxTimestamp, log.Config, nowMs);
                if (found.FirstOffset < next)
                {
                    log.Contents.Epochs.TruncateFromStart(next);
                }
            }
        }
        catch (DiskException failure)
        {
            return AppendResult.Refused(ErrorCode.KafkaStorageError, log.OnFailure(failure));
        }

        return new AppendResult
        {
            BaseOffset = found.FirstOffset,
            LastOffset = found.LastOffset,
            LogAppendTime = RecordBatch.NoTimestamp,
            LogStartOffset = log.Marks.LogStart,
            LeaderEpoch = found.LastLeaderEpoch,
        };
    }

    /// <summary>Rolls the active segment unless it is empty.</summary>
    public void Roll(long nowMs)
    {
        LogTruncation.Complete(log);
        if (log.Contents.Segments.Active.Size > 0)
        {
            RollAt(log.Marks.LogEnd, nowMs);
        }
    }

    /// <summary>See <see cref="PartitionLog.Validate"/>. Without the gate.</summary>
    public ValidationResult Validate(
        Span<byte> records, long nowMs, ExpansionBudget? budget, RecordInspector? inspector)
    {
        AppendRules rules = log.Config.Append;
        AppendContext anywhere = new(AppendOrigin.Client, Offset.Zero, new LeaderEpoch(0), nowMs)
        {
            Budget = budget,
            Inspector = RecordBatchValidator.NeedsCodec(records, rules) ? inspector : null,
        };
        return services.Validator.Validate(records, rules, anywhere);
    }

    /// <summary>The batch may have waited for the gate since its validation gave it a time.</summary>
    private static ValidationResult WithAppendTime(Span<byte> records, in ValidationResult valid, long nowMs)
    {
        if (valid.Error != ErrorCode.None || valid.LogAppendTime == RecordBatch.NoTimestamp)
        {
            return valid;
        }

        MutableRecordBatch batch = new(
            valid.Replacement is { } built ? MemoryMarshal.AsMemory(built).Span : records[..valid.ValidBytes]);
        batch.SetMaxTimestamp(TimestampType.LogAppendTime, nowMs);
        return valid with { MaxTimestamp = nowMs, LogAppendTime = nowMs };
    }

    private ProducerCheck CheckProducer(RecordBatch batch, AppendOrigin origin, in TransactionClaim claim)
    {
        if (!batch.HasProducerId)
        {
            return ProducerCheck.Accepted;
        }

        ProducerState producers = log.Contents.Producers;
        if (origin != AppendOrigin.Client)
        {
            return producers.CheckCoordinatorBatch(batch, claim);
        }

        ProducerCheck check = producers.CheckClientBatch(batch, claim);
        // Usually PrepareAppend has searched already.
        return check.Error == ErrorCode.OutOfOrderSequenceNumber
            && EarlierBatches.TryRecall(log.Contents, log.Gate, batch)
                ? producers.CheckClientBatch(batch, claim)
                : check;
    }

    private void RollAt(Offset baseOffset, long nowMs) =>
        LogWriter.RollAt(log, flusher, services.Entropy, baseOffset, nowMs);

    private void Store(
        ReadOnlySpan<byte> bytes, Offset first, Offset last, long maxTimestamp, LogConfig config, long nowMs)
    {
        flusher.SyncTopicId();
        SegmentStore segments = log.Contents.Segments;
        if (LogWriter.IsRollDue(segments.Active, bytes.Length, last, maxTimestamp, config, nowMs))
        {
            // Batches from a leader may have gaps. A gap between two segments would look like lost records to recovery.
            RollAt(last - log.Marks.LogEnd <= int.MaxValue ? log.Marks.LogEnd : first, nowMs);
        }

        log.OnChange();
        Segment segment = segments.Active;
        int size = LogWriter.Write(segment, bytes, log.Contents, config);
        // The offset before the size: see <see cref="LogEnd"/>.
        log.Marks.Append(last + 1, bytes.Length);
        segment.Publish(size);
        log.PublishFirstUnstable();
    }

    /// <summary>
    /// The log start offset tells a producer whether its earlier records were deleted. Like Apache Kafka, omits it for
    /// a batch that is too large or corrupt.
    /// </summary>
    private AppendResult Refused(ErrorCode error, string? message, IReadOnlyList<RecordError>? recordErrors = null) =>
        AppendResult.Refused(error, message, recordErrors) with
        {
            LogStartOffset =
                error is ErrorCode.MessageTooLarge or ErrorCode.CorruptMessage ? Offset.None : log.Marks.LogStart,
        };

    private AppendResult Duplicate(BatchMetadata original) => new()
    {
        BaseOffset = new Offset(original.FirstOffset),
        LastOffset = new Offset(original.LastOffset),
        // Like Apache Kafka, regardless of the timestamp type.
        LogAppendTime = original.Timestamp,
        LogStartOffset = log.Marks.LogStart,
        LeaderEpoch = log.Contents.Epochs.EpochAt(new Offset(original.LastOffset)),
        IsDuplicate = true,
    };
}
