using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>Versions of Produce in which producers gained transaction features (KIP-890).</summary>
internal static class ProduceErrors
{
    /// <summary>Producers know TRANSACTION_ABORTABLE.</summary>
    public const short FirstVersionWithAbortable = 11;

    /// <summary>The broker adds partitions to the transaction for the producer.</summary>
    public const short FirstVersionAddingPartitions = 12;

    /// <summary>Converts transient errors of the coordinator to one that every producer retries immediately.</summary>
    public static ErrorCode OfVerification(ErrorCode error, short version) => error switch
    {
        ErrorCode.NetworkException
            or ErrorCode.CoordinatorLoadInProgress
            or ErrorCode.CoordinatorNotAvailable
            or ErrorCode.NotCoordinator => ErrorCode.NotEnoughReplicas,
        ErrorCode.ConcurrentTransactions when version < FirstVersionAddingPartitions => ErrorCode.NotEnoughReplicas,
        _ => error,
    };
}
