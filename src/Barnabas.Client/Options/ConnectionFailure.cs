namespace Barnabas.Client;

/// <summary>A failed attempt to connect to a broker.</summary>
/// <param name="Address">The address of the broker.</param>
/// <param name="Error">Why the attempt failed.</param>
public readonly record struct ConnectionFailure(BrokerAddress Address, KafkaException Error);
