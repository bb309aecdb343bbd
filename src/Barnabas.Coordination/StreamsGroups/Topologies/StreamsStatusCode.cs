namespace Barnabas.Coordination;

/// <summary>The conditions that a heartbeat response reports to a member of a streams group (KIP-1071).</summary>
public enum StreamsStatusCode
{
    StaleTopology = 0,
    MissingSourceTopics = 1,
    IncorrectlyPartitionedTopics = 2,
    MissingInternalTopics = 3,
    ShutdownApplication = 4,
    AssignmentDelayed = 5,

    /// <summary>From version 1 on.</summary>
    MissingClientTags = 6,
}
