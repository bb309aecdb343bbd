using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// The marker of one partition, from the append until it is replicated. On the mailbox of its appender.
/// </summary>
internal sealed class ReplicationWait(DelayedWriteTxnMarkers request, TopicPartition id)
    : PartitionWaiter, IReplyTo<ErrorCode>
{
    private Partition? _partition;
    private AppendResult _appended;

    public TopicPartition Id { get; } = id;

    /// <summary>Null until it is known.</summary>
    public ErrorCode? Result { get; private set; }

    /// <summary>Waits for the followers, unless the append failed.</summary>
    public void Await(Partition partition, in AppendResult result)
    {
        if (result.Error != ErrorCode.None)
        {
            End(result.Error);
            return;
        }

        _partition = partition;
        _appended = result;
        Check();
        if (Result is null)
        {
            partition.Add(this);
            // If the high watermark advanced between the check and the registration, nobody was notified.
            Check();
        }
    }

    public void Check()
    {
        if (Result is not null || _partition is not { } partition)
        {
            return;
        }

        if (partition.HasFailed)
        {
            End(ErrorCode.KafkaStorageError);
        }
        else if (partition.IsDecided(_appended, out ErrorCode error))
        {
            // With too few replicas the marker is committed nevertheless.
            End(error == ErrorCode.NotEnoughReplicasAfterAppend ? ErrorCode.None : error);
        }
    }

    public void End(ErrorCode error)
    {
        if (Result is null)
        {
            Result = error;
            WaitsOn?.Remove(this);
        }
    }

    public override void OnProgress() => request.CheckAgain();

    /// <summary>The result of informing the coordinator about the marker.</summary>
    public void Reply(ErrorCode response)
    {
        // For the sender this means that the partition has no leader yet that can append the marker.
        bool hasNoLeader = response
            is ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotCoordinator;
        request.OnResult(this, hasNoLeader ? ErrorCode.NotLeaderOrFollower : response);
    }
}
