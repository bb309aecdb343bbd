using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>The records for a change of one broker's state, including the changes of its partitions.</summary>
internal static class BrokerChanges
{
    /// <summary>
    /// First the partitions lose the broker, then it is fenced: any prefix of the records leaves a valid state.
    /// </summary>
    public static void AddFencing(ControllerStep step, BrokerRegistration broker, FencingReason reason)
    {
        bool isLoss = reason is FencingReason.ProcessEnded or FencingReason.SessionExpired;
        TimeSpan delay = isLoss && step.Options.DelaysUnstableBrokers
            ? step.Sessions.Losses.Add(broker.Id, step.Now)
            : TimeSpan.Zero;
        step.Fencing = new BrokerFencing(broker.Id, reason, delay);
        AddLeaving(step, broker.Id);
        step.Add(
            new BrokerRegistrationChangeRecord { BrokerId = broker.Id.Value, BrokerEpoch = broker.Epoch, Fenced = 1 },
            0);
    }

    /// <summary>
    /// First the broker is unfenced, then it becomes leader of partitions that have no leader and for which it is
    /// eligible.
    /// </summary>
    public static void AddUnfencing(ControllerStep step, BrokerRegistration broker)
    {
        step.Sessions.Losses.AddReturn(broker.Id, step.Now);
        step.Add(
            new BrokerRegistrationChangeRecord { BrokerId = broker.Id.Value, BrokerEpoch = broker.Epoch, Fenced = -1 },
            0);
        Elections.AddChanges(
            step,
            static topic => topic.Leaderless > 0,
            static image => !image.HasLeader,
            removed: BrokerId.None,
            added: broker.Id,
            uncleanlyShutDown: BrokerId.None);
    }

    /// <summary>
    /// An unstable broker waits for its return, unless it is the only one, or a partition cannot do without it.
    /// </summary>
    public static bool IsHeldBack(ControllerStep step, BrokerId broker)
    {
        BrokerLosses losses = step.Sessions.Losses;
        return losses.IsHeldBack(broker, step.Now)
            && step.Image.Brokers.Values.Any(static other => other.IsActive)
            && !(losses.MayLook(broker, step.Now) && Elections.NeedReplica(step, broker));
    }

    public static void AddControlledShutdown(ControllerStep step, BrokerRegistration broker)
    {
        AddShuttingDown(step, broker);
        AddLeaving(step, broker.Id);
    }

    /// <summary>The broker is no longer eligible; its partitions stay as they are.</summary>
    public static void AddShuttingDown(ControllerStep step, BrokerRegistration broker)
    {
        if (!broker.InControlledShutdown)
        {
            step.Add(
                new BrokerRegistrationChangeRecord
                {
                    BrokerId = broker.Id.Value,
                    BrokerEpoch = broker.Epoch,
                    InControlledShutdown = 1,
                },
                1);
        }
    }

    public static void AddUnregistering(ControllerStep step, BrokerRegistration broker)
    {
        Elections.AddChanges(
            step,
            topic => topic.MayInvolve(broker.Id),
            image => image.Isr.Contains(broker.Id) || image.Elr.Contains(broker.Id),
            removed: broker.Id,
            added: BrokerId.None,
            // No partition must wait for it as its last eligible replica.
            uncleanlyShutDown: broker.Id);
        step.Add(new UnregisterBrokerRecord { BrokerId = broker.Id.Value, BrokerEpoch = broker.Epoch }, 0);
    }

    /// <summary>
    /// Handles the end of a broker's previous process. After an unclean shutdown it may have lost acknowledged records
    /// that were not flushed, so it is no longer an eligible leader (KIP-966).
    /// </summary>
    public static void AddShutdown(ControllerStep step, BrokerId broker, bool wasClean)
    {
        if (wasClean)
        {
            AddLeaving(step, broker);
            return;
        }

        // Partitions without an ISR keep their eligible replicas when the feature is turned off.
        Elections.AddChanges(
            step,
            topic => topic.MayInvolve(broker),
            image => image.Isr.Contains(broker) || image.Elr.Contains(broker),
            removed: BrokerId.None,
            added: BrokerId.None,
            uncleanlyShutDown: broker);
    }

    /// <summary>Marks directories as offline and removes the broker from the ISRs of the partitions in them.</summary>
    public static void AddOfflineDirectories(
        ControllerStep step,
        BrokerRegistration broker,
        IReadOnlyCollection<Uuid> offline)
    {
        ImmutableArray<Uuid> gone = broker.LogDirectories.RemoveAll(directory => !offline.Contains(directory));
        if (gone.IsEmpty)
        {
            return;
        }

        Elections.AddChanges(
            step,
            topic => topic.MayInvolve(broker.Id),
            image => image.Isr.Contains(broker.Id) && gone.Contains(image.DirectoryOf(broker.Id)),
            removed: broker.Id,
            added: BrokerId.None,
            uncleanlyShutDown: BrokerId.None);
        step.Add(
            new BrokerRegistrationChangeRecord
            {
                BrokerId = broker.Id.Value,
                BrokerEpoch = broker.Epoch,
                LogDirs = [.. broker.LogDirectories.RemoveAll(gone.Contains)],
            },
            2);
    }

    /// <summary>Replicas of a broker that cannot write hand over to in-sync replicas that can (I-54).</summary>
    public static void AddHandover(ControllerStep step, BrokerId broker) =>
        Elections.AddChanges(
            step,
            topic => topic.MayInvolve(broker),
            image => image.Isr.Length > 1
                && image.Isr.Contains(broker)
                && !Writability.OfDirectory(step, broker, image.DirectoryOf(broker)),
            removed: BrokerId.None,
            added: BrokerId.None,
            uncleanlyShutDown: BrokerId.None);

    public static void AddCordonedDirectories(
        ControllerStep step,
        BrokerRegistration broker,
        IReadOnlyList<Uuid>? cordoned)
    {
        // Null while the broker's metadata.version does not support them.
        if (cordoned is null || (broker.CordonedLogDirectories is { } known && known.SequenceEqual(cordoned)))
        {
            return;
        }

        step.Add(
            new BrokerRegistrationChangeRecord
            {
                BrokerId = broker.Id.Value,
                BrokerEpoch = broker.Epoch,
                CordonedLogDirs = [.. cordoned],
            },
            3);
    }

    private static void AddLeaving(ControllerStep step, BrokerId broker) =>
        Elections.AddChanges(
            step,
            topic => topic.MayInvolve(broker),
            image => image.Isr.Contains(broker),
            removed: broker,
            added: BrokerId.None,
            uncleanlyShutDown: BrokerId.None);
}
