namespace Barnabas.Metadata;

/// <summary>
/// A resource that can have a configuration. The name of a broker is its id; the empty name means all brokers (the
/// cluster-wide default).
/// </summary>
public readonly record struct ConfigResource(ConfigResourceType Type, string Name) : IComparable<ConfigResource>
{
    /// <summary>The dynamic default for all brokers.</summary>
    public static ConfigResource AllBrokers => new(ConfigResourceType.Broker, "");

    public static ConfigResource Topic(string name) => new(ConfigResourceType.Topic, name);

    public int CompareTo(ConfigResource other)
    {
        int byType = ((int)Type).CompareTo((int)other.Type);
        return byType != 0 ? byType : string.CompareOrdinal(Name, other.Name);
    }

    /// <summary>The format of Kafka's error messages.</summary>
    public override string ToString() => $"ConfigResource(type={Type switch
    {
        ConfigResourceType.Topic => "TOPIC",
        ConfigResourceType.Broker => "BROKER",
        ConfigResourceType.BrokerLogger => "BROKER_LOGGER",
        ConfigResourceType.ClientMetrics => "CLIENT_METRICS",
        ConfigResourceType.Group => "GROUP",
        _ => "UNKNOWN",
    }}, name='{Name}')";
}
