using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>What the parts of all kinds of groups in one shard are built from.</summary>
internal sealed record GroupShardContext(
    CoordinatorShardContext Shard,
    GroupCoordinatorOptions Options,
    GroupDirectory Groups,
    ICoordinatorTopics Topics,
    SubscribedTopics Subscribed,
    GroupEpochs Epochs,
    LastRebalances LastRebalances,
    IEntropy Entropy,
    GroupCounters Counters,
    ICoordinatorEvents Events);
