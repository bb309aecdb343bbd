using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata.Tests;

/// <summary>A partition on brokers 1 to 3, which were all restarted without a clean shutdown.</summary>
public sealed class UncleanRecoveryTests
{
    private readonly Dictionary<int, long> _epochs = [];
    private ControllerContext _context = new();

    private PartitionImage Partition => _context.Partition("t");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_longest_log_is_elected_when_all_have_reported(bool withElr)
    {
        Crash(withElr);

        Report(3, Log(epoch: 0, end: 100));
        Report(2, Log(epoch: 0, end: 200));
        Assert.False(Partition.HasLeader);

        Report(1, Log(epoch: 0, end: 150));
        Assert.Equal(new BrokerId(2), Partition.Leader);
        Assert.Equal([new BrokerId(2)], Partition.Isr.AsEnumerable());
    }

    [Theory]
    [InlineData(true, 100, 1)]
    // Its first segments may have been lost, and the last in-sync replica still has those records.
    [InlineData(false, 100, 3)]
    [InlineData(true, 99, 3)]
    public void Of_equal_logs_the_one_that_remembers_a_deletion_is_elected(bool hasDeleted, long end, int elected)
    {
        Crash();

        Report(1, Log(epoch: 0, end) with { LogStart = new Offset(30), HasDeletedRecords = hasDeleted });
        Report(2, Log(epoch: 0, end: 100));
        Report(3, Log(epoch: 0, end: 100));

        Assert.Equal(new BrokerId(elected), Partition.Leader);
    }

    [Theory]
    [InlineData(true, 3, 3)]
    [InlineData(true, 2, 1)]
    [InlineData(false, 3, 3)]
    [InlineData(false, 2, 1)]
    public void An_expired_log_without_any_epoch_beats_records_only_if_it_led_last(bool withElr, int id, int elected)
    {
        Crash(withElr);

        Report(1, Log(epoch: 0, end: 55));
        Report(id == 3 ? 2 : 3, Log(epoch: 0, end: 50));
        Report(id, Log(epoch: -1, end: 100, committed: 100) with { LogStart = new Offset(100) });

        Assert.Equal(new BrokerId(elected), Partition.Leader);
    }

    [Theory]
    [InlineData(0, 1, 2)]
    [InlineData(0, 2, 1)]
    [InlineData(1, 0, 2)]
    [InlineData(1, 2, 0)]
    [InlineData(2, 0, 1)]
    [InlineData(2, 1, 0)]
    public void The_proof_of_one_log_counts_for_a_longer_one_in_any_order(int longer, int proven, int superseded)
    {
        Crash();
        int[] replicas = [.. Partition.Replicas.Select(static replica => replica.Value)];

        Report(replicas[longer], Log(epoch: 0, end: 21));
        Report(replicas[proven], Log(epoch: 0, end: 20, committed: 20) with { MatchedEpoch = new LeaderEpoch(2) });
        Report(replicas[superseded], Log(epoch: 1, end: 10));

        Assert.Equal(new BrokerId(replicas[longer]), Partition.Leader);
    }

    [Fact]
    public void A_conflict_is_reported_while_a_replica_is_awaited_and_no_election_on_request_decides_it()
    {
        Crash();
        // Broker 3 leads once more, and crashes again.
        Report(1, Log(epoch: 0, end: 0));
        Report(2, Log(epoch: 0, end: 0));
        Report(3, Log(epoch: 0, end: 1));
        Restart(3);
        Report(2, Log(epoch: 0, end: 25, committed: 25));
        Report(3, Log(epoch: 0, end: 40, committed: 40));
        _context.Heartbeat(1, _epochs[1], wantFence: true);
        Assert.Equal((ElectionRule.CompareLogs, 3, ""), Leaderless());

        Report(2, Log(epoch: 0, end: 25, committed: 25) with { LastEpoch = new(1), LastEpochStart = new Offset(20) });
        Assert.Equal((ElectionRule.CompareLogs, -1, "2,3"), Leaderless());

        Assert.Contains("brokers 3 and 2", ElectUncleanly());
        Assert.False(Partition.HasLeader);

        _context.Heartbeat(3, _epochs[3], wantFence: true);
        ElectUncleanly();
        Assert.Equal(new BrokerId(2), Partition.Leader);
    }

