using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>
/// Changes the ISR of partitions at the request of their leader (KIP-497), whose leader and partition epochs must be
/// current.
/// </summary>
public sealed class AlterPartitionCommand(AlterPartitionRequest request)
    : ControllerCommand<AlterPartitionRequest, AlterPartitionResponse>(request)
{
    public override ErrorCode Error => (ErrorCode)Response.ErrorCode;

    public override void Fail(ErrorCode error, string? message)
    {
        Response.ErrorCode = (short)error;
        Response.Topics.Clear();
    }

    internal override void Decide(ControllerStep step)
    {
        BrokerRegistration requester = step.RequireBroker(Request.BrokerId, Request.BrokerEpoch);
        step.IsAtomic = false;
        foreach (AlterPartitionRequest.TopicData requested in Request.Topics)
        {
            var result = new AlterPartitionResponse.TopicData { TopicId = requested.TopicId };
            Response.Topics.Add(result);
            step.Image.Topics.TryGet(requested.TopicId, out TopicImage? topic);
            foreach (AlterPartitionRequest.PartitionData partition in requested.Partitions)
            {
                result.Partitions.Add(topic is null
                    ? Refusal(partition, ErrorCode.UnknownTopicId)
                    : Alter(step, requester.Id, topic, partition));
            }
        }
    }

    private static AlterPartitionResponse.PartitionData Refusal(
        AlterPartitionRequest.PartitionData requested,
        ErrorCode error) =>
        new() { PartitionIndex = requested.PartitionIndex, ErrorCode = (short)error };

    private static AlterPartitionResponse.PartitionData Alter(
        ControllerStep step,
        BrokerId requester,
        TopicImage topic,
        AlterPartitionRequest.PartitionData requested)
    {
        if (!topic.TryGetPartition(requested.PartitionIndex, out PartitionImage? before))
        {
            return Refusal(requested, ErrorCode.UnknownTopicOrPartition);
        }

        ImmutableArray<BrokerId> isr = WantedIsr(requested);
        TopicIdPartition id = new(topic.Id, requested.PartitionIndex);
        ErrorCode error = Check(step, requester, id, before, requested, isr);
        bool usesZooKeeper = step.Options.UsesZooKeeper;
        if (usesZooKeeper && error == ErrorCode.InvalidUpdateVersion && IsRepeated(before, requested, isr))
        {
            // The first response was lost, and the leader learns its ISR from nothing else.
            return Success(requested, before);
        }

        if (error != ErrorCode.None)
        {
            return Refusal(requested, error);
        }

        Election election = Elections.AllowsUnclean(step, topic.Name) ? Election.Unclean : Election.Online;
        PartitionChange change = Elections.Change(step, topic, requested.PartitionIndex, before, election);
        change.Isr = isr;
        change.RecoveryState = (LeaderRecoveryState)requested.LeaderRecoveryState;
        if (usesZooKeeper)
        {
            change.LeaderEpochRule = LeaderEpochRule.OnAssignmentChange;
            ReplicaEligibility eligibility = new(step, id, before);
            foreach (BrokerId caughtUp in isr.RemoveAll(before.Isr.Contains))
            {
                eligibility.MarkOnline(caughtUp);
            }
        }

        PartitionImage after = before;
        if (change.ToRecord() is { } record)
        {
            // An Apache Kafka broker sends all its changes in one request, and repeats them until they are accepted.
            step.AddUnbounded(record);
            var changed = (PartitionChangeRecord)record.Message;
            after = before.With(changed);
            if (changed.NamesLeader() && after.Leader != requester)
            {
                // The change completed a reassignment and elected another leader. It is valid, but the old leader
                // must learn about it from the metadata.
                return Refusal(requested, ErrorCode.NewLeaderElected);
            }
        }

        return Success(requested, after);
    }

    private static bool IsRepeated(
        PartitionImage current, AlterPartitionRequest.PartitionData requested, ImmutableArray<BrokerId> isr) =>
        requested.LeaderRecoveryState == (sbyte)current.LeaderRecoveryState
        && isr.Sort().AsSpan().SequenceEqual(current.Isr.Sort().AsSpan());

    private static AlterPartitionResponse.PartitionData Success(
        AlterPartitionRequest.PartitionData requested, PartitionImage after) =>
        new()
        {
            PartitionIndex = requested.PartitionIndex,
            LeaderId = after.Leader.Value,
            LeaderEpoch = after.LeaderEpoch.Value,
            Isr = PartitionImage.ToInts(after.Isr),
            LeaderRecoveryState = (sbyte)after.LeaderRecoveryState,
            PartitionEpoch = after.PartitionEpoch,
        };

    private static ImmutableArray<BrokerId> WantedIsr(AlterPartitionRequest.PartitionData requested)
    {
        if (requested.NewIsrWithEpochs.Count == 0)
        {
            return PartitionImage.ToIds(requested.NewIsr);
        }

        var isr = ImmutableArray.CreateBuilder<BrokerId>(requested.NewIsrWithEpochs.Count);
        foreach (AlterPartitionRequest.BrokerState broker in requested.NewIsrWithEpochs)
        {
            isr.Add(new BrokerId(broker.BrokerId));
        }

        return isr.MoveToImmutable();
    }

    // The order of the checks is Kafka's; it decides which error is returned if there are several.
    private static ErrorCode Check(
        ControllerStep step,
        BrokerId requester,
        TopicIdPartition id,
        PartitionImage before,
        AlterPartitionRequest.PartitionData requested,
        ImmutableArray<BrokerId> isr)
    {
        if (requested.LeaderEpoch > before.LeaderEpoch.Value || requested.PartitionEpoch > before.PartitionEpoch)
        {
            // The broker has newer metadata than this controller, so there must be another active controller.
            return ErrorCode.NotController;
        }

        if (requested.LeaderEpoch < before.LeaderEpoch.Value)
        {
            return ErrorCode.FencedLeaderEpoch;
        }

        if (requester != before.Leader)
        {
            return ErrorCode.InvalidRequest;
        }

        if (requested.PartitionEpoch < before.PartitionEpoch)
        {
            return ErrorCode.InvalidUpdateVersion;
        }

        if (!IsLegal(before, requested, isr))
        {
            return ErrorCode.InvalidRequest;
        }

        return HasOnlyEligible(step, requester, requested, isr) && MayAllJoin(step, id, before, isr)
            ? ErrorCode.None
            : ErrorCode.IneligibleReplica;
    }

    private static bool IsLegal(
        PartitionImage before,
        AlterPartitionRequest.PartitionData requested,
        ImmutableArray<BrokerId> isr)
    {
        bool isRecovering = requested.LeaderRecoveryState == (sbyte)LeaderRecoveryState.Recovering;
        return requested.LeaderRecoveryState is 0 or 1
            && !isr.IsEmpty
            && isr.Contains(before.Leader)
            && isr.Distinct().Count() == isr.Length
            && isr.All(broker => before.Replicas.Contains(broker))
            && !(isRecovering && isr.Length > 1)
            && !(isRecovering && before.LeaderRecoveryState == LeaderRecoveryState.Recovered);
    }

    /// <summary>The leader may go by a fetch that was sent before the follower's disk failed or filled up.</summary>
    private static bool MayAllJoin(
        ControllerStep step, TopicIdPartition id, PartitionImage before, ImmutableArray<BrokerId> isr) =>
        isr.All(replica => before.Isr.Contains(replica)
            || (step.Image.Brokers[replica].MayBeInSyncFrom(before.DirectoryOf(replica))
                && (Writability.OfReplica(step, replica, id, before.DirectoryOf(replica))
                    || !Writability.OfReplica(step, before.Leader, id, before.DirectoryOf(before.Leader)))));

    private static bool HasOnlyEligible(
        ControllerStep step,
        BrokerId requester,
        AlterPartitionRequest.PartitionData requested,
        ImmutableArray<BrokerId> isr)
    {
        foreach (BrokerId broker in isr)
        {
            // In ZooKeeper mode a broker that shuts down leads until another replica is in sync.
            if (!Elections.IsActive(step, broker) && !(step.Options.UsesZooKeeper && broker == requester))
            {
                return false;
            }
        }

        foreach (AlterPartitionRequest.BrokerState broker in requested.NewIsrWithEpochs)
        {
            // -1: the leader does not know the broker epoch, so it is not checked.
            if (broker.BrokerEpoch != -1
                && step.Image.Brokers[new BrokerId(broker.BrokerId)].Epoch != broker.BrokerEpoch)
            {
                return false;
            }
        }

        return true;
    }
}
