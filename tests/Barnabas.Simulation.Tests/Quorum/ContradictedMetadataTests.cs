namespace Barnabas.Simulation.Tests;

/// <summary>I-61: a node stops, and keeps everything, if the controllers have lost committed metadata.</summary>
public sealed class ContradictedMetadataTests
{
    private const string Snapshots = """
        metadata.log.segment.ms=5000
        metadata.log.max.snapshot.interval.ms=5000
        metadata.max.retention.ms=5000

        """;

    [Theory]
    [InlineData("", 0)]
    [InlineData(Snapshots, 60)]
    public void A_voter_stops_if_the_others_have_gone_on_without_its_topic(string properties, int secondsAway)
    {
        OperatedNodes nodes = NewVoterDiskTests.WithTopicOnTheFirstTwo(properties, rollsBack: true);
        nodes.Run(2, 3);
        nodes.World.RunFor(TimeSpan.FromSeconds(secondsAway));

        AssertStops(nodes, 1);

        nodes.Kill(2, 3);
        nodes.DiscardMetadata(2);
        nodes.DiscardMetadata(3);
        nodes.Run(1, 2, 3);
        Assert.All(nodes.All, node => Assert.True(nodes.Knows(node.Id, "orders")));
    }

    [Fact]
    public void The_operator_can_accept_the_loss()
    {
        OperatedNodes nodes = NewVoterDiskTests.WithTopicOnTheFirstTwo(rollsBack: true);
        nodes.Run(2, 3);
        AssertStops(nodes, 1);

        nodes.DiscardMetadata(1);
        nodes.Run(1);

        Assert.EndsWith("-stray", Assert.Single(nodes.Folders(1, "orders")), StringComparison.Ordinal);
    }

    // The new log is shorter; has the same epochs and is longer; is only a snapshot; has lower epochs; higher ones.
    [Theory]
    [InlineData("", 0, 0, 0)]
    [InlineData("", 0, 0, 60)]
    [InlineData(Snapshots, 0, 0, 60)]
    [InlineData("", 2, 0, 60)]
    [InlineData("", 0, 2, 60)]
    public void A_broker_stops_if_the_only_voter_was_formatted_again_and_its_copy_restores_the_cluster(
        string properties, int restartsBefore, int restartsAfter, int secondsAway)
    {
        OperatedNodes nodes = WithBrokerAndNewVoter(properties, restartsBefore);
        Restart(nodes, restartsAfter);
        nodes.World.RunFor(TimeSpan.FromSeconds(secondsAway));

        AssertStops(nodes, 2);

        nodes.Kill(1);
        nodes.ReplaceDisk(1);
        nodes[1].Node.Disk.Restore(
            OperatedNodes.MetadataFolder, nodes[2].Node.Disk.TakeSnapshot(OperatedNodes.MetadataFolder));
        nodes.Run(1, 2);
        Assert.True(nodes.Knows(1, "orders"));
        Assert.Equal(["orders-0"], nodes.Folders(2, "orders"));
    }

    [Fact]
    public void A_running_broker_stops_too()
    {
        OperatedNodes nodes = new(2, voters: 1);
        nodes.Run(1, 2);
        nodes.Create("orders", [2]);
        nodes.Kill(1);
        nodes.ReplaceDisk(1);
        nodes.Start(1);

        AssertStops(nodes, 2);
    }

    [Fact]
    public void A_broker_without_its_own_metadata_keeps_partitions_that_nobody_knows()
    {
        OperatedNodes nodes = WithBrokerAndNewVoter("", 0);
        nodes.DiscardMetadata(2);

        Assert.Contains("neither their topics nor broker 2", nodes.Refusal(2), StringComparison.Ordinal);
        Assert.Contains("neither their topics nor broker 2", nodes.Refusal(2), StringComparison.Ordinal);
        Assert.Equal(["orders-0"], nodes.Folders(2, "orders"));
    }

    [Fact]
    public void A_broker_that_was_away_for_long_takes_the_snapshot_of_its_own_cluster()
    {
        OperatedNodes nodes = new(2, voters: 1, Snapshots);
        nodes.Run(1, 2);
        nodes.Create("orders", [2]);
        nodes.Kill(2);
        Restart(nodes, 1);
        nodes.Create("more", [1]);
        nodes.World.RunFor(TimeSpan.FromSeconds(60));

        nodes.Run(2);

        Assert.True(nodes.Knows(2, "more"));
    }

    private static OperatedNodes WithBrokerAndNewVoter(string properties, int restarts)
    {
        OperatedNodes nodes = new(2, voters: 1, properties);
        nodes.Run(1);
        Restart(nodes, restarts);
        nodes.Run(2);
        nodes.Create("orders", [2]);
        nodes.Kill(1, 2);
        nodes.ReplaceDisk(1);
        nodes.Run(1);
        return nodes;
    }

    private static void Restart(OperatedNodes nodes, int times)
    {
        for (int i = 0; i < times; i++)
        {
            nodes.Kill(1);
            nodes.Run(1);
        }
    }

    /// <summary>Twice, because the first start must not remove the evidence.</summary>
    private static void AssertStops(OperatedNodes nodes, int id)
    {
        Assert.Contains("contradict", nodes.Refusal(id), StringComparison.Ordinal);
        Assert.Contains("contradict", nodes.Refusal(id), StringComparison.Ordinal);
        Assert.Equal(["orders-0"], nodes.Folders(id, "orders"));
    }
}
