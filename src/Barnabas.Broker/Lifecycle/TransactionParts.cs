using Barnabas.Coordination;

namespace Barnabas.Broker;

/// <summary>The parts of a broker that handle transactions.</summary>
internal sealed record TransactionParts(
    TransactionCoordinator Coordinator, TransactionVerifier Verifier, EndTxnMarkerAppender Markers);
