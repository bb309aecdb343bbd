using Barnabas.Client;
using Barnabas.Kernel;
using Changes = System.Collections.Generic.Dictionary<
    Barnabas.Client.ConfigResource, System.Collections.Generic.IReadOnlyCollection<Barnabas.Client.ConfigAlteration>>;

namespace Barnabas.Operations;

/// <summary>
/// The changes of configurations that set and remove the throttles of one run (I-122). It remembers what it has
/// requested, because the status may not show that yet. Pure.
/// </summary>
internal sealed class ThrottleChanges
{
    private static readonly string[] RateKeys = [ThrottleKeys.LeaderRate, ThrottleKeys.FollowerRate];

    private readonly HashSet<(string Topic, string Key, int Partition, string Entry)> _entries = [];
    private readonly HashSet<(int Broker, string Key)> _rates = [];

    /// <summary>The brokers on which this run has set rates.</summary>
    public IEnumerable<int> Brokers => _rates.Select(static rate => rate.Broker).Distinct();

    /// <summary>Throttles moves. The topics come first: their marks are how a later run finds the moves.</summary>
    public Changes Add(IReadOnlyCollection<PlannedMove> moves, ClusterStatus cluster, long bytesPerSecond)
    {
        Changes changes = [];
        ILookup<string, PlannedMove> byTopic =
            moves.Where(static move => move.Kind == MoveKind.Replica).ToLookup(static move => move.Topic);
        foreach (TopicStatus topic in cluster.Topics.Where(topic => byTopic.Contains(topic.Name)))
        {
            Put(changes, new(ConfigResourceType.Topic, topic.Name), [
                .. Append(topic, ThrottleKeys.LeaderReplicas, topic.ThrottledLeaders, static move => move.From),
                .. Append(
                    topic, ThrottleKeys.FollowerReplicas, topic.ThrottledFollowers, static move => move.Targets()),
            ]);
        }

        return changes.Concat(SetRates(moves, cluster, bytesPerSecond)).ToDictionary();

        IEnumerable<ConfigAlteration> Append(
            TopicStatus topic, string key, IReadOnlyList<string> list, Func<PlannedMove, IEnumerable<int>> brokersOf)
        {
            (int Partition, string Entry)[] added =
            [
                .. byTopic[topic.Name].SelectMany(move => brokersOf(move)
                    .SelectMany(broker => OwnThrottles.EntriesToAdd(list, move.Partition, broker))
                    .Select(entry => (move.Partition, entry))),
            ];
            _entries.UnionWith(added.Select(item => (topic.Name, key, item.Partition, item.Entry)));
            return added.Length == 0
                ? []
                : [new(key, ConfigOperation.Append, string.Join(',', added.Select(static item => item.Entry)))];
        }
    }

    /// <summary>Sets or changes the rates of the brokers that take part in copies.</summary>
    public Changes SetRates(IEnumerable<PlannedMove> moves, ClusterStatus cluster, long bytesPerSecond)
    {
        ILookup<int, string> keys = moves.Where(static move => move.Kind != MoveKind.Leader)
            .SelectMany(static move => move.Disk is { } disk
                ? [(disk.Broker, ThrottleKeys.DiskRate)]
                : move.From.Union(move.To).SelectMany(static id => RateKeys.Select(key => (Broker: id, Key: key))))
            .Distinct().ToLookup(static rate => rate.Broker, static rate => rate.Key);
        Changes changes = [];
        foreach (BrokerStatus broker in cluster.Brokers.Where(static broker => broker.State == BrokerState.Up))
        {
            ConfigResource resource = new(ConfigResourceType.Broker, $"{broker.Id}");
            Put(changes, resource, [.. SetRates(broker, keys[broker.Id], bytesPerSecond)]);
        }

        return changes;
    }

    /// <summary>Removes our entries of some partitions from the lists of their topics.</summary>
    public Changes RemoveEntries(ClusterStatus cluster, Func<TopicPartition, bool> isReleased)
    {
        Changes changes = [];
        var requested =
            _entries.ToLookup(static entry => (entry.Topic, entry.Key), static entry => (entry.Partition, entry.Entry));
        foreach (TopicStatus topic in cluster.Topics)
        {
            Put(changes, new(ConfigResourceType.Topic, topic.Name), [
                .. Remove(topic.Name, ThrottleKeys.LeaderReplicas, topic.ThrottledLeaders),
                .. Remove(topic.Name, ThrottleKeys.FollowerReplicas, topic.ThrottledFollowers),
            ]);
        }

        return changes;

        IEnumerable<ConfigAlteration> Remove(string topic, string key, IReadOnlyList<string> list)
        {
            ILookup<bool, string> own = OwnThrottles.EntriesIn(list).Union(requested[(topic, key)])
                .ToLookup(item => isReleased(new TopicPartition(topic, item.Partition)), static item => item.Entry);
            return !own.Contains(true) ? []
                : own.Contains(false) || list.Except(own[true]).Any()
                    ? [new(key, ConfigOperation.Subtract, string.Join(',', own[true]))]
                    : [new(key, ConfigOperation.Delete, null)];
        }
    }

    /// <summary>The entries of these partitions were removed.</summary>
    public void Forget(Func<TopicPartition, bool> isReleased) =>
        _entries.RemoveWhere(entry => isReleased(new TopicPartition(entry.Topic, entry.Partition)));

    /// <summary>Removes our rates. Only a broker itself can change its configuration, so it must answer.</summary>
    public Changes RemoveRates(ClusterStatus cluster)
    {
        Changes changes = [];
        foreach (BrokerStatus broker in cluster.Brokers.Where(static broker => broker.State == BrokerState.Up))
        {
            Put(changes, new(ConfigResourceType.Broker, $"{broker.Id}"), [
                .. RateKeys.Append(ThrottleKeys.DiskRate)
                    .Where(key => broker.AllThrottles.FirstOrDefault(rate => rate.Key == key && !rate.IsInherited)
                        is { } rate ? OwnThrottles.IsOwn(rate) : _rates.Contains((broker.Id, key)))
                    .Select(static key => new ConfigAlteration(key, ConfigOperation.Delete, null)),
            ]);
        }

        return changes;
    }

    private static void Put(Changes changes, ConfigResource resource, ConfigAlteration[] alterations)
    {
        if (alterations.Length > 0)
        {
            changes[resource] = alterations;
        }
    }

    private IEnumerable<ConfigAlteration> SetRates(BrokerStatus broker, IEnumerable<string> keys, long bytesPerSecond)
    {
        foreach (string key in keys)
        {
            long rate = OwnThrottles.RateInForce(broker, key, bytesPerSecond);
            if (!broker.AllThrottles.Any(present => present.Key == key && present.BytesPerSecond == rate))
            {
                _rates.Add((broker.Id, key));
                yield return new ConfigAlteration(key, ConfigOperation.Set, $"{rate}");
            }
        }
    }
}
