namespace Barnabas.Metadata;

/// <summary>
/// What the controller needs to know about configuration keys. Called only from the controller's mailbox.
/// </summary>
public interface IConfigValidation
{
    /// <summary>True if changes are written to ZooKeeper, where brokers of Kafka 3 may read them.</summary>
    bool StoresInZooKeeper => false;

    /// <summary>
    /// Validates the whole dynamic configuration that a resource would have after a change. Null if it is valid, else
    /// the message for INVALID_CONFIG.
    /// </summary>
    string? Validate(ConfigResource resource, IReadOnlyDictionary<string, string> proposed);

    /// <summary>Why Kafka 3.9 would ignore all dynamic broker values because of this one; otherwise null.</summary>
    string? ProblemInKafka3(string key, string value) => null;

    /// <summary>True if only earlier versions accept the key or its value. It prevents no other change.</summary>
    bool IsOutdated(ConfigResourceType type, string key, string value) => false;

    /// <summary>True if the key has a list value, which can be appended to and subtracted from.</summary>
    bool IsList(ConfigResourceType type, string key);

    /// <summary>
    /// The value of a key without dynamic configuration: from the node's file, else Kafka's default; null if it has
    /// none.
    /// </summary>
    string? StaticValue(ConfigResourceType type, string key);
}