    [Fact]
    public void So_it_is_while_the_last_in_sync_replica_is_down()
    {
        Crash();
        Report(1, Log(epoch: 0, end: 0));
        Report(2, Log(epoch: 0, end: 0));
        Report(3, Log(epoch: 0, end: 1));
        _context.Heartbeat(3, _epochs[3], wantFence: true);

        Report(1, Log(epoch: 0, end: 40, committed: 40));
        Report(2, Log(epoch: 1, end: 25, committed: 25) with { LastEpochStart = new Offset(20) });

        Assert.Equal((ElectionRule.AnyComplete, -1, "1,2"), Leaderless());
    }

    [Fact]
    public void The_setting_decides_a_conflict_as_Apache_Kafka_does()
    {
        Crash();
        Report(1, Log(epoch: 0, end: 0));
        Report(2, Log(epoch: 0, end: 0));
        Report(3, Log(epoch: 0, end: 1));
        _context.Heartbeat(3, _epochs[3], wantFence: true);
        BrokerId[] running = [.. Partition.Replicas.Where(static replica => replica.Value != 3)];
        Report(running[0].Value, Log(epoch: 0, end: 40, committed: 40));
        Report(running[1].Value, Log(epoch: 1, end: 25, committed: 25) with { LastEpochStart = new Offset(20) });

        AllowUnclean();
        AwaitUncleanElection(running);

        Assert.Equal(running[0], Partition.Leader);
    }

    [Fact]
    public void The_setting_does_not_pass_over_the_last_in_sync_replica_before_its_report()
    {
        Crash();
        Report(1, Log(epoch: 0, end: 5));
        AllowUnclean();

        AwaitUncleanElection([.. Partition.Replicas]);

        Assert.Equal(new BrokerId(3), Partition.Leader);
    }

    [Fact]
    public void With_a_broker_that_cannot_report_the_last_leader_is_elected_as_in_Apache_Kafka()
    {
        Crash(kafka: 1);

        Assert.Equal(new BrokerId(3), Partition.Leader);
    }

    [Theory]
    [InlineData(ReplicaLogState.Lost, true)]
    [InlineData(ReplicaLogState.Missing, false)]
    [InlineData(ReplicaLogState.Offline, false)]
    [InlineData((ReplicaLogState)77, false)]
    public void The_election_waits_for_a_replica_whose_records_may_come_back(ReplicaLogState state, bool isElected)
    {
        Crash();

        Report(1, Log(epoch: 0, end: 100));
        Report(2, Log(epoch: 0, end: 100));
        Report(3, new ReplicaLog(Partition.LeaderEpoch, state));

        Assert.Equal(isElected, Partition.HasLeader);
    }

    [Theory]
    [InlineData(1, 100, true)]
    [InlineData(2, 150, true)]
    [InlineData(1, 99, false)]
    [InlineData(1, 0, false)]
    [InlineData(0, 150, false)]
    [InlineData(2, 99, false)]
    public void A_replica_without_segments_is_awaited_unless_another_reaches_as_far(int epoch, long end, bool isElected)
    {
        Crash();

        Report(1, Log(epoch, end));
        Report(2, Log(epoch, end));
        Report(3, Log(epoch: 1, end: 100) with { State = ReplicaLogState.Unreadable, HasGap = true });

        Assert.Equal(isElected, Partition.HasLeader);
    }

