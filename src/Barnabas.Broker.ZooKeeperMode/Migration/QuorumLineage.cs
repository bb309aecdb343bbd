using System.Collections.Concurrent;

using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Raft;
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
    private volatile int _checkedEpoch = -1;

    /// <summary>True once the active controller has compared its log with all that it could reach.</summary>
    public bool IsChecked => quorum.Figures?.Epoch == _checkedEpoch;

    public void OnChecked(int epoch) => _checkedEpoch = epoch;

    /// <summary>True while a broker that would get requests has not reported what it has seen.</summary>
    public bool AwaitsBrokers(MetadataImage image) => image.Brokers.Values.Any(broker =>
        broker is { IsMigratingZkBroker: true, Fenced: false }
        && !(_passed.TryGetValue(broker.Id, out (int Quorum, long) passed) && passed.Quorum == image.Epoch));

    /// <summary>Calls back on any thread, with null unless this node is the active controller in the epoch.</summary>
    public void Lacks(MigrationZnode position, int epoch, Action<bool?> done) => quorum.Query(
        (member, _) => done(IsActive(member) && member.Replica.Epoch == epoch ? Lacks(member, position) : null),
        () => done(null));

    /// <summary>Checks the first heartbeat of each broker in an epoch, and freezes a log that fails.</summary>
    /// <param name="done">Called on any thread, with false if this node cannot check it now.</param>
    public void Check(BrokerHeartbeatRequest heartbeat, IMailbox mailbox, Action<bool> done)
    {
        BrokerId id = new(heartbeat.BrokerId);
        if (_passed.TryGetValue(id, out (int Quorum, long Broker) passed)
            && passed.Quorum == quorum.Figures?.Epoch
            && passed.Broker == heartbeat.BrokerEpoch)
        {
            done(true);
            return;
        }

        MigrationZnode? seen = SeenMigration.Parse(heartbeat.SeenMigration);
        quorum.Query(
            (member, _) =>
            {
                (MetadataImage image, int epoch) = (member.Replica.Commits.Replay.Image, member.Replica.Epoch);
                if (!IsActive(member))
                {
                    done(seen is null);
                    return;
                }

                if (seen?.Id == image.Migration.Id && Lacks(member, seen))
                {
                    quorum.Submit(new MarkOutdatedCommand(epoch), new ActionItem(static () => { }), mailbox);
                }
                else if (image.Brokers.ContainsKey(id))
                {
                    _passed[id] = (epoch, heartbeat.BrokerEpoch);
                }

                done(true);
            },
            () => done(seen is null));
    }

    private static bool IsActive(QuorumMember member) =>
        member is { Replica.IsLeader: true, Controller.IsActive: true };

    private static bool Lacks(QuorumMember member, MigrationZnode position) => member.Replica.Log.Lacks(
        new AppliedRecord(
            new LogPosition(position.MetadataEpoch, position.MetadataOffset + 1), position.MetadataTimestampMs));
}
