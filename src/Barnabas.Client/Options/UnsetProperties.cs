namespace Barnabas.Client;

/// <summary>
/// Properties that a configuration for Confluent.Kafka leaves to defaults that are different here. Immutable.
/// </summary>
/// <param name="Evidence">The name that shows what the configuration was written for.</param>
/// <param name="Keys">The names of the properties, separated by commas.</param>
internal sealed record UnsetProperties(string Evidence, string Keys)
{
    public bool Contains(string key) => Keys.Split(',').Contains(key);
}
