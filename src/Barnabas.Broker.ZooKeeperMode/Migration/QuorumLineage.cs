using System.Collections.Concurrent;

using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Checks that the metadata log has the records that ZooKeeper and the brokers in ZooKeeper mode have seen (I-89).
/// These brokers do not fetch the log, so they cannot compare it themselves. From any thread.
/// </summary>
internal sealed class QuorumLineage(MetadataQuorum quorum)
{
    /// <summary>The epochs of the quorum and of the broker in which its heartbeat has last passed.</summary>
    private readonly ConcurrentDictionary<BrokerId, (int Quorum, long Broker)> _passed = new();
    private volatile int _treeEpoch = -1;

    /// <summary>True once the active controller has compared its log with the tree, or could not reach that.</summary>
    public bool IsTreeChecked => quorum.Figures?.Epoch == _treeEpoch;

    public void OnTreeChecked(int epoch) => _treeEpoch = epoch;

    /// <summary>True if a heartbeat of this registration has passed in the current epoch of the quorum.</summary>
    public bool HasPassed(BrokerId broker, long brokerEpoch) =>
        _passed.TryGetValue(broker, out (int Quorum, long Broker) passed)
        && passed.Quorum == quorum.Figures?.Epoch
        && passed.Broker == brokerEpoch;

    /// <summary>Counts the unfenced brokers in ZooKeeper mode.</summary>
    public (int Passed, int Awaited) CountBrokers(MetadataImage image)
    {
        List<BrokerRegistration> brokers =
            [.. image.Brokers.Values.Where(static broker => broker is { IsMigratingZkBroker: true, Fenced: false })];
        int passed = brokers.Count(broker => HasPassed(broker.Id, broker.Epoch));
        return (passed, brokers.Count - passed);
    }

    /// <summary>Calls back on any thread, with null unless this node is the active controller in the epoch.</summary>
    public void Lacks(MigrationZnode position, int epoch, Action<bool?> done) => quorum.Query(
        (member, _) => done(IsActive(member) && member.Replica.Epoch == epoch ? Lacks(member, position) : null),
        () => done(null));

    /// <summary>Checks the first heartbeat of each broker in an epoch, and freezes a log that fails.</summary>
    /// <param name="done">Called on any thread, with an error unless the heartbeat is to be submitted.</param>
    public void Check(BrokerHeartbeatRequest heartbeat, IMailbox mailbox, Action<ErrorCode> done)
    {
        if (HasPassed(new BrokerId(heartbeat.BrokerId), heartbeat.BrokerEpoch))
        {
            done(ErrorCode.None);
            return;
        }

        MigrationZnode? seen = SeenMigrationFile.Parse(heartbeat.SeenMigration);
        ErrorCode otherwise = seen is null ? ErrorCode.None : ErrorCode.NotController;
        quorum.Query(
            (member, _) => done(IsActive(member) ? Check(member, heartbeat, seen, mailbox) : otherwise),
            () => done(otherwise));
    }

    private static bool IsActive(QuorumMember member) =>
        member is { Replica.IsLeader: true, Controller.IsActive: true };

    private static bool Lacks(QuorumMember member, MigrationZnode position) =>
        member.Replica.Log.Lacks(SeenMigrationFile.RecordOf(position));

    private ErrorCode Check(QuorumMember member, BrokerHeartbeatRequest heartbeat, MigrationZnode? seen, IMailbox home)
    {
        (MetadataImage image, int epoch) = (member.Replica.Commits.Replay.Image, member.Replica.Epoch);
        if (seen?.Id == image.Migration.Id)
        {
            if (Lacks(member, seen))
            {
                quorum.Submit(new MarkOutdatedCommand(epoch), new ActionItem(static () => { }), home);
                return ErrorCode.None;
            }

            if (heartbeat.HasRestoredTree && seen.MetadataOffset < member.Replica.Log.StartOffset)
            {
                return heartbeat.WantShutDown ? ErrorCode.None : MigrationRules.UncheckedError;
            }
        }

        if (image.TryGetBroker(new BrokerId(heartbeat.BrokerId), out BrokerRegistration? broker))
        {
            _passed[broker.Id] = (epoch, heartbeat.BrokerEpoch);
        }

        return ErrorCode.None;
    }
}
