using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>
/// Moves the leaderships of a broker to other replicas and removes it from the ISRs, in ZooKeeper mode. The response
/// lists the partitions that it still leads because no other replica is in sync.
/// </summary>
public sealed class ControlledShutdownCommand(ControlledShutdownRequest request)
    : ControllerCommand<ControlledShutdownRequest, ControlledShutdownResponse>(request)
{
    public override ErrorCode Error => (ErrorCode)Response.ErrorCode;

    public override void Fail(ErrorCode error, string? message)
    {
        Response.ErrorCode = (short)error;
        Response.RemainingPartitions.Clear();
    }

    internal override void Decide(ControllerStep step)
    {
        if (!step.Image.TryGetBroker(new BrokerId(Request.BrokerId), out BrokerRegistration? broker))
        {
            throw new ControllerException(
                ErrorCode.BrokerNotAvailable, $"Broker {Request.BrokerId} is not registered.");
        }

        // Old versions of the request have no epoch.
        step.RequireBroker(Request.BrokerId, Request.BrokerEpoch == -1 ? broker.Epoch : Request.BrokerEpoch);
        step.IsAtomic = false;
        BrokerChanges.AddShuttingDown(step, broker);
        new PartitionRepair(step) { Leaving = broker.Id }.AddRecords();
        foreach (TopicImage topic in step.Image.Topics.All)
        {
            for (int number = 0; number < topic.PartitionLimit; number++)
            {
                if (topic.TryGetPartition(number, out PartitionImage? partition)
                    && partition.Leader == broker.Id
                    && partition.Replicas.Length > 1
                    && new ReplicaEligibility(step, new TopicIdPartition(topic.Id, number), partition)
                    {
                        Leaving = broker.Id,
                    }.MayLead(broker.Id))
                {
                    Response.RemainingPartitions.Add(new() { TopicName = topic.Name, PartitionIndex = number });
                }
            }
        }
    }
}
