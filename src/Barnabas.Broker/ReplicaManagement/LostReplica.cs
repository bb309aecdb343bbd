using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>One of the <see cref="LostReplicas"/>.</summary>
/// <param name="State">The state reported to the controller.</param>
/// <param name="Reason">The explanation for the operator.</param>
internal sealed record LostReplica(TopicPartition Partition, ReplicaLogState State, string Reason)
{
    /// <summary>The replica's directory, if the only sign of the loss is that it was never used.</summary>
    public LogDirectory? UnusedDirectory { get; init; }

    /// <summary>The id of a directory that is not in <c>log.dirs</c> and may have the replica.</summary>
    public Uuid? AbsentDirectory { get; init; }

    /// <summary>
    /// This process has seen the replica outside of ISR and ELR. If it is in one of them afterwards, that is because of
    /// its new log.
    /// </summary>
    public bool WasOutOfSync { get; set; }
}
