using System.Globalization;
using Barnabas.Operations;

namespace Barnabas.Cli;

/// <summary>
/// How many replicas the topics should have. A topic gets those that the values declare for it. After a scale-up from
/// one or two brokers, all others get the defaults of the larger cluster. Pure.
/// </summary>
internal sealed class ReplicationGoal(NodePool brokers, ReplicationDefaults defaults, IReadOnlyList<TopicSpec> topics)
{
    private readonly Dictionary<string, TopicSpec> _declared = topics.ToDictionary(static topic => topic.Name);

    public NodePool Brokers => brokers;

    /// <summary>The topics may be from a smaller cluster.</summary>
    public bool HasGrown { get; } = ClaimsOf(brokers).Any(claim => claim.Factor < FactorFor(brokers));

    /// <summary>The claims do not show yet that the goal is reached.</summary>
    public bool IsOpen => Claims.Any(claim => claim.Factor != FactorFor(brokers)) || Lowered.Count > 0;

    public IEnumerable<VolumeClaim> Claims => ClaimsOf(brokers);

    /// <summary>See <see cref="VolumeClaim.Lowered"/>.</summary>
    public Dictionary<string, string> Lowered { get; } = ClaimsOf(brokers)
        .SelectMany(static claim => (claim.Lowered ?? "").Split(','))
        .Select(static entry => entry.Split('=')).Where(static parts => parts.Length == 2)
        .DistinctBy(static parts => parts[0]).ToDictionary(static parts => parts[0], static parts => parts[1]);

    /// <summary>The chart's default replication factor.</summary>
    public static int FactorFor(NodePool brokers) => Math.Min(3, brokers.Wanted);

    /// <summary>Fills in a default that the chart leaves open, so that scaling does not change the pod.</summary>
    public static string Resolve(string value, NodePool brokers) => value switch
    {
        "{replication-factor}" => FactorFor(brokers).ToString(CultureInfo.InvariantCulture),
        "{min-insync}" => Math.Max(1, FactorFor(brokers) - 1).ToString(CultureInfo.InvariantCulture),
        _ => value,
    };

    /// <summary>The lowest number of replicas of a topic's partitions, without those that are being added.</summary>
    public static int PresentFactorOf(TopicStatus topic) => topic.Partitions
        .Select(static partition => partition.Replicas.Count(static replica => !replica.IsAdding))
        .DefaultIfEmpty(int.MaxValue).Min();

    public int FactorOf(string topic) => Math.Min(
        brokers.Wanted,
        _declared.GetValueOrDefault(topic)?.ReplicationFactor
            ?? (HasGrown ? defaults.TopicFactors.GetValueOrDefault(topic, defaults.Factor) : 1));

    /// <summary>The setting that the values declare for a topic; null if they have none.</summary>
    public string? DeclaredSetting(string topic, string key) =>
        _declared.GetValueOrDefault(topic)?.Config.GetValueOrDefault(key);

    public bool LacksReplicas(TopicStatus topic) => PresentFactorOf(topic) < FactorOf(topic.Name);

    private static IEnumerable<VolumeClaim> ClaimsOf(NodePool pool) =>
        pool.Claims.Where(claim => claim.Key < pool.Wanted).Select(static claim => claim.Value);
}
