namespace Barnabas.Operations;

/// <summary>The load of a broker before and after a plan.</summary>
public sealed record BrokerLoad(
    int Broker, int Leaders, int LeadersAfter, int Replicas, int ReplicasAfter, long Bytes, long BytesAfter);
