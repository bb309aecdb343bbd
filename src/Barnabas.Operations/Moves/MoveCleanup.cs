namespace Barnabas.Operations;

/// <summary>The result of cancelling moves and removing their throttles.</summary>
/// <param name="Cancelled">The number of moves that were running.</param>
/// <param name="Topics">The number of topics whose throttles were removed.</param>
/// <param name="Brokers">The number of brokers whose throttles were removed.</param>
/// <param name="Problems">What is left, and why.</param>
public sealed record MoveCleanup(int Cancelled, int Topics, int Brokers, IReadOnlyList<string> Problems);
