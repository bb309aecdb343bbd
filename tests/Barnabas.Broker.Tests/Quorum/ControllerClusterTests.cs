using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Raft;
using Barnabas.Simulation;
using Barnabas.Simulation.Tests;
using Xunit.Abstractions;

namespace Barnabas.Broker.Tests;

/// <summary>Several controllers, over the simulated network, with everything but the brokers.</summary>
public sealed class ControllerClusterTests(ITestOutputHelper output)
{
    private const string MetadataDirectory = "/data/__cluster_metadata-0";

    [Theory]
    [InlineData(3, false)]
    [InlineData(3, true)]
    [InlineData(2, false)]
    public void Controllers_elect_one_of_them_and_all_follow(int voters, bool isDynamic)
    {
        var cluster = new ControllerCluster(voters, seed: 1, isDynamic: isDynamic);
        for (int i = 0; i < 5; i++)
        {
            cluster.Write();
        }

        cluster.Settle();
        Assert.Single(cluster.Machines, static machine => machine.IsLeader);
    }

    [Fact]
    public void The_death_of_the_leader_is_noticed_at_once()
    {
        var cluster = new ControllerCluster(3, seed: 2);
        cluster.Write();
        cluster.Settle();
        cluster.World.RunFor(TimeSpan.FromSeconds(3));

        ControllerMachine leader = cluster.Leader!;
        leader.Stop(SimulatedEnd.Kill);
        // The machine goes on without it, and says so to who asks.
        leader.Machine.Start();
        TimeSpan gap = cluster.Write();

        Assert.True(gap < TimeSpan.FromMilliseconds(300), $"{gap}");
        cluster.Settle();
    }

    [Fact]
    public void A_leader_that_stops_in_order_hands_over()
    {
        var cluster = new ControllerCluster(3, seed: 3);
        cluster.Write();
        cluster.Settle();
        ControllerMachine leader = cluster.Leader!;
        bool isStopped = false;

        leader.Quorum!.Stop(() => isStopped = true);
        TimeSpan gap = cluster.Write();

        Assert.True(gap < TimeSpan.FromMilliseconds(200), $"{gap}");
        Assert.True(isStopped);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(10)]
    public void A_command_goes_to_the_next_leader_if_the_machine_of_the_first_falls_silent(ulong seed)
    {
        var cluster = new ControllerCluster(3, seed, observers: 1);
        cluster.Write();
        cluster.Settle();
        ControllerMachine asker = cluster.Machines[3];
        CreateTopicsRequest request = new();
        // Nobody can have replicas.
        request.Topics.Add(new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1 });

        cluster.World.Links.Isolate(cluster.Leader!.Machine);
        CreateTopicsCommand? done = asker.TryRun(
            asker.Controller!, new CreateTopicsCommand(request), TimeSpan.FromSeconds(8));

