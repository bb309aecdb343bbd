using System.Collections.Frozen;

namespace Barnabas.Client.SchemaRegistry;

/// <summary>The files that a registry has built in. Schemas import them without a reference.</summary>
internal static class WellKnownImports
{
    private static readonly FrozenSet<string> Files = new[]
    {
        "calendar_period", "color", "date", "datetime", "dayofweek", "decimal", "expr", "fraction", "interval",
        "latlng", "money", "month", "phone_number", "postal_address", "quaternion", "timeofday",
    }.Select(static name => $"google/type/{name}.proto").ToFrozenSet(StringComparer.Ordinal);

    /// <summary>True for the files of Protobuf itself.</summary>
    public static bool IsOfProtobuf(string file) => file.StartsWith("google/protobuf/", StringComparison.Ordinal);

    public static bool Contains(string file) => IsOfProtobuf(file) || Files.Contains(file)
        || file is "confluent/meta.proto" || file.StartsWith("confluent/type/", StringComparison.Ordinal);
}
