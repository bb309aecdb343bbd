using System.Collections.Immutable;
using System.Text.Json;

namespace Barnabas.ZooKeeper;

/// <summary>A znode below <c>/config</c>: a configuration, or quotas and SCRAM credentials.</summary>
public sealed record ConfigZnode(ImmutableSortedDictionary<string, string> Values)
{
    public static ConfigZnode Empty { get; } =
        new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));

    /// <summary>A znode without data, such as a user that only has clients, is empty.</summary>
    public static Decoded<ConfigZnode> Decode(string path, byte[]? data) => data is null or []
        ? new(Empty, null)
        : ZnodeJson.Decode(path, data, static json =>
        {
            ImmutableSortedDictionary<string, string>.Builder values = Empty.Values.ToBuilder();
            foreach (JsonProperty member in json.Members("config"))
            {
                values[member.Name] = member.Value.AsText(member.Name);
            }

            return new ConfigZnode(values.ToImmutable());
        });

    /// <summary>The text values in a malformed znode. As in Apache Kafka, most such znodes have none.</summary>
    internal static ConfigZnode DecodeKnown(string path, byte[]? data) =>
        ZnodeJson.Decode(path, ZnodeJson.FirstValue(data, out _), static json => new ConfigZnode(
            Empty.Values.SetItems(json.Members("config")
                .Where(static member => member.Value.ValueKind == JsonValueKind.String)
                .Select(static member => KeyValuePair.Create(member.Name, member.Value.GetString()!))))).Value
        ?? Empty;

    public byte[] Encode() => ZnodeJson.Encode(json =>
    {
        json.WriteNumber("version", 1);
        json.WriteStartObject("config");
        foreach ((string key, string value) in Values)
        {
            json.WriteString(key, value);
        }

        json.WriteEndObject();
    });
}
