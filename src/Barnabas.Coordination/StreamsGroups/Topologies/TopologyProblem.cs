namespace Barnabas.Coordination;

/// <summary>Why a streams group cannot have tasks.</summary>
/// <param name="Status">Sent to the members; null if their heartbeats fail with STREAMS_INVALID_TOPOLOGY.</param>
internal sealed record TopologyProblem(StreamsStatusCode? Status, string Detail)
{
    private const int NamesMax = 3;

    public static TopologyProblem Invalid(string detail) => new(null, detail);

    public static TopologyProblem Partitioning(string detail) =>
        new(StreamsStatusCode.IncorrectlyPartitionedTopics, detail);

    /// <summary>The first names, and the number of the others.</summary>
    public static string Summary(IReadOnlyCollection<string> topics) =>
        string.Join(", ", topics.Order(StringComparer.Ordinal).Take(NamesMax))
        + (topics.Count > NamesMax ? $" and {topics.Count - NamesMax} additional topics" : "");
}
