using Barnabas.Records;

namespace Barnabas.Storage;

public sealed partial class PartitionLog
{
    [Obsolete("Use Validate.")]
    public ValidationResult? ValidateCompressed(Span<byte> records, long nowMs, ExpansionBudget? budget) =>
        RecordBatchValidator.NeedsCodec(records, Config.Append) ? Validate(records, nowMs, budget, null) : null;
}
