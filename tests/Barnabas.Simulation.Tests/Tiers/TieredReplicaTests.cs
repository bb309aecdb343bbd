using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Simulation.Tests;

/// <summary>Restarts, elections, new followers and moves of a tiered partition.</summary>
public sealed class TieredReplicaTests
{
    /// <summary>apache/kafka#14301, #14340</summary>
    [Fact]
    public void Restarts_and_elections_keep_the_log_start()
    {
        TieredRig rig = new();
        rig.Produce(6);
        rig.AwaitTiered();
        rig.FailOver();
        Assert.Equal(0, rig.List(-2));
        Assert.True(rig.Nodes[3].Close(OperatedNodes.Patience));
        rig.Nodes.Run(2, 3);
        rig.Pass(3);

        Assert.Equal(TieredRig.Range(0, 6), rig.ReadAll());
    }

    /// <summary>apache/kafka#20201</summary>
    [Fact]
    public void A_follower_waits_for_the_metadata_and_takes_over_the_producers()
    {
        TieredRig rig = new();
        RecordBatchTemplate first = new() { Producer = new(7, 0), BaseSequence = 0 };
        rig.Nodes.Kill(3);
        rig.Produce(1, template: first);
        rig.Produce(5);
        rig.AwaitTiered();
        rig.Nodes.Start(3);
        rig.Nodes[3].Node.BlockAll("tiering", TimeSpan.FromSeconds(6));
        rig.Pass(5);
        Assert.Single(rig.State.Isr);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.Nodes[3].Stop(SimulatedEnd.PowerLoss);
        rig.Nodes.Run(3);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.FailOver();

        Assert.Equal(0, rig.Produce(1, template: first));
        Assert.Equal(TieredRig.Range(0, 6), rig.ReadAll());
    }

    [Fact]
    public void A_follower_may_crash_at_any_step_of_its_restart()
    {
        TieredRig rig = new("replica.lag.time.max.ms=1000");
        SimulatedBroker follower = rig.Nodes[3];
        int crashes = 0;
        for (int calls = 0; calls < 60; calls++)
        {
            rig.Nodes.Kill(3);
            rig.Produce(1, template: new() { Producer = new(calls, 0), BaseSequence = 0 });
            rig.AwaitTiered();
            rig.Bucket.IsDown = true;
            rig.Nodes.Run(3);
            follower.Node.Disk.CrashAfter(calls);
            rig.Bucket.IsDown = false;
            try
            {
                rig.Await(() => rig.State.Isr.Length == 2);
            }
            catch (SimulatedCrashException)
            {
                crashes++;
            }

            follower.Node.Disk.CrashAfter(null);
            follower.Stop(calls % 2 == 0 ? SimulatedEnd.PowerLoss : SimulatedEnd.Kill);
            rig.Nodes.Run(3);
            rig.Await(() => rig.State.Isr.Length == 2);

            Assert.Equal((0, calls + 1), (rig.Log(3).LogStartOffset.Value, rig.Log(3).ProducerCount));
            Assert.Equal(0, rig.Log(3).LeaderEpochs.EpochAt(Offset.Zero).Value);
        }

        Assert.InRange(crashes, 20, 59);
    }

    /// <summary>KIP-1023</summary>
    [Fact]
    public void An_empty_follower_may_skip_all_that_is_uploaded()
    {
        foreach ((bool skips, long start) in new[] { (false, 3L), (true, 9L) })
        {
            TieredRig rig = new($"follower.fetch.last.tiered.offset.enable={skips}");
            rig.Nodes.Kill(3);
            rig.Produce(3);
            rig.AwaitTiered();
            rig.Alter("local.retention.ms=-2");
            rig.Produce(7);
            rig.Pass(2);
            rig.Nodes.Run(3);
            rig.Await(() => rig.State.Isr.Length == 2);

            Assert.Equal((0, start), (rig.Log(3).LogStartOffset.Value, rig.Log(3).Local.Start.Value));
        }
    }

    [Theory]
    [InlineData(1, 9)]
    [InlineData(9, 9)]
    public void An_empty_follower_also_skips_uploads_if_its_leader_has_all_records(long logStart, long localStart)
    {
        TieredRig rig = new("follower.fetch.last.tiered.offset.enable=true", 1, ("local.retention.ms", "-2"));
        rig.Nodes.Kill(3);
        rig.Produce(10);
        rig.Pass(2);
        rig.Log(2).AdvanceLogStartOffset(new(logStart));
        rig.Nodes.Run(3);
        rig.Await(() => rig.State.Isr.Length == 2);

        Assert.Equal((logStart, localStart), (rig.Log(3).LogStartOffset.Value, rig.Log(3).Local.Start.Value));
        rig.FailOver();
        Assert.Equal(TieredRig.Range((int)logStart, 10), rig.ReadAll());
    }

