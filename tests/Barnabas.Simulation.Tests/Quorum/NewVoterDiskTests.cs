namespace Barnabas.Simulation.Tests;

/// <summary>I-60: voters that may have forgotten what they acknowledged cannot outvote one that has it.</summary>
public sealed class NewVoterDiskTests
{
    [Fact]
    public void A_new_disk_and_an_outdated_voter_wait_for_the_voter_that_has_the_topic()
    {
        OperatedNodes nodes = WithTopicOnTheFirstTwo();
        nodes.ReplaceDisk(2);

        AssertNoController(nodes, 2, 3);
        Assert.True(nodes.HasSaid(2, "without 1@10.0.0.1:9093"), nodes.ToString());
        Assert.True(nodes.HasSaid(2, "barnabas.quorum.absent.voters=1"));
        Assert.True(nodes.HasSaid(3, "no answer from 1@10.0.0.1:9093. A voter with a new disk waits"));

        AssertAllKnowTheTopic(nodes);
    }

    [Fact]
    public void Two_new_disks_wait_for_the_third_voter()
    {
        OperatedNodes nodes = WithTopicOnTheFirstTwo();
        nodes.ReplaceDisk(2);
        nodes.ReplaceDisk(3);

        AssertNoController(nodes, 2, 3);

        AssertAllKnowTheTopic(nodes);
    }

    [Fact]
    public void A_voter_that_has_copied_only_a_part_still_waits_after_a_restart()
    {
        OperatedNodes nodes = WithTopicOnTheFirstTwo("controller.quorum.fetch.max.bytes=1\n");
        nodes.ReplaceDisk(2);
        nodes.Start(1, 2, 3);
        SimulatedDisk disk = nodes[2].Node.Disk;
        Assert.True(nodes.World.RunUntil(() => LogLength(disk) > 300, OperatedNodes.Patience));
        nodes.Kill(1, 2, 3);

        AssertNoController(nodes, 2, 3);

        AssertAllKnowTheTopic(nodes);
    }

    [Fact]
    public void A_lost_folder_of_the_metadata_counts_as_a_new_disk()
    {
        OperatedNodes nodes = WithTopicOnTheFirstTwo();
        nodes[2].Node.Disk.DeleteDirectory(OperatedNodes.MetadataFolder);

        AssertNoController(nodes, 2, 3);

        AssertAllKnowTheTopic(nodes);
    }

    [Fact]
    public void A_rolled_back_disk_is_noticed_by_the_other_directory_of_its_node()
    {
        OperatedNodes nodes = WithTopicOnTheFirstTwo(directories: 2, rollsBack: true);

        AssertNoController(nodes, 2, 3);

        AssertAllKnowTheTopic(nodes);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(2000)]
    [InlineData(2500)]
    public void A_rolled_back_disk_does_no_harm_if_the_complete_voter_starts_a_little_later(int delayMs)
    {
        OperatedNodes nodes = WithTopicOnTheFirstTwo(rollsBack: true);
        nodes.Start(2, 3);
        nodes.World.RunFor(TimeSpan.FromMilliseconds(delayMs));

        AssertAllKnowTheTopic(nodes);
    }

    [Fact]
    public void The_operator_can_give_up_a_voter()
    {
        OperatedNodes nodes = WithTopicOnTheFirstTwo();
        nodes.ReplaceDisk(2);
        nodes[2].Quorum += "\nbarnabas.quorum.absent.voters=1";

        nodes.Run(2, 3);

        Assert.True(nodes.Knows(2, "old"));
    }

    [Fact]
    public void A_new_cluster_begins_without_a_voter_only_if_the_operator_says_so()
    {
        OperatedNodes nodes = new(3, voters: 3);
        AssertNoController(nodes, 1, 2);
        nodes.Kill(1, 2);
        nodes.All.ForEach(static node => node.Quorum += "\nbarnabas.quorum.absent.voters=3");

        nodes.Run(1, 2);
        nodes.Run(3);
    }

