using System.ComponentModel;
using System.Runtime.InteropServices;

using Barnabas.Kernel;

namespace Barnabas.Records;

/// <summary>
/// Validates a batch before the leader appends it, and sets its offsets, epoch and timestamps in place. Does not
/// allocate unless the batch is refused or must be recompressed. Thread-safe.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RecordBatchValidator(CompressionCodecs codecs, RecordScratchPool scratchPool)
{
    /// <summary>
    /// The maximum number of records that are reported individually; a batch may contain a million invalid ones.
    /// </summary>
    public const int MaxRecordErrors = 100;

    /// <summary>
    /// Validates <paramref name="records"/>, the bytes of one partition. On success they (or their replacement) can be
    /// written to the log; after an error they must not be used. For leaders only: a follower appends batches unchanged
    /// (<see cref="ReplicatedRecords"/>).
    /// </summary>
    public ValidationResult Validate(Span<byte> records, AppendRules rules, in AppendContext context)
    {
        Invariant.That(context.Origin != AppendOrigin.Replication);
        ErrorCode error = ProduceRecords.CheckSingle(records, out int size, out string? message);
        if (error != ErrorCode.None)
        {
            return ValidationResult.Refuse(error, message!);
        }

        var batch = new MutableRecordBatch(records[..size]);
        if (BatchRules.FirstViolation(batch.View, rules, context) is { } refusal)
        {
            return refusal;
        }

        return context.Origin == AppendOrigin.RaftLeader
            ? Accept(batch.View, rules)
            : ValidateAndStamp(batch, rules, context);
    }

    /// <summary>The refusal of a client's batch for its size, checksum or header; null if there is none.</summary>
    public static ValidationResult? CheckHeader(RecordBatch batch, AppendRules rules) =>
        BatchRules.FirstViolation(batch, rules, default(AppendContext) with { Origin = AppendOrigin.Client });

    /// <summary>The refusal of a batch that could be read only up to the record with this index.</summary>
    public static ValidationResult RefusalOf(RecordFault fault, int index) => RecordRules.Refuse(fault, index);

    /// <summary>
    /// True if the validation may have to decompress or compress. That can take long, and does not depend on the log:
    /// validate with any offset and epoch, and call <see cref="Place"/> when they are known.
    /// </summary>
    public static bool NeedsCodec(ReadOnlySpan<byte> records, AppendRules rules) =>
        records.Length >= RecordBatch.HeaderSize
        && (new RecordBatch(records).Compression != CompressionType.None
            || rules.Compression is not (null or CompressionType.None));

    /// <summary>Gives a batch that was validated earlier its place in the log. An error stays as it is.</summary>
    public static ValidationResult Place(
        Span<byte> records, in ValidationResult valid, Offset nextOffset, LeaderEpoch epoch)
    {
        if (valid.Error != ErrorCode.None)
        {
            return valid;
        }

        var batch = new MutableRecordBatch(
            valid.Replacement is { } built ? MemoryMarshal.AsMemory(built).Span : records[..valid.ValidBytes]);
        batch.SetBaseOffset(nextOffset);
        batch.SetPartitionLeaderEpoch(epoch);
        return valid with { BaseOffset = nextOffset, LastOffset = batch.View.LastOffset };
    }

    private static ValidationResult Accept(RecordBatch batch, AppendRules rules) => new()
    {
        ValidBytes = batch.Size,
        BaseOffset = batch.BaseOffset,
        LastOffset = batch.LastOffset,
        MaxTimestamp = batch.MaxTimestamp,
        LogAppendTime = rules.TimestampType == TimestampType.LogAppendTime
            ? batch.MaxTimestamp
            : RecordBatch.NoTimestamp,
    };

    private ValidationResult ValidateAndStamp(MutableRecordBatch batch, AppendRules rules, in AppendContext context)
    {
        RecordBatch view = batch.View;
        CompressionType target = rules.Compression ?? view.Compression;
        bool mustRebuild = target != view.Compression && !view.IsControl;
        if (view.Compression != CompressionType.None
            && rules is { Depth: ValidationDepth.HeaderOnly, RequiresKeys: false }
            && context.Inspector is null
            && !mustRebuild)
        {
            return BatchRules.HeaderTimestampViolation(view, rules, context)
                ?? Stamp(batch, rules, context, view.MaxTimestamp);
        }

        RecordFindings findings = new(view, rules, context.NowMs);
        if (view.Compression == CompressionType.None)
        {
            RecordFault fault = new RecordReader(view).Examine(ref findings);
            return Decide(batch, fault, findings, mustRebuild, rules, context)
                ?? Rebuild(view, new RecordReader(view), target, rules, context);
        }

        RecordScratch scratch = scratchPool.Rent();
        try
        {
            DecompressionLimit limit = rules.DecompressionLimit;
            if (!TryExamine(scratch, view, limit, context.Budget, ref findings, out RecordFault fault))
            {
                return ValidationResult.Refuse(ErrorCode.MessageTooLarge, "The batch expands too far for this turn");
            }

            if (fault == RecordFault.None
                && context.Inspector?.Invoke(scratch.ReadExamined(view, codecs, limit)) == false)
            {
                context.Budget!.Refuse();
                return ValidationResult.Refuse(ErrorCode.InvalidRecord, "The batch cannot be admitted in this turn");
            }

            return Decide(batch, fault, findings, mustRebuild, rules, context)
                ?? Rebuild(
                    view, scratch.ReadExamined(view, codecs, limit), target, rules, context);
        }
        finally
        {
            scratchPool.Return(scratch);
        }
    }

    /// <summary>Examines a compressed batch; false if the budget does not suffice for it.</summary>
    private bool TryExamine(
        RecordScratch scratch,
        RecordBatch batch,
        DecompressionLimit limit,
        ExpansionBudget? budget,
        ref RecordFindings findings,
        out RecordFault fault)
    {
        if (budget is null)
        {
            fault = scratch.Examine(batch, codecs, limit, ref findings);
            return true;
        }

        fault = RecordFault.LimitExceeded;
        bool isShort = budget.BytesLeft < limit.For(batch.RecordBytes.Length);
        if (budget.BytesLeft > 0)
        {
            DecompressionLimit affordable = isShort ? new DecompressionLimit(budget.BytesLeft, 0) : limit;
            fault = scratch.Examine(batch, codecs, affordable, ref findings);

            // How far a corrupt batch was expanded is not known.
            budget.Spend(fault == RecordFault.BadCompression ? budget.BytesLeft : scratch.ExaminedBytes);
        }

        if (fault == RecordFault.LimitExceeded && isShort)
        {
            budget.Refuse();
            return false;
        }

        return true;
    }

    /// <summary>Null if the batch is valid but must be rewritten.</summary>
    private static ValidationResult? Decide(
        MutableRecordBatch batch,
        RecordFault fault,
        in RecordFindings findings,
        bool mustRebuild,
        AppendRules rules,
        in AppendContext context)
    {
        if (fault != RecordFault.None)
        {
            return RecordRules.Refuse(fault, findings.Count);
        }

        if (findings.Errors is { } errors)
        {
            return RecordRules.Refuse(errors, findings.HasTimestampError);
        }

        // A batch whose offsets have gaps or repetitions is rewritten: a leader appends contiguous offsets.
        bool isDense = findings.IsSequential && batch.View.LastOffsetDelta == findings.Count - 1;
        return (isDense && !mustRebuild) || findings.Count == 0
            ? Stamp(batch, rules, context, findings.MaxTimestamp)
            : null;
    }

    private static ValidationResult Stamp(
        MutableRecordBatch batch, AppendRules rules, in AppendContext context, long maxTimestamp)
    {
        batch.SetBaseOffset(context.NextOffset);
        batch.SetPartitionLeaderEpoch(context.LeaderEpoch);
        batch.SetMaxTimestamp(
            rules.TimestampType, rules.TimestampType == TimestampType.LogAppendTime ? context.NowMs : maxTimestamp);
        return Accept(batch.View, rules);
    }

    private ValidationResult Rebuild(
        RecordBatch source, RecordReader records, CompressionType target, AppendRules rules, in AppendContext context)
    {
        var builder = new RecordBatchBuilder(codecs, Array.MaxLength);
        builder.Reset(new RecordBatchTemplate
        {
            BaseOffset = context.NextOffset,
            PartitionLeaderEpoch = context.LeaderEpoch,
            Compression = target,
            CompressionLevel = rules.CompressionLevel,
            LogAppendTime = rules.TimestampType == TimestampType.LogAppendTime ? context.NowMs : null,
            Producer = source.Producer,
            BaseSequence = source.BaseSequence,
            IsTransactional = source.IsTransactional,
            IsControl = source.IsControl,
        });
        foreach (Record record in records)
        {
            if (!builder.TryAppend(builder.NextOffset, record))
            {
                return ValidationResult.Refuse(ErrorCode.MessageTooLarge, "The records do not fit into one batch");
            }
        }

        Memory<byte> built = builder.Build();
        if (BatchRules.IsTooLarge(new RecordBatch(built.Span), rules, context))
        {
            return ValidationResult.Refuse(
                ErrorCode.MessageTooLarge,
                $"In the topic's codec the batch has {built.Length} bytes; the topic takes {rules.MaxMessageBytes}");
        }

        return Accept(new RecordBatch(built.Span), rules) with { ValidBytes = source.Size, Replacement = built };
    }
}
