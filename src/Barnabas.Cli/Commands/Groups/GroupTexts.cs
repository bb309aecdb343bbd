using Barnabas.Client;

namespace Barnabas.Cli;

/// <summary>Groups as the tools print them.</summary>
internal static class GroupTexts
{
    /// <summary>The type, such as Classic. Brokers that send none know classic groups only.</summary>
    public static string TypeOf(GroupListing group) => group.Type.Length == 0
        ? "Classic"
        : char.ToUpperInvariant(group.Type[0]) + group.Type[1..];

    /// <summary>A consumer group in the sense of Kafka's tools: of either protocol, or with offsets only.</summary>
    public static bool IsOfConsumers(GroupListing group) => TypeOf(group) switch
    {
        "Consumer" => true,
        "Classic" => group.ProtocolType is "" or "consumer",
        _ => false,
    };

    public static string ToJson(IEnumerable<GroupListing> groups) => JsonText.Of(json =>
    {
        json.WriteStartArray();
        foreach (GroupListing group in groups)
        {
            json.WriteStartObject();
            json.WriteString("group", group.GroupId);
            json.WriteString("type", TypeOf(group));
            json.WriteString("state", group.State);
            json.WriteString("protocol", group.ProtocolType);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    });
}
