namespace Barnabas.Operations;

/// <summary>A replication throttle of a broker (KIP-73).</summary>
/// <param name="Key">The configuration key.</param>
/// <param name="IsInherited">It comes from the defaults of all brokers or from the configuration file.</param>
public sealed record ThrottleRate(string Key, long BytesPerSecond, bool IsInherited);
