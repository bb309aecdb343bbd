using System.Text.Json;

namespace Barnabas.Upgrade.Tests;

/// <summary>What a release was given and served: <c>expected.json</c> of its archive.</summary>
/// <param name="Nodes">The configuration of each node, without its directory.</param>
/// <param name="Partitions">All but those of the coordinators.</param>
/// <param name="Configs">By topic.</param>
/// <param name="Offsets">By group and partition.</param>
/// <param name="Transactions">The state of each transactional id.</param>
/// <param name="Quotas">Those of the client id <c>slow</c>.</param>
/// <param name="BootId">Of the machine on which it ran.</param>
/// <param name="MadeMs">When it was stopped.</param>
/// <param name="ClickMs">The timestamp of the input of the streams application; null if there is none.</param>
internal sealed record Sample(
    List<Dictionary<string, string>> Nodes,
    List<Sample.Partition> Partitions,
    Dictionary<string, Dictionary<string, string>> Configs,
    Dictionary<string, Dictionary<string, long>> Offsets,
    Dictionary<string, string> Transactions,
    Dictionary<string, double> Quotas,
    string BootId,
    long MadeMs,
    long? ClickMs)
{
    public static Sample Read(string path) =>
        JsonSerializer.Deserialize<Sample>(File.ReadAllBytes(path), JsonSerializerOptions.Web)!;

    /// <summary>Each record is a line: offset, timestamp, key, value and headers.</summary>
    internal sealed record Partition(
        string Topic, int Index, int[] Replicas, long Start, long End, string[] All, string[] Committed);
}
