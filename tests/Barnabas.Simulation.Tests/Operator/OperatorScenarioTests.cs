using Xunit.Abstractions;

namespace Barnabas.Simulation.Tests;

/// <summary>Single incidents, with the checks of <see cref="OperatorSimulation"/>.</summary>
public sealed class OperatorScenarioTests(ITestOutputHelper output)
{
    private static readonly ClusterLayout Combined = new(3, 0, 0);
    private static readonly ClusterLayout Separate = new(0, 1, 3);
    private static readonly ClusterLayout Alone = new(1, 0, 0) { Directories = 2 };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_disk_after_a_full_stop_erases_no_other_replica(bool kills) => Run(Combined, run =>
    {
        SimulatedBroker last = StopBrokers(run, kills ? run.Machines.Kill : run.Machines.Stop);
        run.Damage.ReplaceDisks(last, last.Directories);
        run.Mistakes.Format(last);
        run.Machines.Start(run.Machines[1]);
        StartFirst(run, run.Machines[2]);
    });

    [Fact]
    public void The_last_leader_with_a_new_disk_erases_no_other_replica() => Run(Separate, run =>
    {
        SimulatedBroker last = StopBrokers(run, run.Machines.Stop);
        run.Damage.ReplaceDisks(last, last.Directories);
        run.Mistakes.Format(last);
        StartFirst(run, last);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_volume_that_is_rolled_back_without_a_reboot_erases_no_other_replica(bool toSnapshot) =>
        Run(Separate with { MinInSync = 2 }, run =>
        {
            run.Volumes.TakeSnapshot(run.Machines[4]);
            run.Machines.RunFor(TimeSpan.FromSeconds(3));
            SimulatedBroker last = StopBrokers(run, run.Machines.Kill);
            if (toSnapshot)
            {
                run.Damage.RollBack(last, 0, last.Directories);
            }
            else
            {
                run.Damage.LoseNewestBatches(last, SimulatedBroker.FirstDirectory, 10);
            }

            StartFirst(run, last);
        });

    [Fact]
    public void Half_a_batch_and_a_power_failure_of_the_last_replica_in_sync_lose_nothing() =>
        Run(Separate with { MinInSync = 2 }, run =>
        {
            run.Machines.Stop(run.Machines[2]);
            run.Machines.RunFor(TimeSpan.FromSeconds(3));
            run.Machines.Kill(run.Machines[3]);
            run.Damage.LeaveHalfBatches(run.Machines[3]);
            run.Machines.RunFor(TimeSpan.FromSeconds(1));
            run.Damage.LosePower(run.Machines[4]);
            // What a power failure takes is random; this is certain.
            run.Damage.LoseNewestBatches(run.Machines[4], SimulatedBroker.FirstDirectory, 5);
            StartFirst(run, run.Machines[3]);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_partitions_of_a_missing_directory_are_not_served_empty(bool isLeftOut) => Run(Alone, run =>
    {
        SimulatedBroker node = run.Machines[1];
        run.Machines.Stop(node);
        if (isLeftOut)
        {
            run.Mistakes.LeaveOut(node, node.Directories[1]);
        }
        else
        {
            run.Mistakes.Unmount(node, node.Directories[1], hasMountPoint: true);
        }

        StartFirst(run, node);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_partition_whose_only_folder_is_gone_is_not_served_empty(bool kills) => Run(
        Alone with { Directories = 1 },
        run =>
        {
            // Long enough for a checkpoint to name the new partition.
            run.Machines.RunFor(TimeSpan.FromSeconds(1.5));
            (kills ? (Action<SimulatedBroker>)run.Machines.Kill : run.Machines.Stop)(run.Machines[1]);
            run.Damage.RemoveFolder(run.Machines[1], SimulatedBroker.FirstDirectory, "orders0-0");
            run.Users.Topics[0].OnLastFolderDestroyed();
        },
        destroysRecords: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Another_first_log_directory_loses_no_topics(bool isNew) => Run(Alone, run =>
    {
        SimulatedBroker node = run.Machines[1];
        run.Machines.Stop(node);
        if (isNew)
        {
            run.Mistakes.AddDiskFirst(node, formats: true);
        }
        else
        {
            run.Mistakes.Reorder(node);
        }

        StartFirst(run, node);
    });

    [Fact]
    public void An_empty_voter_and_an_outdated_one_lose_no_topic() => Run(Combined with { MinInSync = 2 }, run =>
    {
        run.Machines.Stop(run.Machines[3]);
        run.Machines.RunFor(TimeSpan.FromSeconds(3));
        run.Users.CreateTopic();
        run.Machines.RunFor(TimeSpan.FromSeconds(1));
        Assert.NotNull(run.Users.Topics[^1].Id);
        run.Machines.All.ToList().ForEach(run.Machines.Kill);
        run.Damage.ReplaceDisks(run.Machines[2], SimulatedBroker.FirstDirectory);
        run.Mistakes.Format(run.Machines[2]);
        run.Machines.Start(run.Machines[2]);
        StartFirst(run, run.Machines[3]);
    });

    /// <summary>Stops the brokers one after the other, and returns the last one, which has led everything.</summary>
    private static SimulatedBroker StopBrokers(OperatorSimulation run, Action<SimulatedBroker> stop)
    {
        // Otherwise the last one would have records that no other has.
        run.Users.Topics.ToList().ForEach(static topic => topic.IsPaused = true);
        run.Machines.RunFor(TimeSpan.FromSeconds(1));
        foreach (SimulatedBroker broker in run.Cluster.Brokers)
        {
            stop(broker);
            run.Machines.RunFor(TimeSpan.FromSeconds(1));
        }

        run.Users.Topics.ToList().ForEach(static topic => topic.IsPaused = false);
        return run.Machines.All[^1];
    }

    /// <summary>The others are started by the healing.</summary>
    private static void StartFirst(OperatorSimulation run, SimulatedBroker node)
    {
        run.Machines.Start(node);
        run.Machines.RunFor(TimeSpan.FromSeconds(12));
    }

    private void Run(ClusterLayout layout, Action<OperatorSimulation> incident, bool destroysRecords = false)
    {
        OperatorSimulation run = new(seed: 1, new OperatorPlan(layout), output.WriteLine);
        OperatorResult result = run.Run(() => incident(run));
        Assert.True(result.Findings.Count == 0, result.ToString());
        Assert.Equal(destroysRecords, result.Destroyed > 0);
    }
}