    [Theory]
    [InlineData(1, true, ReplicaLogState.Online, true)]
    [InlineData(3, true, ReplicaLogState.Online, false)]
    [InlineData(1, false, ReplicaLogState.Online, false)]
    [InlineData(1, true, ReplicaLogState.Lost, false)]
    [InlineData(1, true, ReplicaLogState.Unreadable, false)]
    public void The_report_of_a_stopped_broker_counts_only_if_its_log_is_whole_and_another_led_last(
        int id, bool withElr, ReplicaLogState state, bool isElected)
    {
        Crash(withElr);
        ReplicaLog log = Log(epoch: 0, end: 50) with { State = state, HasGap = state == ReplicaLogState.Unreadable };
        Report(id, log, wantFence: true);
        _context.Run(new LostBrokerCommand(
            new BrokerHeartbeatRequest { BrokerId = id, BrokerEpoch = _epochs[id] }, isGone: false));

        Report(2, Log(epoch: 0, end: 100));
        Report(id == 3 ? 1 : 3, Log(epoch: 0, end: 100));

        Assert.Equal(isElected, Partition.HasLeader);
    }

    [Fact]
    public void Only_an_administrator_starts_a_partition_whose_replicas_are_all_lost()
    {
        Crash();
        Array.ForEach([1, 2, 3], id => Report(id, new ReplicaLog(Partition.LeaderEpoch, ReplicaLogState.Lost)));
        Assert.False(Partition.HasLeader);

        ElectUncleanly();

        Assert.True(Partition.HasLeader);
    }

    [Fact]
    public void An_unclean_election_takes_the_best_running_replica_once_all_of_those_have_reported()
    {
        Crash();
        Report(1, Log(epoch: 0, end: 100));
        Report(2, Log(epoch: 0, end: 200));
        Assert.StartsWith("Broker 3 has not reported", ElectUncleanly());

        _context.Heartbeat(3, _epochs[3], wantFence: true);
        ElectUncleanly();

        Assert.Equal(new BrokerId(2), Partition.Leader);
    }

    [Fact]
    public void The_setting_does_not_elect_the_empty_target_of_a_move()
    {
        Crash();
        Array.ForEach([1, 2, 3], id => _context.Heartbeat(id, _epochs[id], wantFence: true));
        Restart(4);
        AllowUnclean();
        Assert.Equal(ErrorCode.None, Reassign([4]));
        Report(4, Log(epoch: -1, end: 0));

        AwaitUncleanElection([new BrokerId(4)]);

        Assert.False(Partition.HasLeader);
    }