        Assert.Equal(ErrorCode.InvalidReplicationFactor, (ErrorCode?)done?.Response.Topics[0].ErrorCode);
    }

    [Fact]
    public void A_node_leads_while_its_broker_still_recovers_its_logs()
    {
        var cluster = new ControllerCluster(3, seed: 14);
        cluster.Write();
        cluster.Settle();
        ControllerMachine dead = cluster.Leader!;
        ControllerMachine[] busy = [.. cluster.Machines.Where(machine => machine != dead)];
        Array.ForEach(busy, static machine => machine.Machine.Block("metadata", TimeSpan.FromMinutes(2)));
        for (int i = 0; i < 100; i++)
        {
            cluster.Write();
        }

        dead.Stop(SimulatedEnd.Kill);
        // The machine goes on without it, and says so to who asks.
        dead.Machine.Start();
        cluster.Elect();
        ControllerMachine other = busy.Single(static machine => !machine.IsLeader);
        RegisterBrokerCommand? registered = other.TryRun(
            other.Controller!,
            new RegisterBrokerCommand(QuorumNode.Registration(9, new Uuid(9, 9))),
            TimeSpan.FromSeconds(5));

        Assert.Equal(ErrorCode.None, registered?.Error);
        cluster.World.RunFor(TimeSpan.FromMinutes(2));
        cluster.Settle();
    }

    [Fact]
    public void A_command_at_a_leader_that_is_cut_off_goes_to_the_next_one()
    {
        var cluster = new ControllerCluster(3, seed: 15);
        cluster.Write();
        cluster.Settle();
        ControllerMachine cut = cluster.Leader!;
        cluster.World.Links.Isolate(cut.Machine);
        cluster.World.After(TimeSpan.FromSeconds(8), cluster.World.Links.HealAll);

        IncrementalAlterConfigsCommand? done = cut.TryRun(
            cut.Controller!, ControllerCluster.Setting("late"), TimeSpan.FromSeconds(25));

        Assert.Equal(ErrorCode.None, done?.Error);
        cluster.Settle();
        Assert.All(cluster.Machines, static machine => Assert.Contains(
            "late", machine.Image.ConfigsOf(ConfigResource.AllBrokers).Keys));
    }

    /// <summary>Then the broker that has forwarded the request looks for the next one.</summary>
    [Fact]
    public void A_leader_that_loses_the_majority_says_so_of_forwarded_requests()
    {
        var cluster = new ControllerCluster(3, seed: 16, observers: 1);
        cluster.Write();
        cluster.Settle();
        ControllerMachine leader = cluster.Leader!;
        foreach (ControllerMachine voter in cluster.Machines.Take(3).Where(voter => voter != leader))
        {
            cluster.World.Links.Cut(leader.Machine, voter.Machine);
        }

        RequestContext context = new(KafkaPrincipal.Anonymous, "PLAINTEXT", System.Net.IPAddress.Loopback);
        ForwardedClient client = new(Version: 1, "client", context);
        EnvelopeResponse? answer = cluster.Machines[3].Ask<EnvelopeResponse>(
            leader, client.Wrap(ControllerCluster.Setting("late").Message), TimeSpan.FromSeconds(8));

        Assert.Equal(ErrorCode.NotController, (ErrorCode?)answer?.ErrorCode);
    }

    [Fact]
    public void A_leader_whose_disk_stays_full_leaves_the_lead_to_one_that_has_room()
    {
        var cluster = new ControllerCluster(3, seed: 11);
        cluster.Write();
        ControllerMachine full = cluster.Leader!;
        full.Machine.Disk.CapacityBytes = 0;

        // The rest of a block takes some records more.
        for (int i = 0; i < 200 && full.IsLeader; i++)
        {
            cluster.Write(seconds: 15);
        }

        Assert.False(full.IsLeader);
        for (int i = 0; i < 30; i++)
        {
            Assert.True(cluster.Write() < TimeSpan.FromSeconds(1));
            cluster.World.RunFor(TimeSpan.FromSeconds(1));
        }

        full.Machine.Disk.CapacityBytes = 1L << 30;
        cluster.Settle();
    }

    [Fact]
    public void A_leader_whose_disk_is_full_stays_if_the_others_need_its_vote()
    {
        var cluster = new ControllerCluster(2, seed: 13);
        cluster.Write();
        cluster.Settle();
        ControllerMachine full = cluster.Leader!;
        full.Machine.Disk.CapacityBytes = 0;

        cluster.World.RunFor(TimeSpan.FromMinutes(2));

        Assert.True(full.IsLeader);
        full.Machine.Disk.CapacityBytes = 1L << 30;
        cluster.Write();
        cluster.Settle();
    }

    [Fact]
    public void An_observer_follows_after_its_disk_was_full_when_it_found_the_leader()
    {
        var cluster = new ControllerCluster(1, seed: 12, observers: 1);
        cluster.Write();
        cluster.Settle();
        ControllerMachine observer = cluster.Machines[1];
        observer.Stop(SimulatedEnd.Kill);
        cluster.Write();
        SimulatedDisk disk = observer.Machine.Disk;
        QuorumStateFile state = new(disk, MetadataDirectory);
        state.Save(state.Load()!.Value with { Leader = BrokerId.None }, kraftVersion: 0, VoterSet.Empty);

        // The response that names the leader also contains records.
        disk.FailNext(
            SimulatedDiskCall.Write, DiskError.NoSpace, below: $"{MetadataDirectory}/{QuorumStateFile.Name}.tmp");
        observer.Start();
        cluster.Settle();
        Assert.False(disk.PlansFailure);
    }

    [Fact]
    public void Without_a_majority_nothing_is_written_and_it_goes_on_when_there_is_one_again()
    {
        var cluster = new ControllerCluster(3, seed: 4);
        cluster.Write();
        ControllerMachine[] away = [.. cluster.Machines.Where(static machine => !machine.IsLeader)];
        Array.ForEach(away, static machine => machine.Stop(SimulatedEnd.PowerLoss));

        Assert.True(cluster.World.RunUntil(() => cluster.Leader is null, TimeSpan.FromSeconds(5)));
        ControllerMachine left = cluster.Machines.Single(static machine => machine.Quorum is not null);
        Assert.True(cluster.World.RunUntil(() => left.Quorum!.UnavailableReason is not null, TimeSpan.FromSeconds(10)));
        Assert.Equal(
            "2 of the 3 voters must run and reach each other; no answer from "
                + string.Join(", ", away.Select(static machine => machine.Address)),
            left.Quorum!.UnavailableReason);
        away[0].Start();
        cluster.Write();
        Assert.Null(left.Quorum.UnavailableReason);
        away[1].Start();
        cluster.Settle();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_observer_tells_that_the_controllers_are_gone(bool isRefused)
    {
        var cluster = new ControllerCluster(1, seed: 9, observers: 1);
        cluster.Write();
        cluster.Settle();
        MetadataQuorum observer = cluster.Machines[1].Quorum!;
        Assert.Null(observer.UnavailableReason);

        cluster.Machines[0].Stop(SimulatedEnd.Kill);
        if (isRefused)
        {
            // The machine goes on without it, and says so to who asks.
            cluster.Machines[0].Machine.Start();
        }

        Assert.True(cluster.World.RunUntil(() => observer.UnavailableReason is not null, TimeSpan.FromSeconds(20)));
        Assert.EndsWith(
            $"no answer from {cluster.Machines[0].Address}", observer.UnavailableReason, StringComparison.Ordinal);
    }

    [Fact]
    public void Who_was_away_for_long_takes_a_snapshot()
    {
        var cluster = new ControllerCluster(3, seed: 5, snapshotAfter: 3_000);
        cluster.Write();
        cluster.Settle();
        ControllerMachine away = cluster.Machines.First(static machine => !machine.IsLeader);
        foreach (ControllerMachine machine in cluster.Machines)
        {
            machine.Options = machine.Options with { Retention = new MetadataRetention(0, null), SegmentBytes = 4_000 };
        }

        away.Stop(SimulatedEnd.Kill);
        foreach (ControllerMachine machine in cluster.Machines.Where(machine => machine != away))
        {
            machine.Stop(SimulatedEnd.Kill);
            machine.Start();
        }

        for (int i = 0; i < 60; i++)
        {
            cluster.Write();
        }

        away.Start();
        cluster.Settle();
        Assert.Contains(
            away.Machine.Disk.List(MetadataDirectory),
            static name => SnapshotId.TryParse(name, out SnapshotId id) && id.EndOffset > 0);
    }

    [Fact]
    public void A_controller_joins_the_voters_and_another_one_leaves_them()
    {
        var cluster = new ControllerCluster(1, seed: 6, observers: 2, isDynamic: true);
        cluster.Write();
        cluster.Settle();

        foreach (ControllerMachine joining in cluster.Machines.Skip(1))
        {
            Assert.Equal(ErrorCode.None, Change(cluster, new VoterChange.Add(
                new Voter { Key = KeyOf(joining), Endpoints = [joining.Endpoint] }, AnswerWhenCommitted: true)));
        }

        ControllerMachine first = cluster.Machines[0];
        Assert.Equal(ErrorCode.None, Change(cluster, new VoterChange.Remove(KeyOf(first))));
        first.Stop(SimulatedEnd.PowerLoss);
        cluster.Write();
        cluster.Settle();
        Assert.Equal("2,3", string.Join(',', Voters(cluster).Voters.Select(static voter => voter.Key.Id)));
    }

    [Fact]
    public void A_change_of_voters_for_which_the_disk_has_no_room_is_answered_once()
    {
        var cluster = new ControllerCluster(3, seed: 18, isDynamic: true);
        cluster.Write();
        cluster.Settle();
        ControllerMachine leader = cluster.Leader!;
        ControllerMachine other = cluster.Machines.First(machine => machine != leader);
        leader.Machine.Disk.FailNext(SimulatedDiskCall.Write, DiskError.NoSpace);
        int answers = 0;

        leader.Quorum!.Query(
            (member, now) => member.Voters.Begin(new VoterChange.Remove(KeyOf(other)), (_, _) => answers++, now),
            () => answers++);
        cluster.World.RunFor(TimeSpan.FromSeconds(5));

        Assert.Equal(1, answers);
        cluster.Write();
    }

    [Fact]
    public void A_leader_that_comes_back_at_another_address_is_followed()
    {
        var cluster = new ControllerCluster(2, seed: 19, isDynamic: true);
        cluster.Write();
        cluster.Settle();
        ControllerMachine leader = cluster.Leader!;
        ControllerMachine other = cluster.Machines.Single(machine => machine != leader);
        // Only this node has the record, so the other one cannot lead.
        cluster.World.Links.Isolate(other.Machine);
        leader.TryRun(ControllerCluster.Setting("last"), TimeSpan.FromMilliseconds(100));
        leader.Stop(SimulatedEnd.Kill);
        cluster.World.Links.HealAll();

        leader.Port++;
        leader.Options = leader.Options with { OwnEndpoints = [leader.Endpoint] };
        leader.Start();

        cluster.Write(seconds: 60);
        cluster.Settle();
    }

    [Fact]
    public void A_voter_stays_if_the_others_could_not_go_on_without_it()
    {
        var cluster = new ControllerCluster(3, seed: 17, isDynamic: true);
        cluster.Write();
        cluster.Settle();
        ControllerMachine[] others = [.. cluster.Machines.Where(static machine => !machine.IsLeader)];
        others[0].Stop(SimulatedEnd.PowerLoss);
        cluster.World.RunFor(TimeSpan.FromSeconds(3));

        Assert.Equal(ErrorCode.RequestTimedOut, Change(cluster, new VoterChange.Remove(KeyOf(others[1]))));
        cluster.Write();
        Assert.Equal(ErrorCode.None, Change(cluster, new VoterChange.Remove(KeyOf(others[0]))));
        Assert.Equal(ErrorCode.None, Change(cluster, new VoterChange.Remove(KeyOf(others[1]))));
        cluster.Write();
    }

    // KIP-853
    [Fact]
    public void A_quorum_of_configured_voters_goes_over_to_voters_in_its_log()
    {
        var cluster = new ControllerCluster(3, seed: 7, observers: 1);
        cluster.Write();
        cluster.Settle();
        cluster.World.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal((short)0, cluster.Leader!.Quorum!.KRaftVersion);
        Register(cluster);

        UpdateFeaturesRequest request = new();
        request.FeatureUpdates.Add(new() { Feature = Feature.KRaftVersionName, MaxVersionLevel = 1, UpgradeType = 1 });
        UpdateFeaturesResponse? answer = cluster.Leader!
            .TryRun(new UpdateFeaturesCommand(request), TimeSpan.FromSeconds(5))?.Response;
        Assert.Null(answer?.ErrorMessage);
        Assert.Equal(ErrorCode.None, (ErrorCode?)answer?.ErrorCode);
        cluster.Write();
        cluster.Settle();
        Assert.All(cluster.Machines, static machine => Assert.Equal((short)1, machine.Quorum!.KRaftVersion));

        ControllerMachine joining = cluster.Machines[3];
        Assert.Equal(ErrorCode.None, Change(cluster, new VoterChange.Add(
            new Voter { Key = KeyOf(joining), Endpoints = [joining.Endpoint] }, AnswerWhenCommitted: true)));

        // The configuration still names three voters; the log has the last word.
        foreach (ControllerMachine machine in cluster.Machines)
        {
            machine.Stop(SimulatedEnd.PowerLoss);
        }

        foreach (ControllerMachine machine in cluster.Machines)
        {
            machine.Start();
        }

        cluster.Write();
        cluster.Settle();
        Assert.Equal(cluster.Machines.Select(KeyOf), Voters(cluster).Voters.Select(static voter => voter.Key));
    }

    [Fact]
    public void What_was_answered_survives_all_that_happens_to_the_controllers()
    {
        int factor = int.TryParse(Environment.GetEnvironmentVariable("BARNABAS_SEEDS"), out int given) ? given : 1;
        foreach (ulong seed in CommitSeeds.After(Enumerable.Range(100, 12), 4 * factor, output))
        {
            try
            {
                PlayFaults(seed);
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                throw new InvalidOperationException($"seed {seed}: {failure.Message}", failure);
            }
        }
    }

    private static void PlayFaults(ulong seed)
    {
        var cluster = new ControllerCluster(3, seed, snapshotAfter: 4_000, isDynamic: seed % 2 == 0);
        SimulatedRandom random = cluster.World.Random.Split();
        for (int round = 0; round < 15; round++)
        {
            cluster.Write(seconds: 30);
            ControllerMachine victim = cluster.Machines[random.Next(3)];
            ControllerMachine other = cluster.Machines[random.Next(3)];
            switch (random.Next(5))
            {
                case 0: victim.Stop(SimulatedEnd.Kill); break;
                case 1: victim.Stop(SimulatedEnd.PowerLoss); break;
                case 2: victim.Machine.ResetConnections(); break;
                case 3: cluster.World.Links.CutOneWay(victim.Machine, other.Machine); break;
                case 4: cluster.World.Links.Isolate(victim.Machine); break;
            }

            cluster.World.RunFor(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(4)));
            cluster.Write(seconds: 30);
            cluster.World.Links.HealAll();
            if (victim.Quorum is null)
            {
                victim.Start();
            }
        }

        cluster.Settle(seconds: 30);
    }

    private static void Register(ControllerCluster cluster)
    {
        foreach (ControllerMachine machine in cluster.Machines)
        {
            ControllerRegistrationRequest request = new()
            {
                ControllerId = machine.Id,
                IncarnationId = new Uuid(1, machine.Id),
            };
            foreach ((string name, VersionRange range) in Feature.SupportedByThisSoftware())
            {
                request.Features.Add(new()
                {
                    Name = name,
                    MinSupportedVersion = range.Min,
                    MaxSupportedVersion = range.Max,
                });
            }

            RegisterControllerCommand? done =
                cluster.Elect().TryRun(new RegisterControllerCommand(request), TimeSpan.FromSeconds(5));
            Assert.Equal(ErrorCode.None, (ErrorCode?)done?.Response.ErrorCode);
        }
    }

    private static ReplicaKey KeyOf(ControllerMachine machine) => new(new BrokerId(machine.Id), machine.Directory);

    private static VoterSet Voters(ControllerCluster cluster)
    {
        VoterSet? voters = null;
        cluster.Elect().Quorum!.Query((member, _) => voters = member.Replica.Core.Voters, static () => { });
        Assert.True(cluster.World.RunUntil(() => voters is not null, TimeSpan.FromSeconds(5)));
        return voters!;
    }

    private static ErrorCode Change(ControllerCluster cluster, VoterChange change)
    {
        // As the tool does: what cannot be done at the moment is asked again.
        (ErrorCode Error, string? Message) outcome = default;
        for (int i = 0; i < 20; i++)
        {
            bool isDone = false;
            cluster.Elect().Quorum!.Query(
                (member, now) => member.Voters.Begin(
                    change,
                    (error, message) => (outcome, isDone) = ((error, message), true),
                    now),
                () => isDone = true);
            Assert.True(cluster.World.RunUntil(() => isDone, TimeSpan.FromSeconds(10)));
            if (outcome.Error != ErrorCode.RequestTimedOut)
            {
                break;
            }

            cluster.World.RunFor(TimeSpan.FromMilliseconds(200));
        }

        return outcome.Error;
    }
}
