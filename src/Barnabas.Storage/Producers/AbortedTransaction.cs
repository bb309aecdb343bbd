using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>An aborted transaction, whose records read-committed consumers must skip (KIP-98).</summary>
/// <param name="FirstOffset">The first record in this partition.</param>
/// <param name="LastOffset">The abort marker.</param>
/// <param name="LastStableOffset">
/// The first offset of the next open transaction at that time, or the offset after the marker. All transactions that
/// end later begin at or after it.
/// </param>
public readonly record struct AbortedTransaction(
    long ProducerId, Offset FirstOffset, Offset LastOffset, Offset LastStableOffset)
{
    /// <summary>Reads an entry of a <c>.txnindex</c> file, without checking it.</summary>
    public static AbortedTransaction Parse(ReadOnlySpan<byte> entry) => TransactionIndex.ReadEntry(entry, out _);
}
