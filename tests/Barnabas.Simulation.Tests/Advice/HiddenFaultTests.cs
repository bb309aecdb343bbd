using Barnabas.Kernel;
using Barnabas.Operations;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>Faults of an idle cluster, which its metadata do not show (I-120).</summary>
public sealed class HiddenFaultTests
{
    private SimulatedWorld _world = new(1);
    private SimulatedCluster _cluster = null!;
    private SimulatedBroker[] _brokers = [];
    private ScriptedClient _client = null!;
    private NodeSeams? _machine;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_follower_that_does_not_reach_its_leader_is_not_relied_on(bool isSilent)
    {
        Start(new(0, 1, 3) { MinInSync = 2 }, 2, 3, 4);
        Assert.True(Stop(4).IsSafe);
        if (isSilent)
        {
            _world.Links.Cut(Node(3), Node(2));
        }
        else
        {
            _world.Links.Reject(Node(3), Node(2));
            Node(3).ResetConnections();
        }

        Assert.Contains(Stop(4).Findings, finding => finding is { Code: "follower-cut-off", Nodes: [3] });
        Assert.False(Stop(2).IsSafe);
        Assert.True(Stop(3).IsSafe);

        // The fetcher's own report, which the console shows.
        HealthFinding found = Assert.Single(Health(checksLinks: false).Findings);
        Assert.Equal(("follower-cut-off", false), (found.Code, found.IsInferred));
        Assert.StartsWith("broker 3 cannot fetch from broker 2", found.Cause);
        Diagnosis why = Run(client => new Diagnoser(client).PartitionAsync("t", 0));
        Assert.Contains("broker 3 cannot", Assert.Single(why.Findings).Cause);

        _world.Links.HealAll();
        _world.RunFor(TimeSpan.FromSeconds(35));
        Assert.Empty(Health().Findings);
    }

    [Fact]
    public void A_follower_reports_that_its_leader_refuses_a_partition()
    {
        Start(new(0, 1, 2));
        Node(2).Block("metadata", TimeSpan.FromSeconds(6));
        _client.CreateTopic(_brokers[1], "t", [2, 3]);
        _world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Contains("its fetches fail with Unknown", Assert.Single(Health().Findings).Cause);
        _world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Empty(Health().Findings);
    }

    [Fact]
    public void A_leader_is_needed_while_its_followers_do_not_reach_each_other()
    {
        Start(new(0, 1, 3) { MinInSync = 2 }, 2, 3, 4);
        _world.Links.Cut(Node(3), Node(4));
        Assert.Equal((false, true), (Stop(2).IsSafe, Stop(3).IsSafe));
        Assert.Contains(Health().Findings, finding => finding.Code == "broker-link-broken");
    }

    [Fact]
    public void The_active_controller_is_needed_while_the_other_voters_do_not_reach_each_other()
    {
        Start(new(3, 0, 0));
        int active = Health().Controller!.Value;
        Assert.Equal("links-not-checked", Assert.Single(Stop(active).Findings).Code);
        _world.Links.Cut(Node(1 + (active % 3)), Node(1 + ((active + 1) % 3)));
        Assert.Equal("quorum-lost", Assert.Single(Stop(active).Findings).Code);
    }

