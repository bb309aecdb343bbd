namespace Barnabas.Operations;

/// <summary>Why a replica is not in sync or cannot lead.</summary>
/// <param name="Cause">Names the broker but not the partition, so that equal causes can be counted.</param>
internal sealed record ReplicaTrouble(int Broker, string Cause, string NextStep)
{
    /// <summary>The broker and the replica's disk work.</summary>
    public bool IsAvailable { get; private init; }

    public static ReplicaTrouble Of(BrokerStatus broker, ReplicaStatus replica)
    {
        int id = broker.Id;
        return broker.State switch
        {
            BrokerState.Down => new(id, $"broker {id} is down", $"Start broker {id}"),
            BrokerState.Fenced => new(id, $"broker {id} is fenced", $"Read the log of broker {id}"),
            BrokerState.Unreachable => new(id, $"broker {id} does not answer", $"Check whether broker {id} hangs"),

            // A broker does not tell which replicas were in a directory that it cannot read.
            _ when replica.Bytes is null && broker.Disks.FirstOrDefault(static disk => !disk.IsOnline) is { } failed =>
                new(
                    id,
                    $"log directory {failed.Path} of broker {id} is offline",
                    $"Repair or replace the disk, and restart broker {id}"),
            _ when replica.Bytes is null && broker.Disks.Count > 0 =>
                new(id, $"broker {id} has no usable log for it", $"Read the log of broker {id}"),
            _ => new(id, $"broker {id} is behind", $"Wait for broker {id} to catch up") { IsAvailable = true },
        };
    }
}