    [Fact]
    public void A_new_cluster_has_a_controller_as_soon_as_its_last_voter_starts()
    {
        OperatedNodes nodes = new(3, voters: 3);
        AssertNoController(nodes, 1, 2);

        nodes.Start(3);

        Assert.True(nodes.World.RunUntil(() => nodes.HasSaid(3, "is the active controller"), TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void A_disk_that_is_replaced_in_a_running_cluster_votes_again_by_itself()
    {
        OperatedNodes nodes = new(3, voters: 3);
        nodes.Run(1, 2, 3);
        nodes.Create("orders", [1, 2, 3]);
        nodes.Kill(2);
        nodes.ReplaceDisk(2);
        nodes.Run(2);
        nodes.Kill(1, 2, 3);

        nodes.Run(2, 3);

        Assert.True(nodes.Knows(2, "orders"));
    }

    [Fact]
    public void An_outdated_voter_that_is_made_the_only_one_is_refused_until_the_operator_confirms_it()
    {
        OperatedNodes nodes = WithTopicOnTheFirstTwo();
        nodes[3].Quorum = OperatedNodes.VotersLine(3);

        // Twice: a start must not hide the edit.
        Assert.EndsWith("barnabas.quorum.absent.voters=1,2", nodes.Refusal(3), StringComparison.Ordinal);
        Assert.EndsWith("barnabas.quorum.absent.voters=1,2", nodes.Refusal(3), StringComparison.Ordinal);

        nodes[3].Quorum += "\nbarnabas.quorum.absent.voters=1,2";
        nodes.Run(3);
        nodes.Kill(3);
        nodes[3].Quorum = OperatedNodes.VotersLine(3);
        nodes.Run(3);
    }

    [Fact]
    public void A_voter_that_is_made_the_only_one_beside_a_running_quorum_is_refused_until_that_is_undone()
    {
        OperatedNodes nodes = new(3, voters: 3);
        nodes.Run(1, 2, 3);
        nodes.Kill(3);
        nodes[3].Quorum = OperatedNodes.VotersLine(3);
        Assert.Contains("Undo the edit", nodes.Refusal(3), StringComparison.Ordinal);

        nodes[3].Quorum = OperatedNodes.VotersLine(1, 2, 3);
        nodes.Run(1, 2, 3);
    }

    [Fact]
    public void A_majority_of_the_former_voters_goes_on_after_an_edit()
    {
        OperatedNodes nodes = WithTopicOnTheFirstTwo();
        nodes[2].Quorum = nodes[3].Quorum = OperatedNodes.VotersLine(2, 3);

        nodes.Run(2, 3);

        Assert.True(nodes.Knows(3, "orders"));
    }

    /// <summary>All nodes are down. Node 3 has missed the topic "orders".</summary>
    /// <param name="rollsBack">The first disk of node 2 is restored to the time before the topic.</param>
    internal static OperatedNodes WithTopicOnTheFirstTwo(
        string properties = "", int directories = 1, bool rollsBack = false)
    {
        OperatedNodes nodes = new(3, voters: 3, properties, directories);
        nodes.Run(1, 2, 3);
        nodes.Create("old", [3, 2, 1]);
        SimulatedSnapshot? before = nodes[2].Node.Disk.TakeSnapshot(SimulatedBroker.FirstDirectory);
        Assert.True(nodes[3].Close(OperatedNodes.Patience));
        nodes.World.RunFor(TimeSpan.FromSeconds(3));
        nodes.Create("orders", [1, 2]);
        nodes.Kill(1, 2);
        if (rollsBack)
        {
            nodes[2].Node.Disk.Restore(SimulatedBroker.FirstDirectory, before);
        }

        return nodes;
    }

    private static long LogLength(SimulatedDisk disk)
    {
        const string Path = OperatedNodes.MetadataFolder + "/00000000000000000000.log";
        if (!disk.FileExists(Path))
        {
            return 0;
        }

        using Kernel.IDiskFile file = disk.Open(Path, Kernel.FileOpening.Read);
        return file.Length;
    }

    private static void AssertNoController(OperatedNodes nodes, params int[] ids)
    {
        nodes.Start(ids);
        nodes.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.All(ids, id => Assert.True(nodes[id] is { IsReady: false, Failure: null }, nodes.ToString()));
    }

    private static void AssertAllKnowTheTopic(OperatedNodes nodes)
    {
        nodes.Run(1, 2, 3);
        Assert.All(nodes.All, node => Assert.True(nodes.Knows(node.Id, "orders")));
        Assert.Equal(["orders-0"], nodes.Folders(1, "orders"));
    }
}
