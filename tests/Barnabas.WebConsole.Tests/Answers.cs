using System.Text.Json.Nodes;

namespace Barnabas.WebConsole.Tests;

internal static class Answers
{
    /// <summary>The text at a path such as <c>items.0.name</c>; null if there is nothing.</summary>
    public static string? At(this JsonNode? node, string path) => path.Split('.').Aggregate(node, static (at, step) =>
        at is JsonArray array ? array.ElementAtOrDefault(int.Parse(step, provider: null)) : at?[step])?.ToString();

    /// <summary>The text at a path in each element of an array.</summary>
    public static List<string?> Each(this JsonNode? array, string path) =>
        [.. array!.AsArray().Select(item => item.At(path))];
}
