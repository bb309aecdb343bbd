using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// A share group that consumes what the other clients of the cluster write: records of which some are deleted,
/// transactions, and a compacted topic that may expire. At the end each record must be accepted or a dead letter.
/// </summary>
internal sealed class ShareUsers
{
    public const string Group = "sharers";
    public const string DeadLetterTopic = "dlq.sharers";
    public const int StatePartitions = 2;

    public static readonly string Properties = $"""
        share.coordinator.state.topic.num.partitions={StatePartitions}
        share.coordinator.snapshot.update.records.per.snapshot=20
        share.coordinator.state.topic.prune.interval.ms=5000
        group.share.min.record.lock.duration.ms=1000
        group.share.record.lock.duration.ms=2000
        group.share.delivery.count.limit=4
        group.share.partition.max.record.locks=100
        group.share.min.session.timeout.ms=6000
        group.share.session.timeout.ms=6000
        group.share.min.heartbeat.interval.ms=500
        group.share.heartbeat.interval.ms=500
        """;

    private static readonly (string Name, string Value)[] GroupConfigs =
    [
        ("share.auto.offset.reset", "earliest"),
        ("share.isolation.level", "read_committed"),
        ("errors.deadletterqueue.topic.name", DeadLetterTopic),
        ("errors.deadletterqueue.copy.record.enable", "true"),
    ];

    private readonly SimulatedWorld _world;
    private readonly SimulatedCluster _cluster;
    private readonly ClusterPlan _plan;
    private readonly Findings _findings;
    private readonly IReactor _reactor;
    private readonly ShareLedger _ledger;
    private readonly List<ShareMember> _members = [];

    public ShareUsers(SimulatedWorld world, SimulatedCluster cluster, ClusterPlan plan, Findings findings)
    {
        (_world, _cluster, _plan, _findings) = (world, cluster, plan, findings);
        _reactor = world.AddNode("share-clients").Start().Network.Reactors[0];
        _ledger = new ShareLedger(world, cluster, findings);
        Faults = new ShareFaults(world, cluster, plan, NewClient("share-faults"));
    }

    public ShareFaults Faults { get; }

    /// <summary>Adds the share group to a plan, in place of the other groups.</summary>
    public static ClusterPlan Plan(ClusterPlan plan) => plan with
    {
        ShareMembers = 2 + plan.Members,
        Members = 0,
        ClassicMembers = 0,
        Groups = 0,
        Copiers = 1,
        TableRetentionMs = plan.TableRetentionMs ?? TableKeeper.LongRetentionMs,
        Release = null,
        Kinds = (plan.Kinds | ClusterFaultKinds.Kills) & ~ClusterFaultKinds.FeatureChanges,
    };

    /// <summary>Creates the dead-letter topic, configures the group, and starts its members.</summary>
    public bool Begin(ClusterOperator clusterOperator)
    {
        ClusterClient admin = NewClient("share-admin");
        _reactor.Post(new Turn(() => Configure(admin)));
        clusterOperator.CreateInTurn(DeadLetterTopic, ("errors.deadletterqueue.group.enable", "true"));
        if (!_cluster.Settle(() => _cluster.Brokers.All(IsPrepared) && _cluster.IsWhole(), "prepare the share group"))
        {
            return false;
        }

        _reactor.Post(new Turn(Faults.ConfigureDeadLetterTopic));
        Dictionary<Uuid, string> topics = ClusterSimulation.Topics.Select(static topic => topic.Name)
            .Append(TableKeeper.Topic)
            .ToDictionary(name => _cluster.Brokers.First().Image.Topics.All.Single(topic => topic.Name == name).Id);
        for (int i = 0; i < _plan.ShareMembers; i++)
        {
            ShareMembership membership = new(NewClient($"heartbeats-{i}"), topics, _world.Random.Split(), _findings);
            ShareMember member = new(NewClient($"sharer-{i}"), membership, _ledger, _world.Random.Split(), _findings);
            _members.Add(member);
            _reactor.Post(new Turn(membership.Work));
            _reactor.Post(new Turn(member.Work));
        }

        return true;
    }

    /// <summary>When nothing is written any more.</summary>
    public bool Finish(ClusterUsers users)
    {
        Faults.RefusesDeadLetters = false;
        _members.ForEach(static member => member.IsReliable = true);
        DeadLetterReader deadLetters = new(NewClient("dead-letters"), _ledger);
        List<(TopicPartition Partition, PartitionReader Reader)> readers =
            [.. ClusterSimulation.Topics.SelectMany(topic => Enumerable.Range(0, topic.Partitions)
                .Select(number => (new TopicPartition(topic.Name, number), NewReader(topic.Name, number))))];
        _reactor.Post(new Turn(deadLetters.Read));
        readers.ForEach(reader => _reactor.Post(new Turn(reader.Reader.Read)));
        if (!_cluster.Settle(
            () => readers.TrueForAll(static reader => reader.Reader.IsAtEnd), "let the topics be read"))
        {
            return false;
        }

        TopicPartition table = new(TableKeeper.Topic, 0);
        List<(TopicPartition Partition, long Offset)> due =
            [.. (_plan.TableExpires ? [] : users.Table!.LiveOffsets).Select(offset => (table, offset))];
        foreach ((TopicPartition partition, PartitionReader reader) in readers)
        {
            long deleted = users.DeletedUpTo(partition.Topic, partition.Partition);
            Dictionary<long, long> values = reader.Seen.ToDictionary();
            due.AddRange(values.Keys.Where(offset => offset >= deleted).Select(offset => (partition, offset)));
            _ledger.Expect(partition, (offset, value) =>
                values.TryGetValue(offset, out long written) ? written == value : offset < deleted);
        }

        _ledger.Expect(table, users.Table!.HasCommitted);
        bool IsDone()
        {
            due.RemoveAll(entry => _ledger.IsResolved(entry.Partition, entry.Offset));
            return due.Count == 0;
        }

        bool isDone = _cluster.Settle(IsDone, "deliver all records to the share group")
            || _findings.Require(false, $"{due.Count} records are lost, such as {string.Join(", ", due.Take(5))}");
        _members.ForEach(static member => member.IsStopped = true);
        return isDone;
    }

    private static bool IsPrepared(SimulatedBroker broker) => broker.Image.Topics.TryGet(DeadLetterTopic, out _)
        && !broker.Image.ConfigsOf(new ConfigResource(ConfigResourceType.Group, Group)).IsEmpty;

    private static void Configure(ClusterClient admin)
    {
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new()
        {
            ResourceType = (sbyte)ConfigResourceType.Group,
            ResourceName = Group,
            Configs = [.. GroupConfigs.Select(static config =>
                new IncrementalAlterConfigsRequest.AlterableConfig { Name = config.Name, Value = config.Value })],
        });
        admin.Ask<IncrementalAlterConfigsResponse>(admin.Any, request, 1, answer =>
        {
            if (answer?.Responses is not [{ ErrorCode: 0 }])
            {
                admin.Later(50, 200, () => Configure(admin));
            }
        });
    }

    private PartitionReader NewReader(string topic, int partition)
    {
        DeletedRecords deleted = new(_cluster, _plan, topic, partition);
        deleted.Request(long.MaxValue);
        return new PartitionReader(NewClient($"auditor-{topic}"), topic, partition, _findings, deleted: deleted);
    }

    private ClusterClient NewClient(string name) => new(_reactor, _cluster, name, _world.Random.Split(), _findings);
}