    /// <summary>apache/kafka#14004, #15817, #16237</summary>
    [Fact]
    public void Unclean_elections_leave_one_history()
    {
        for (ulong seed = 0; seed < 4; seed++)
        {
            SimulatedRandom random = new SimulatedWorld(seed).Random;
            TieredRig rig = new("", 1, ("unclean.leader.election.enable", "true"));
            List<long> kept = [];
            for (int round = 0, next = 0; round < 5; round++)
            {
                // Both replicas get the first records, and only the leader and the bucket the others.
                (int shared, int lost) = (1 + random.Next(5), random.Next(6));
                rig.Bucket.FailOneIn(30);
                rig.Produce(shared);
                kept.AddRange(TieredRig.Range(next, next + shared));
                next += shared + lost;
                rig.Pass(random.Next(2) * 2);
                rig.Nodes.Kill(5 - rig.Leader);
                rig.Produce(lost);
                rig.AwaitTiered();
                rig.FailOver();
                rig.Nodes.Run(2, 3);
                rig.Await(() => rig.State.Isr.Length == 2);
                rig.Bucket.FailOneIn(0);
                Assert.Equal(kept, rig.ReadAll());
            }

            // Expiry also removes the overlapping segments, and those of the lost histories.
            rig.Produce(6);
            rig.Alter("retention.ms=100");
            rig.Pass(45);
            Assert.Empty(rig.Objects);
        }
    }

    /// <summary>apache/kafka#15947</summary>
    [Fact]
    public void A_move_between_directories_copies_only_the_local_part()
    {
        TieredRig rig = new();
        rig.Produce(6);
        rig.AwaitTiered();
        rig.Alter("local.retention.ms=-2");
        rig.Produce(4);
        string before = rig.Log(2).Identity.Directory;
        string target = rig.Nodes[2].Directories.Single(path => $"{path}/t-0" != before);
        AlterReplicaLogDirsRequest move = new() { Dirs = [new() { Path = target }] };
        move.Dirs[0].Topics.Add(new() { Name = "t", Partitions = [0] });
        rig.Nodes.Ask<AlterReplicaLogDirsResponse>(2, move, 2);
        rig.Await(() => rig.Log(2).Identity.Directory != before);

        rig.Alter("local.retention.ms=1");
        rig.AwaitTiered();

        Assert.Equal(4, rig.RemoteSegments);
        Assert.Equal(TieredRig.Range(0, 10), rig.ReadAll());
    }

    [Fact]
    public void A_lost_epoch_file_is_rebuilt_from_the_remote_metadata()
    {
        TieredRig rig = new();
        rig.Produce(4);
        rig.FailOver();
        rig.Produce(4);
        rig.AwaitTiered();
        Assert.True(rig.Nodes[3].Close(OperatedNodes.Patience));
        rig.Nodes[3].Node.Disk.DeleteFile($"{rig.Log(3).Identity.Directory}/leader-epoch-checkpoint");
        rig.Nodes.Run(3);
        rig.Await(() => rig.Leader == 3);
        rig.Pass(3);

        Assert.Equal(TieredRig.Range(0, 8), rig.ReadAll());
    }

    [Fact]
    public void An_uploaded_segment_that_was_deleted_by_hand_is_read_remotely()
    {
        TieredRig rig = new("", 1, ("local.retention.ms", "-2"));
        rig.Produce(10);
        rig.Pass(2);
        rig.Log(2).ReleaseFiles();
        rig.Nodes[2].Node.Disk.DeleteFile($"{rig.Log(2).Identity.Directory}/00000000000000000003.log");
        Assert.NotEqual(0, rig.Fetch(3)[0].ErrorCode);
        rig.Pass(1);

        Assert.Equal(TieredRig.Range(0, 10), rig.ReadAll());
        Assert.False(rig.Log(2).HasGap);
    }

    [Fact]
    public void A_follower_that_may_not_describe_the_topic_says_so()
    {
        TieredRig rig = new("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n"
            + "allow.everyone.if.no.acl.found=true");
        rig.Nodes.Kill(3);
        rig.Produce(6);
        rig.AwaitTiered();
        AllowDescribe("User:application");
        rig.Nodes.Run(3);
        rig.Await(() => rig.Nodes.HasSaid(3, "needs Describe on the topic"));

        AllowDescribe("User:*");
        rig.Await(() => rig.State.Isr.Length == 2);

        void AllowDescribe(string principal)
        {
            CreateAclsRequest request = new();
            request.Creations.Add(new()
            {
                ResourceType = 2,
                ResourceName = "t",
                Principal = principal,
                Host = "*",
                Operation = 8,
                PermissionType = 3,
            });
            Assert.Equal(0, rig.Nodes.Ask<CreateAclsResponse>(1, request, 3).Results[0].ErrorCode);
        }
    }

    [Fact]
    public void A_damaged_segment_does_not_replace_the_copy_of_the_follower()
    {
        TieredRig rig = new();
        rig.Produce(3);
        string path = $"{rig.Log(2).Identity.Directory}/00000000000000000000.log";
        using (IDiskFile file = rig.Nodes[2].Node.Disk.Open(path, FileOpening.ReadWrite))
        {
            file.Write([9], 150);
        }

        rig.Await(() => rig.Nodes.HasSaid(2, "segment 0 is damaged near offset 1"));
        Assert.Empty(rig.Objects);
        rig.FailOver();
        rig.AwaitTiered();

        Assert.Equal([0, 1, 2], rig.ReadAll());
    }
}
