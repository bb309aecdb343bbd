namespace Barnabas.Operations;

/// <summary>A partition that should move but cannot, or does not get ahead.</summary>
/// <param name="Reason">Why, and what to do. It does not name the partition, so equal reasons can be grouped.</param>
public sealed record BlockedMove(string Topic, int Partition, string Reason);
