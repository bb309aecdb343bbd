namespace Barnabas.Coordination;

/// <summary>Offsets that a member has acquired. Both ends are included.</summary>
public readonly record struct AcquiredRange(long First, long Last, short DeliveryCount);
