namespace Barnabas.Cli;

/// <summary>The replication factor and <c>min.insync.replicas</c> of topics in a new cluster.</summary>
/// <param name="TopicFactors">For the internal topics that have their own.</param>
/// <param name="TopicMinInSync">For the internal topics that have their own.</param>
internal sealed record ReplicationDefaults(
    int Factor, int MinInSync, Dictionary<string, int> TopicFactors, Dictionary<string, int> TopicMinInSync);
