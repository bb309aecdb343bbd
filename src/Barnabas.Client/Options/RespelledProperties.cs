namespace Barnabas.Client;

/// <summary>Properties whose names were translated into Kafka's, and that remember a name as it was written.</summary>
internal sealed class RespelledProperties() : Dictionary<string, string>(StringComparer.Ordinal)
{
    /// <summary>A name that was spelled as in Confluent's classes, such as <c>GroupId</c>; null if none was.</summary>
    public string? ConfluentName { get; set; }
}
