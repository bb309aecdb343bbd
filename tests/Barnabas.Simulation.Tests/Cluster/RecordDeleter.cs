using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>Deletes records of a partition while it is written, replicated and read (KIP-107).</summary>
internal sealed class RecordDeleter(
    ClusterClient client, ClusterProducer producer, DeletedRecords deleted, SimulatedRandom random, Findings findings)
{
    /// <summary>It deletes nothing more.</summary>
    public bool IsStopped { get; set; }

    public void Work()
    {
        if (IsStopped)
        {
            return;
        }

        if (producer.Acknowledged.Count == 0 || client.Leader(producer.Topic, producer.Partition) is not { } leader)
        {
            client.Later(20, 100, Work);
            return;
        }

        // Up to any record, often up to the last one.
        int last = producer.Acknowledged.Count - 1;
        long offset = producer.Acknowledged[random.OneIn(3) ? last : random.Next(last + 1)].Offset + random.Next(2);
        deleted.Request(offset);
        DeleteRecordsRequest request = new()
        {
            TimeoutMs = 3000,
            Topics =
            [
                new()
                {
                    Name = producer.Topic,
                    Partitions = [new() { PartitionIndex = producer.Partition, Offset = offset }],
                },
            ],
        };
        client.Ask<DeleteRecordsResponse>(leader, request, 2, answer => Take(answer, client.IdOf(leader), offset));
    }

    private void Take(DeleteRecordsResponse? answer, int leader, long offset)
    {
        if (answer?.Topics[0].Partitions[0] is { ErrorCode: (short)ErrorCode.None } result)
        {
            findings.Require(
                result.LowWatermark >= offset && result.LowWatermark <= deleted.Requested,
                $"{producer.Name}: deleted up to {result.LowWatermark}, not {offset} (I-28)");
            deleted.Confirm(leader, result.LowWatermark);
        }
        else
        {
            client.Forget();
        }

        client.Later(0, 4000, Work);
    }
}
