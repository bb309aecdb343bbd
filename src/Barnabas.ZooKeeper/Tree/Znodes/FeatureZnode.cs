using System.Collections.Immutable;

namespace Barnabas.ZooKeeper;

/// <summary><c>/feature</c>. No release of Apache Kafka finalizes a feature in ZooKeeper mode.</summary>
public sealed record FeatureZnode(bool IsEnabled, ImmutableArray<KeyValuePair<string, int>> Levels)
{
    /// <summary>What a controller writes.</summary>
    public static FeatureZnode Enabled { get; } = new(true, []);

    public static Decoded<FeatureZnode> Decode(byte[]? data) => ZnodeJson.Decode(
        ZnodePaths.Feature,
        data,
        static json => new FeatureZnode(
            json.Int("status") == 1,
            [.. json.Members("features").Select(static member =>
                KeyValuePair.Create(member.Name, member.Value.Int("max_version_level")))]));

    public byte[] Encode() => ZnodeJson.Encode(json =>
    {
        json.WriteStartObject("features");
        foreach ((string name, int level) in Levels)
        {
            json.WriteStartObject(name);
            json.WriteNumber("max_version_level", level);
            json.WriteEndObject();
        }

        json.WriteEndObject();
        json.WriteNumber("version", 2);
        json.WriteNumber("status", IsEnabled ? 1 : 0);
    });
}
