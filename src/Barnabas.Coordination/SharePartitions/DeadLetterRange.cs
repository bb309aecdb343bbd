namespace Barnabas.Coordination;

/// <summary>Offsets that are due for the dead-letter topic. Both ends are included.</summary>
/// <param name="IsRejected">False if the delivery count limit was reached.</param>
public readonly record struct DeadLetterRange(long First, long Last, short DeliveryCount, bool IsRejected);