    [Fact]
    public void A_target_on_Apache_Kafka_does_not_displace_the_last_in_sync_replica()
    {
        Crash();
        _context.Heartbeat(2, _epochs[2], wantFence: true);
        Report(1, Log(epoch: 0, end: 5));
        Report(3, Log(epoch: 0, end: 25));
        _epochs[4] = _context.AddBroker(4);
        Assert.Equal(ErrorCode.None, Reassign([4, 1, 3]));

        ElectUncleanly();

        Assert.Equal(new BrokerId(3), Partition.Leader);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_target_on_Apache_Kafka_is_not_elected_over_another_log(bool isFirst)
    {
        Crash();
        _context.Heartbeat(3, _epochs[3], wantFence: true);
        Report(1, Log(epoch: 0, end: 5));
        Report(2, Log(epoch: 0, end: 25));
        _epochs[4] = _context.AddBroker(4);
        Assert.Equal(ErrorCode.None, Reassign(isFirst ? [4, 1, 2] : [1, 2, 4]));
        Assert.StartsWith("Broker 4 cannot report its log", ElectUncleanly());
        _context.Heartbeat(4, _epochs[4], wantFence: true);

        ElectUncleanly();

        Assert.Equal(new BrokerId(2), Partition.Leader);
    }

    [Fact]
    public void The_setting_does_not_pass_over_a_target_on_Apache_Kafka()
    {
        Crash();
        Array.ForEach([1, 2, 3], id => _context.Heartbeat(id, _epochs[id], wantFence: true));
        _epochs[4] = _context.AddBroker(4);
        Assert.Equal(ErrorCode.None, Reassign([4, 1, 2]));
        AllowUnclean();

        _context.Heartbeat(1, _epochs[1]);
        Assert.False(Partition.HasLeader);

        _context.Heartbeat(4, _epochs[4], wantFence: true);
        AwaitUncleanElection([new BrokerId(1)]);
        Assert.Equal(new BrokerId(1), Partition.Leader);
    }

    [Fact]
    public void A_last_in_sync_replica_that_returns_on_Apache_Kafka_is_not_passed_over()
    {
        Crash(withElr: false);
        Restart(3, reports: false);
        Report(1, Log(epoch: 0, end: 5));
        Report(2, Log(epoch: 0, end: 5));

        ElectUncleanly();

        Assert.Equal(new BrokerId(3), Partition.Leader);
    }

    [Fact]
    public void No_reported_log_is_preferred_to_that_of_Apache_Kafka()
    {
        Crash();
        int[] replicas = [.. Partition.Replicas.Select(static replica => replica.Value).Except([3])];
        _context.Heartbeat(3, _epochs[3], wantFence: true);
        Restart(replicas[0], reports: false);
        Report(replicas[1], Log(epoch: 0, end: 5));
        Assert.Contains("cannot report its log", ElectUncleanly());

        _context.Heartbeat(replicas[1], _epochs[replicas[1]], wantFence: true);
        ElectUncleanly();

        Assert.Equal(new BrokerId(replicas[0]), Partition.Leader);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_move_is_not_completed_by_the_unclean_election_of_a_target_that_never_leads(bool onlyRemoves)
    {
        _context = new ControllerContext(bootstrap: ControllerContext.AllFeatures(withElr: false));
        Array.ForEach<int>(onlyRemoves ? [1, 2] : [1], id => Restart(id));
        _context.CreateTopic("t", replicationFactor: (short)(onlyRemoves ? 2 : 1));
        Restart(2);
        AllowUnclean();
        Assert.Equal(ErrorCode.None, Reassign([2]));
        _context.Heartbeat(1, _epochs[1], wantFence: true);
        Assert.Equal(new BrokerId(2), Partition.Leader);

        _context.Heartbeat(2, _epochs[2], wantFence: true);
        Restart(1);

        Assert.Equal(new BrokerId(1), Partition.Leader);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Cancelling_a_reassignment_does_not_replace_the_comparison(bool withElr)
    {
        Crash(withElr);
        Restart(4);
        Assert.Equal(ErrorCode.None, Reassign([1, 2, 4]));
        AllowUnclean();

        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Reassign(null));
        Assert.Empty(Partition.Isr);
    }

    [Fact]
    public void An_unregistered_broker_is_not_waited_for()
    {
        Crash();
        Unregister(1);

        Report(3, Log(epoch: 0, end: 100));
        Report(2, Log(epoch: 0, end: 200));

        Assert.Equal(new BrokerId(2), Partition.Leader);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Unless_it_was_the_last_in_sync(bool withElr)
    {
        Crash(withElr);
        Unregister(3);
        Report(1, Log(epoch: 0, end: 100));
        Report(2, Log(epoch: 0, end: 200));
        Assert.False(Partition.HasLeader);

        Restart(3);
        Report(3, Log(epoch: 0, end: 300));

        Assert.Equal(new BrokerId(3), Partition.Leader);
    }

    [Fact]
    public void A_report_of_an_earlier_epoch_or_process_does_not_count()
    {
        Crash();
        Report(1, Log(epoch: 0, end: 100));
        Report(2, Log(epoch: 0, end: 100) with { CurrentLeaderEpoch = new LeaderEpoch(0) });
        Report(3, Log(epoch: 0, end: 100));
        Assert.False(Partition.HasLeader);

        Restart(1);
        Report(2, Log(epoch: 0, end: 100));
        Assert.False(Partition.HasLeader);
    }

    [Fact]
    public void A_shorter_log_is_not_elected_while_the_best_one_is_fenced()
    {
        Crash();
        Report(1, Log(epoch: 0, end: 200), wantFence: true);
        Report(2, Log(epoch: 0, end: 100));
        Report(3, Log(epoch: 0, end: 100));

        Assert.False(Partition.HasLeader);
    }

    private ReplicaLog Log(int epoch, long end, long committed = 0) =>
        new(Partition.LeaderEpoch, ReplicaLogState.Online)
        {
            LastEpoch = new LeaderEpoch(epoch),
            HighWatermark = new Offset(committed),
            LogEnd = new Offset(end),
        };

    /// <summary>Broker 3 is the last leader.</summary>
    private (ElectionRule Rule, int Fallback, string Conflicting) Leaderless()
    {
        ListPartitionReassignmentsCommand command = new(new() { IncludeLeaderless = true });
        var reported = Assert.Single(_context.Run(command).Response.Leaderless);
        return ((ElectionRule)reported.Rule, reported.FallbackId, string.Join(',', reported.Conflicting.Order()));
    }

    private void Crash(bool withElr = true, int kafka = 0)
    {
        _context = new ControllerContext(bootstrap: ControllerContext.AllFeatures(withElr));
        Array.ForEach([1, 2, 3], id => Restart(id, reports: id != kafka));
        _context.CreateTopic("t", replicationFactor: 3);
        Array.ForEach([1, 2, 3], id => _context.Heartbeat(id, _epochs[id], wantFence: true));
        Array.ForEach([1, 2, 3], id => Restart(id, reports: id != kafka));
    }

    private void Restart(int id, bool reports = true)
    {
        _context.Pass(TimeSpan.FromMinutes(1));
        BrokerRegistrationRequest request = _context.Registration(id);
        if (reports)
        {
            request.Features.Add(new() { Name = UncleanRecovery.FeatureName, MaxSupportedVersion = 1 });
        }

        _epochs[id] = _context.Run(new RegisterBrokerCommand(request)).Response.BrokerEpoch;
        Assert.False(_context.Heartbeat(id, _epochs[id]).Response.IsFenced);
    }

    private void Report(int id, ReplicaLog log, bool wantFence = false)
    {
        Assert.True(_context.Image.Topics.TryGet("t", out TopicImage? topic));
        _context.Run(new BrokerHeartbeatCommand(new BrokerHeartbeatRequest
        {
            BrokerId = id,
            BrokerEpoch = _epochs[id],
            CurrentMetadataOffset = _context.Core.NextOffset - 1,
            WantFence = wantFence,
            ReplicaLogs = [log.ToMessage(new TopicIdPartition(topic.Id, 0))],
        }));
    }

    private void Unregister(int id)
    {
        _context.Heartbeat(id, _epochs[id], wantFence: true);
        _context.Run(new UnregisterBrokerCommand(new UnregisterBrokerRequest { BrokerId = id }));
    }

    private void AllowUnclean()
    {
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new()
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = "t",
            Configs = [new() { Name = "unclean.leader.election.enable", Value = "true" }],
        });
        _context.Run(new IncrementalAlterConfigsCommand(request));
    }

    private void AwaitUncleanElection(BrokerId[] running)
    {
        for (int seconds = 0; seconds <= _context.Options.UncleanElectionCheckInterval.TotalSeconds; seconds++)
        {
            _context.Pass(TimeSpan.FromSeconds(1));
            Array.ForEach(running, replica => _context.Heartbeat(replica.Value, _epochs[replica.Value]));
            _context.Tick();
        }
    }

    private ErrorCode Reassign(List<int>? replicas)
    {
        AlterPartitionReassignmentsRequest request = new();
        request.Topics.Add(new() { Name = "t", Partitions = [new() { Replicas = replicas }] });
        return (ErrorCode)_context.Run(new AlterPartitionReassignmentsCommand(request))
            .Response.Responses[0].Partitions[0].ErrorCode;
    }

    private string? ElectUncleanly() =>
        _context.Run(new ElectLeadersCommand(new ElectLeadersRequest { ElectionType = 1, TopicPartitions = null }))
            .Response.ReplicaElectionResults[0].PartitionResult[0].ErrorMessage;
}
