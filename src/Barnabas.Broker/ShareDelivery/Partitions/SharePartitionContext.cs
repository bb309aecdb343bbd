using Barnabas.Coordination;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>What all share partitions of a broker have in common.</summary>
/// <param name="ColdReads">A mailbox that may wait for the device.</param>
internal sealed record SharePartitionContext(
    IShareStatePersister Persister,
    ShareDeliveryConfigs Configs,
    DeadLetterWriter DeadLetters,
    ShareCounters Counters,
    ShareDeliveryLog Log,
    TimeProvider Time,
    IMailbox ColdReads);
