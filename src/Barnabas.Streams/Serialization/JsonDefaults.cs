using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Barnabas.Client;

namespace Barnabas.Streams;

/// <summary>Creates JSON serdes by reflection.</summary>
[RequiresUnreferencedCode(NeedsReflection)]
[RequiresDynamicCode(NeedsReflection)]
internal sealed class JsonDefaults(JsonSerializerOptions? options) : ISerdeSource
{
    public const string NeedsReflection =
        "JSON by reflection is not safe for trimming. Use SetDefaultSerde with a source-generated JsonTypeInfo.";

    public ISerde<T> For<T>() => Serdes.Json<T>(options);
}
