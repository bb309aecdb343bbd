using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>A leader whose log lacks records that were uploaded.</summary>
public sealed class HiddenRecordsTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public void They_are_kept_and_reported_after_an_unclean_election_until_the_loss_is_accepted(int shared)
    {
        TieredRig rig = new("", 1, ("unclean.leader.election.enable", "true"));
        rig.Produce(shared);
        rig.Nodes.Kill(3);
        rig.Produce(9 - shared);
        rig.AwaitTiered();
        List<string> objects = rig.Objects;
        rig.FailOver();
        rig.Produce(12);
        rig.AwaitTiered();

        string report = Assert.Single(Reports(rig))!;
        Assert.Contains($"t-0 has lost uploaded records at offsets {shared} to 8", report);
        Assert.Empty(objects.Except(rig.Objects));
        rig.Bucket.Contents[report.Split(' ').Single(static word => word.Contains("given-up/"))] = [];
        rig.Pass(2);
        Assert.Empty(Reports(rig));
        rig.Nodes.Run(2);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.FailOver();
        Assert.Empty(Reports(rig));
    }

    [Fact]
    public void They_are_kept_and_reported_if_the_last_replica_has_lost_its_segments()
    {
        TieredRig rig = new("", 1, ("unclean.leader.election.enable", "true"));
        rig.Nodes.Kill(3);
        rig.Produce(6);
        rig.AwaitTiered();
        string folder = rig.Log(2).Identity.Directory;
        rig.Nodes.Kill(2);
        rig.Nodes[2].Node.Disk.DeleteFile($"{folder}/00000000000000000006.log");
        rig.Nodes.Run(2);
        rig.Pass(10);
        Assert.Equal(-1, rig.Leader);
        rig.Nodes.Ask<ElectLeadersResponse>(1, new ElectLeadersRequest { ElectionType = 1, TopicPartitions = null }, 2);
        rig.Await(() => rig.Leader == 2);
        rig.Pass(40);

        Assert.Contains("at offsets 0 to 5", Assert.Single(Reports(rig)));
        Assert.Equal(2, rig.RemoteSegments);
    }

    [Fact]
    public void Clean_elections_and_deleted_records_hide_nothing()
    {
        TieredRig rig = new();
        for (int round = 0; round < 3; round++)
        {
            rig.Produce(4);
            rig.AwaitTiered();
            rig.Log(rig.Leader).AdvanceLogStartOffset(new(round * 2));
            rig.FailOver();
            rig.Nodes.Run(2, 3);
            rig.Await(() => rig.State.Isr.Length == 2);
        }

        Assert.False(rig.Nodes.HasSaid(2, "lost uploaded") || rig.Nodes.HasSaid(3, "lost uploaded"));
    }

    [Fact]
    public void Offsets_in_neither_tier_of_the_leader_are_reported_until_another_replica_uploads_them()
    {
        TieredRig rig = new("follower.fetch.last.tiered.offset.enable=true", 1, ("local.retention.ms", "-2"));
        rig.Nodes.Kill(3);
        rig.Produce(13);
        rig.Await(() => rig.RemoteSegments == 4);
        rig.Pass(2);
        rig.Log(2).AdvanceLogStartOffset(new(1));
        rig.Nodes.Run(3);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.Pass(2);
        rig.Nodes.Kill(3);
        rig.Alter("remote.storage.enable=false remote.log.delete.on.disable=true");
        rig.Await(() => rig.RemoteSegments == 0);
        rig.Alter("remote.storage.enable=true remote.copy.lag.ms=-1 remote.copy.lag.bytes=700");
        rig.Nodes.Run(3);
        rig.Await(() => rig.State.Isr.Length == 2 && rig.RemoteSegments == 1);
        rig.Pass(15);
        Assert.Empty(Reports(rig, ReasonCodes.RemoteStoreFailing));

        rig.FailOver();
        rig.Alter("remote.copy.lag.ms=0");
        rig.Pass(15);
        Assert.Contains("the offsets 3 to 11", Assert.Single(Reports(rig, ReasonCodes.RemoteStoreFailing)));

        rig.Nodes.Run(2);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.FailOver();
        rig.Await(() => rig.RemoteSegments == 4);
        rig.Nodes.Run(3);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.FailOver();
        rig.Pass(15);
        Assert.Empty(Reports(rig, ReasonCodes.RemoteStoreFailing));
        Assert.Equal(TieredRig.Range(1, 13), rig.ReadAll());
    }

    private static IEnumerable<string?> Reports(TieredRig rig, string code = ReasonCodes.RemoteRecordsHidden) =>
        rig.Nodes.Ask<DescribeClusterResponse>(rig.Leader, new DescribeClusterRequest { IncludeReasons = true }, 2)
            .Reasons.Where(reason => reason.Code == code).Select(static reason => reason.Detail);
}
