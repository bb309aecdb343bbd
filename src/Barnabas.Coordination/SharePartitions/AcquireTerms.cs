namespace Barnabas.Coordination;

/// <summary>What a member asks for in a fetch.</summary>
/// <param name="RecordsMax">
/// Is exceeded to the end of a batch of the log, unless <paramref name="IsRecordLimit"/> is set.
/// </param>
/// <param name="BatchSize">New records are reported in ranges of about this length.</param>
/// <param name="IsRecordLimit">The acquire mode is <c>record_limit</c>, not <c>batch_optimized</c> (KIP-1206).</param>
public readonly record struct AcquireTerms(string Member, int RecordsMax, int BatchSize, bool IsRecordLimit);
