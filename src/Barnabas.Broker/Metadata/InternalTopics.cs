namespace Barnabas.Broker;

/// <summary>The topics in which brokers store their own state.</summary>
internal static class InternalTopics
{
    public const string ConsumerOffsets = "__consumer_offsets";

    public const string TransactionState = "__transaction_state";

    public const string ShareGroupState = "__share_group_state";

    public const string ClusterMetadata = "__cluster_metadata";

    /// <summary>True for topics that are marked as internal in listings.</summary>
    public static bool Contains(string topic) => topic is ConsumerOffsets or TransactionState or ShareGroupState;
}
