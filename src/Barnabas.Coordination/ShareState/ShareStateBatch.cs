namespace Barnabas.Coordination;

/// <summary>A range of offsets with the same state and delivery count. Both ends are included.</summary>
public readonly record struct ShareStateBatch(
    long FirstOffset, long LastOffset, DeliveryState State, short DeliveryCount);
