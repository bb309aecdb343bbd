using System.ComponentModel;

namespace Barnabas.Records;

/// <summary>
/// What vouches for a batch of a transaction beside its bytes (KIP-890). The default vouches for nothing: records are
/// accepted only if the log already knows their transaction to be open.
/// </summary>
/// <param name="Verification">
/// For records: the number that the log gave when the coordinator was asked about the partition. It counts as long as
/// neither a record nor a marker of the producer has been appended since; so an answer that comes after the end of its
/// transaction opens no new one.
/// </param>
/// <param name="RaisesEpoch">
/// For markers: true if the coordinator raised the producer's epoch to end the transaction (transaction.version 2).
/// Then a marker that does not exceed the epoch known to the log belongs to an earlier transaction.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct TransactionClaim(long Verification, bool RaisesEpoch)
{
    private const long NotRequested = -1;

    /// <summary>
    /// For records where <c>transaction.partition.verification.enable</c> is off: nobody asked the coordinator.
    /// </summary>
    public static TransactionClaim Trusted => new(NotRequested, false);

    public bool IsTrusted => Verification == NotRequested;

    public static TransactionClaim Verified(long verification) => new(verification, false);

    public static TransactionClaim Marker(bool raisesEpoch) => new(0, raisesEpoch);
}