    [Fact]
    public void A_ZooKeeper_that_has_just_gone_silent_is_noticed()
    {
        Start(new(0, 0, 2) { ZooKeepers = 1 }, 1, 2);
        Assert.True(Stop(1).IsSafe);
        _world.Links.Isolate(_cluster.Ensemble!.Machines[0]);
        Assert.Contains(
            Stop(1).Findings,
            finding => finding is { Code: "no-controller", Remedies: [{ Kind: RemedyKind.CheckZooKeeper }] });
        Assert.False(Health(checksLinks: false).IsHealthy);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_controller_with_a_full_disk_is_not_in_sync(int afterActive)
    {
        Start(new(0, 3, 1));
        int full = 1 + ((Health().Controller!.Value - 1 + afterActive) % 3);
        SimulatedDisk disk = Node(full).Disk;
        long capacity = disk.CapacityBytes;
        disk.CapacityBytes = disk.UsedBytes;
        _world.RunFor(TimeSpan.FromSeconds(1));

        HealthFinding found = Assert.Single(Health().Findings);
        Assert.Equal(("voter-disk-full", full), (found.Code, found.Nodes.Single()));
        Assert.False(Stop(1 + (full % 3)).IsSafe);
        disk.CapacityBytes = capacity;
        _world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Empty(Health().Findings);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(0, true)]
    [InlineData(1, true)]
    public void A_voter_whose_disk_has_just_filled_is_not_relied_on(int afterActive, bool lacksInodes)
    {
        Start(new(0, 3, 1));
        int full = 1 + ((Health().Controller!.Value - 1 + afterActive) % 3);
        SimulatedDisk disk = Node(full).Disk;
        long capacity = disk.CapacityBytes;
        (disk.CapacityBytes, disk.LacksInodes) = (lacksInodes ? capacity : disk.UsedBytes + 100_000, lacksInodes);
        HealthFinding found = Assert.Single(Stop(1 + (full % 3)).Findings);
        Assert.Equal(("quorum-lost", full), (found.Code, found.Nodes.Single()));

        (disk.CapacityBytes, disk.LacksInodes) = (capacity, false);
        Assert.True(Stop(1 + (full % 3)).IsSafe);
    }

    [Fact]
    public void A_broker_that_cannot_create_files_is_not_relied_on()
    {
        Start(new(0, 1, 2), 2, 3);
        Node(3).Disk.LacksInodes = true;
        Assert.Equal((false, true), (Stop(2).IsSafe, Stop(3).IsSafe));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(1, true)]
    public void A_segment_file_that_is_lost_under_a_running_broker_is_noticed(int segment, bool isTruncated)
    {
        StartWithSegments();
        Assert.Empty(Stop(2).Findings);
        if (isTruncated)
        {
            Node(3).Disk.Open(SegmentPath(segment), FileOpening.CreateOrTruncate).Dispose();
        }
        else
        {
            Node(3).Disk.DeleteFile(SegmentPath(segment));
        }

        HealthFinding found = Assert.Single(Stop(2).Findings);
        Assert.Equal(("partition-incomplete", 3, false), (found.Code, found.Nodes.Single(), found.IsInferred));
        Assert.True(Stop(3).IsSafe);
        Assert.Equal("partition-incomplete", Assert.Single(Health().Findings).Code);
        Assert.Equal("partition-incomplete", Run(client => new Diagnoser(client).TopicAsync("t")).Findings[0].Code);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_copy_of_a_replica_with_a_gap_is_not_relied_on(int segment)
    {
        StartWithSegments();
        Restart(3, disk => disk.DeleteFile(SegmentPath(segment)));
        Reassign(3, 2);
        _client.Ask<ElectLeadersResponse>(_brokers[0], new ElectLeadersRequest { TopicPartitions = null }, 2);
        _world.RunFor(TimeSpan.FromSeconds(3));
        Reassign(3, 2, 4);
        Reassign(2, 4);

        HealthFinding found = Assert.Single(Stop(2).Findings);
        Assert.Equal(("partition-incomplete", 4, true), (found.Code, found.Nodes.Single(), found.IsInferred));
        Assert.DoesNotContain("deleted", found.Cause);
        Assert.True(Stop(4).IsSafe);
    }

    [Fact]
    public void Replicas_that_differ_only_in_deleted_records_are_complete()
    {
        StartWithSegments(segmentBytes: 1000);
        DeleteRecordsRequest delete = new()
        {
            TimeoutMs = 5000,
            Topics = [new() { Name = "t", Partitions = [new() { Offset = 2 }] }],
        };
        _client.Ask<DeleteRecordsResponse>(_brokers[0], delete, 2);
        Reassign(2, 3, 4);
        ClusterStatus status = Run(static client => client.ReadStatusAsync(new() { ConfirmsVoters = true }));
        Assert.Equal(2, status.Partitions().Single().Replicas.DistinctBy(static replica => replica.Bytes).Count());
        Assert.Empty(ClusterHealth.Check(status).Findings);
    }

    [Fact]
    public void A_broker_whose_check_of_the_logs_blocks_is_not_relied_on()
    {
        Start(new(0, 1, 2), 2, 3);
        Node(3).Block("log-checks", TimeSpan.FromMinutes(2));
        Assert.Equal(("not-checked", Severity.Warning), Stop(2).Findings.Select(f => (f.Code, f.Severity)).Single());
        Assert.True(Stop(3).IsSafe);
        _world.RunFor(TimeSpan.FromMinutes(2));
        Assert.True(Stop(2).IsSafe);
    }

    [Fact]
    public void A_slow_check_of_the_logs_ends_within_a_long_timeout()
    {
        Start(new(0, 1, 2), 2, 3);
        Node(3).Block("log-checks", TimeSpan.FromSeconds(45));
        StatusScope patient = new() { ConfirmsVoters = true, Timeout = TimeSpan.FromMinutes(2) };
        Assert.Empty(StopCheck.Check(Run(client => client.ReadStatusAsync(patient)), 2).Findings);
    }

    [Fact]
    public void A_copy_learns_that_its_topic_was_compacted_earlier()
    {
        StartWithSegments();
        SetCleanupPolicy("compact");
        SetCleanupPolicy("delete");
        Reassign(2, 4);
        Assert.True(Node(4).Disk.FileExists($"{SimulatedBroker.FirstDirectory}/t-0/{4:D20}.compacted"));
    }

    [Fact]
    public void A_broker_that_returns_while_its_replica_is_replaced_sets_the_log_aside()
    {
        StartWithSegments();
        Assert.True(_cluster.Nodes[3].Close(TimeSpan.FromSeconds(30)));
        Restart(3, _ => Reassign(2, 4));
        Assert.True(Node(3).Disk.FileExists(SegmentPath(0)));
        _cluster.Nodes[3].Start();
        _world.RunFor(TimeSpan.FromSeconds(20));
        Assert.Contains("-stray", Assert.Single(FoldersOn(3)));

        // One that has been up for a minute deletes it.
        _world.RunFor(TimeSpan.FromMinutes(1));
        Reassign(2, 3);
        Assert.DoesNotContain(FoldersOn(4), static name => !name.EndsWith("-delete", StringComparison.Ordinal));

        IEnumerable<string> FoldersOn(int id) => Node(id).Disk.List(SimulatedBroker.FirstDirectory)
            .Where(static name => name.StartsWith("t-0", StringComparison.Ordinal));
    }

    [Fact]
    public void One_request_for_an_internal_topic_is_no_lasting_warning()
    {
        Start(new(1, 0, 0) { Properties = "offsets.topic.replication.factor=3" });
        _client.Ask<FindCoordinatorResponse>(_brokers[0], new FindCoordinatorRequest { Key = "g" }, 1);
        _world.RunFor(TimeSpan.FromSeconds(1));
        Assert.False(Health().IsHealthy);
        _world.RunFor(TimeSpan.FromSeconds(40));
        Assert.EndsWith("a client last needed it 41 s ago", Assert.Single(Health().Findings).Summary);
        Assert.True(Health().IsHealthy);
    }

    [Fact]
    public void The_controllers_of_a_migration_are_checked()
    {
        DualWriteRig rig = new DualWriteRig(controllers: 3).WithTopic().Migrate();
        rig.AwaitInSync(2);
        (_world, _brokers) = (rig.Cluster.World, rig.Cluster.Brokers);
        HealthReport health = Health();
        Assert.Empty(health.Findings);
        List<SimulatedBroker> standby = rig.Quorum.Controllers.FindAll(node => node.Id != health.Controller);
        Assert.Equal((true, true), (Stop(standby[0].Id).IsSafe, Stop(1).IsSafe));

        _world.Links.Isolate(rig.Cluster.Ensemble.Machines[0]);
        Assert.Contains(Health().Findings, finding => finding.Code == "broker-problem");
        _world.Links.HealAll();

        standby[0].Stop(SimulatedEnd.Kill);
        Assert.Equal("quorum-lost", Stop(standby[1].Id).Findings[0].Code);
        rig.Pause();
        Assert.Equal("voter-down", Health().Findings[0].Code);

        rig.Quorum.Stop();
        HealthFinding lost = Stop(1).Findings[0];
        Assert.Equal(("no-controller", RemedyKind.StartNode), (lost.Code, lost.Remedies[0].Kind));
    }

    /// <param name="replicas">Those of the only partition, if there is one.</param>
    private void Start(ClusterLayout layout, params List<int> replicas)
    {
        _cluster = new(_world, layout, new Findings(_world));
        (_brokers, _client) = ([.. _cluster.Brokers], new(_world));
        _cluster.Revive();
        Assert.True(_cluster.Settle(_cluster.IsWhole, "start"));
        if (replicas.Count > 0)
        {
            _client.CreateTopic(_cluster.Ensemble is null ? _brokers[0] : _cluster.Controller!, "t", replicas);
        }

        _world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Empty(Health().Findings);
    }

    /// <summary>Brokers 2 and 3 have four records, by default each in a segment of its own.</summary>
    private void StartWithSegments(int segmentBytes = 100)
    {
        Start(new(0, 1, 3));
        _client.CreateTopic(_brokers[0], "t", [2, 3], segmentBytes);
        _world.RunFor(TimeSpan.FromSeconds(3));
        for (int offset = 0; offset < 4; offset++)
        {
            Assert.Equal((ErrorCode.None, offset), _client.Produce(_brokers[0], "t"));
        }
    }

    private void Restart(int id, Action<SimulatedDisk> meanwhile)
    {
        Assert.True(_cluster.Nodes[id - 1].Close(TimeSpan.FromSeconds(30)));
        meanwhile(Node(id).Disk);
        _cluster.Nodes[id - 1].Start();
        _world.RunFor(TimeSpan.FromSeconds(10));
    }

    private void Reassign(params List<int> replicas)
    {
        AlterPartitionReassignmentsRequest request =
            new() { Topics = [new() { Name = "t", Partitions = [new() { Replicas = replicas }] }] };
        _client.Ask<AlterPartitionReassignmentsResponse>(_brokers[0], request, 0);
        _world.RunFor(TimeSpan.FromSeconds(10));
    }

    private void SetCleanupPolicy(string policy)
    {
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new()
        {
            ResourceType = 2,
            ResourceName = "t",
            Configs = [new() { Name = "cleanup.policy", Value = policy }],
        });
        _client.Ask<IncrementalAlterConfigsResponse>(_brokers[0], request, 1);
        _world.RunFor(TimeSpan.FromSeconds(3));
    }

    private static string SegmentPath(int offset) => $"{SimulatedBroker.FirstDirectory}/t-0/{offset:D20}.log";

    private SimulatedNode Node(int id) => _cluster.Nodes[id - 1].Node;

    private HealthReport Health(bool checksLinks = true) =>
        ClusterHealth.Check(
            Run(client => client.ReadStatusAsync(new() { ChecksLinks = checksLinks, ChecksLogs = checksLinks })));

    private StopVerdict Stop(int node) =>
        StopCheck.Check(Run(static client => client.ReadStatusAsync(new() { ConfirmsVoters = true })), node);

    private T Run<T>(Func<Operations.ClusterClient, Task<T>> command)
        where T : class =>
        new SimulatedTools(_world, _machine ??= _world.AddNode("tools").Start(), new Findings(_world))
            .Run(_brokers, command)!;
}
