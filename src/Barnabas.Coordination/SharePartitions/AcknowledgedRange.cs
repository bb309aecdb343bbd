namespace Barnabas.Coordination;

/// <summary>Offsets with the same acknowledgement. Both ends are included.</summary>
public readonly record struct AcknowledgedRange(long First, long Last, ShareAcknowledgeType Type);
