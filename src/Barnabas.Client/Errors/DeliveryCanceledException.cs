namespace Barnabas.Client;

/// <summary>
/// The wait for a record was cancelled when the record was already in the producer's buffer. It may still be written,
/// so sending it again may duplicate it. If it fails in the end, that is reported to
/// <see cref="ProducerOptions.DeliveryFailed"/>.
/// </summary>
/// <param name="cancellation">The token that was cancelled.</param>
public sealed class DeliveryCanceledException(CancellationToken cancellation) : OperationCanceledException(
    "The wait for the delivery was cancelled. The record is in the producer's buffer and may still be written.",
    cancellation);
