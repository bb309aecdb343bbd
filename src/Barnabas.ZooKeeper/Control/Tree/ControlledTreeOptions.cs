using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.ZooKeeper;

/// <summary>What the controller needs from its node. The delegates are called on the controller's mailbox.</summary>
public sealed record ControlledTreeOptions(ControllerOptions Controller, IConfigValidation Configs, IEntropy Entropy)
{
    /// <summary><c>delete.topic.enable</c>.</summary>
    public bool DeletesTopics { get; init; } = true;

    /// <summary>The metadata of this node's broker, with the configurations of all topics and brokers.</summary>
    public required Func<MetadataImage> BrokerImage { get; init; }

    /// <summary>While true, the configurations may be from a backup, and allow no unclean election.</summary>
    public Func<bool> IsRetentionPaused { get; init; } = static () => false;

    /// <summary>
    /// While true, <see cref="BrokerImage"/> may lack changes, and allows no unclean election. Asked in each round.
    /// </summary>
    public Func<bool> MayLackConfigs { get; init; } = static () => false;

    /// <summary>Called if the tree has older states than this node has seen. It is to pause retention.</summary>
    public Action? FoundOlderTree { get; init; }

    /// <summary>The id in the logs that this node's broker has of a topic; null if it has none.</summary>
    public Func<string, Uuid?> StoredTopicId { get; init; } = static _ => null;

    /// <summary>The Unix time in milliseconds, from which a controller derives its first producer id.</summary>
    public Func<long> UnixMilliseconds { get; init; } = static () => 0;

    /// <summary>Takes a sentence for the log.</summary>
    public required Action<string> Inform { get; init; }

    /// <summary>Takes a sentence for the log, about something that needs the operator's attention.</summary>
    public required Action<string> Warn { get; init; }

    /// <summary>Takes the number of unclean elections that a round has written.</summary>
    public Action<int>? CountUncleanElections { get; init; }

    /// <summary>A command has failed because of a bug.</summary>
    public Action<ControllerCommand, Exception>? CommandFaulted { get; init; }
}
