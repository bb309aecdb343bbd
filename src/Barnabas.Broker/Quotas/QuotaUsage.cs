namespace Barnabas.Broker;

/// <summary>How a quota was used in the last 30 to 60 seconds.</summary>
/// <param name="Rate">Per second, in the unit of the quota.</param>
/// <param name="Limit">The quota at its last use.</param>
/// <param name="Throttle">The average over all requests, also those that were not throttled.</param>
public readonly record struct QuotaUsage(double Rate, double Limit, TimeSpan Throttle);
