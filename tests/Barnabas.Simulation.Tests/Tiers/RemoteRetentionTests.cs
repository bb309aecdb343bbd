using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>What is deleted from the disks and from the bucket, and when.</summary>
public sealed class RemoteRetentionTests
{
    [Fact]
    public void Nothing_is_deleted_locally_before_its_upload_is_verified()
    {
        TieredRig rig = new();
        rig.Bucket.IsDown = true;
        rig.Produce(9);
        rig.Pass(20);
        Assert.True(rig.Nodes[2].Tiering!.Figures() is [{ RemoteSegments: 1, CopyLagSegments: 2, Problem: not null }]);
        (rig.Bucket.IsDown, rig.Bucket.TruncatesOneIn) = (false, 1);
        rig.Pass(3);
        Assert.Equal((0, 0), (rig.Log(2).Local.Start.Value, rig.Log(3).Local.Start.Value));

        rig.Bucket.TruncatesOneIn = 0;
        rig.AwaitTiered();

        Assert.Equal(TieredRig.Range(0, 9), rig.ReadAll());
        rig.Await(() => rig.Objects.Count == 3 * 3);
    }

    [Fact]
    public void The_next_leader_removes_an_orphan_when_its_records_expire()
    {
        TieredRig rig = new();
        rig.Bucket.LosesReplyOneIn = 1;
        rig.Produce(3);
        rig.Await(() => rig.Objects.Count == 1);
        rig.Bucket.LosesReplyOneIn = 0;
        rig.FailOver();
        rig.AwaitTiered();
        rig.Pass(40);
        Assert.Equal(1 + 3, rig.Objects.Count);
        Assert.Equal([0, 1, 2], rig.ReadAll());

        rig.Alter("retention.ms=100");

        rig.Await(() => rig.Objects.Count == 0);
    }

    /// <summary>apache/kafka#22661, #16959</summary>
    [Fact]
    public void Size_counts_neither_failed_uploads_nor_a_segment_in_both_tiers()
    {
        TieredRig rig = new("", 1, ("local.retention.ms", "-2"), ("local.retention.bytes", "600"));
        rig.Alter($"retention.bytes={15 * 77}");
        rig.Bucket.LosesReplyOneIn = 1;
        rig.Produce(15);
        rig.Pass(3);
        rig.Bucket.LosesReplyOneIn = 0;
        rig.Pass(3);
        rig.FailOver();
        Assert.Equal((0, 6), (rig.List(-2), rig.List(-4)));
        Assert.True(rig.Nodes[3].Tiering!.Figures() is [{ RetentionPercent: 100, LocalRetentionPercent: 115 }]);

        rig.Produce(3);
        rig.Pass(3);

        Assert.Equal(TieredRig.Range(3, 18), rig.ReadAll());
    }

    /// <summary>apache/kafka#17794</summary>
    [Fact]
    public void Records_expire_by_time_but_not_with_a_huge_retention()
    {
        TieredRig rig = new("", 1, ("retention.ms", $"{long.MaxValue}"));
        rig.Produce(3, timestamp: rig.Nodes.Time.UnixMilliseconds - 100_000);
        rig.Produce(3);
        rig.AwaitTiered();
        Assert.Equal(0, rig.List(-2));

        rig.Alter("retention.ms=90000");

        rig.Await(() => rig.RemoteSegments == 1 && rig.Log(3).LogStartOffset.Value == 3);
        Assert.Equal([3, 4, 5], rig.ReadAll());
    }

    [Fact]
    public void They_do_not_expire_while_a_longer_retention_waits_to_be_applied()
    {
        TieredRig rig = new("", 1, ("retention.ms", "90000"));
        long expiresMs = rig.Nodes.Time.UnixMilliseconds + 30_000;
        rig.Produce(3, timestamp: expiresMs - 90_000);
        rig.Produce(3);
        rig.AwaitTiered();
        rig.Pass((expiresMs - 500 - rig.Nodes.Time.UnixMilliseconds) / 1000.0);
        rig.Nodes[rig.Leader].Node.BlockAll("metadata", TimeSpan.FromSeconds(10));

        rig.Alter("retention.ms=-1");

        rig.Pass(20);
        Assert.Equal(TieredRig.Range(0, 6), rig.ReadAll());
    }

    /// <summary>apache/kafka#22873</summary>
    [Fact]
    public void A_future_timestamp_does_not_keep_a_segment_on_the_disk()
    {
        TieredRig rig = new();
        rig.Produce(4, timestamp: rig.Nodes.Time.UnixMilliseconds + 3_000_000);
        rig.AwaitTiered();

        Assert.Equal([0, 1, 2, 3], rig.ReadAll());
    }

    [Fact]
    public void After_the_clock_is_set_back_a_segment_stays_for_the_local_retention_and_no_longer()
    {
        TieredRig rig = new("", 1, ("local.retention.ms", "10000"));
        rig.Produce(4);
        rig.Nodes[2].Node.WallClockOffset = TimeSpan.FromMinutes(-25);
        rig.Pass(8);
        Assert.Equal(0, rig.Log(2).Local.Start.Value);

        rig.Pass(8);

        Assert.Equal(0, rig.Log(2).SizeInBytes);
        Assert.Equal([0, 1, 2, 3], rig.ReadAll());
    }

    [Fact]
    public void Deleted_records_and_topics_leave_the_bucket()
    {
        TieredRig rig = new();
        rig.Produce(9);
        rig.AwaitTiered();
        DeleteRecordsRequest request = new() { TimeoutMs = 5000 };
        request.Topics.Add(new() { Name = "t", Partitions = [new() { Offset = 4 }] });

        Assert.Equal(4, rig.Nodes.Ask<DeleteRecordsResponse>(2, request, 2).Topics[0].Partitions[0].LowWatermark);
        rig.Await(() => rig.RemoteSegments == 2);
        Assert.Equal((short)ErrorCode.OffsetOutOfRange, rig.Fetch(3)[0].ErrorCode);
        Assert.Equal(TieredRig.Range(4, 9), rig.ReadAll());

        // Also while no replica runs.
        rig.Nodes.Kill(2, 3);
        rig.Nodes.Ask<DeleteTopicsResponse>(1, new DeleteTopicsRequest { TopicNames = ["t"], TimeoutMs = 5000 }, 5);
        rig.Pass(65);
        Assert.Empty(rig.Objects);
    }

    /// <summary>KIP-950</summary>
    [Fact]
    public void Copying_can_be_stopped_and_tiering_turned_off_and_on_again()
    {
        TieredRig rig = new();
        rig.Produce(6);
        rig.AwaitTiered();
        string[] invalid =
        [
            "remote.storage.enable=false", "remote.log.copy.disable=true", "cleanup.policy=compact",
            "retention.ms=99", "remote.copy.lag.ms=101", "retention.bytes=5 local.retention.bytes=-1",
        ];
        Array.ForEach(invalid, setting => rig.Alter(setting, ErrorCode.InvalidConfig));

        rig.Alter("remote.log.copy.disable=true local.retention.ms=-2");
        rig.Produce(6);
        rig.Pass(3);
        Assert.Equal(2, rig.RemoteSegments);
        Assert.Equal(TieredRig.Range(0, 12), rig.ReadAll());

        rig.Alter("remote.storage.enable=false remote.log.delete.on.disable=true");
        rig.Await(() => rig.Objects.Count == 0);
        Assert.Equal(TieredRig.Range(6, 12), rig.ReadAll());

        rig.Alter("remote.storage.enable=true remote.log.copy.disable=false local.retention.ms=1");
        rig.AwaitTiered();
        Assert.Equal(TieredRig.Range(6, 12), rig.ReadAll());
    }

    [Theory]
    [InlineData(2, false, true)]
    [InlineData(45, false, true)]
    [InlineData(45, true, true)]
    [InlineData(45, false, false)]
    public void A_late_deletion_loses_no_local_record_if_tiering_is_on_again(int seconds, bool restarts, bool isWritten)
    {
        TieredRig rig = new("remote.log.manager.task.interval.ms=50", 1, ("local.retention.ms", "-2"));
        AlterPartitionReassignmentsRequest move = new() { TimeoutMs = 5000 };
        move.Topics.Add(new() { Name = "t", Partitions = [new() { Replicas = [2, 1] }] });
        move.Topics.Add(new()
        {
            Name = "__remote_log_metadata",
            Partitions = [new() { Replicas = [1, 3] }, new() { PartitionIndex = 1, Replicas = [1, 3] }],
        });
        Assert.Equal(0, rig.Nodes.Ask<AlterPartitionReassignmentsResponse>(1, move, 0).ErrorCode);
        rig.Pass(5);
        IncrementalAlterConfigsRequest strict = new() { Resources = [new() { ResourceType = 2 }] };
        strict.Resources[0].ResourceName = "__remote_log_metadata";
        strict.Resources[0].Configs.Add(new() { Name = "min.insync.replicas", Value = "2" });
        Assert.Equal(0, rig.Nodes.Ask<IncrementalAlterConfigsResponse>(1, strict, 1).Responses[0].ErrorCode);
        rig.Produce(7);
        rig.Await(() => rig.Log(2).Local.VerifiedEnd.Value == 6);

        // The records that start the deletion are not committed without this follower.
        rig.Nodes[3].Node.Pause();
        rig.Pass(isWritten ? 0 : 3);
        rig.Alter("remote.storage.enable=false remote.log.delete.on.disable=true");
        Assert.Equal(isWritten, rig.Nodes[1].Gauges.Partitions.Any(static partition =>
            partition.Id.Topic != "t" && partition.Log.LogEndOffset > partition.Log.HighWatermark));
        rig.Alter("remote.storage.enable=true local.retention.ms=1");
        if (restarts)
        {
            rig.Nodes.Kill(2);
            rig.Nodes.Run(2);
        }

        rig.Pass(seconds);
        Assert.All([1, 2], node => Assert.Equal(0, rig.Log(node).Local.Start.Value));
        rig.Nodes[3].Node.Resume();
        rig.Pass(10);
        rig.AwaitTiered();

        Assert.Equal(TieredRig.Range(0, 7), rig.ReadAll());
    }

    [Fact]
    public void Segments_whose_deletion_was_announced_but_never_recorded_are_uploaded_again()
    {
        TieredRig rig = new("", 1, ("local.retention.ms", "-2"));
        rig.Produce(7);
        rig.Await(() => rig.Log(2).Local.VerifiedEnd.Value == 6);
        List<string> announced = rig.Objects;
        IncrementalAlterConfigsRequest off = new() { Resources = [new() { ResourceType = 2, ResourceName = "t" }] };
        off.Resources[0].Configs.Add(new() { Name = "remote.storage.enable", Value = "false" });
        off.Resources[0].Configs.Add(new() { Name = "remote.log.delete.on.disable", Value = "true" });
        rig.Nodes.Ask<IncrementalAlterConfigsResponse>(1, off, 1);
        rig.Await(() => Markers() == 2);
        rig.Nodes.Kill(2, 3);
        rig.Alter("remote.storage.enable=true local.retention.ms=1");
        rig.Nodes.Run(2, 3);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.AwaitTiered();

        Assert.Equal(2 + 3, rig.RemoteSegments);
        Assert.Empty(announced.Except(rig.Objects));
        Assert.Equal(TieredRig.Range(0, 7), rig.ReadAll());
        rig.Alter("retention.ms=100");
        rig.Await(() => rig.Objects.Count + Markers() == 0);

        int Markers() => rig.Bucket.Contents.Keys.Count(static key => key.Contains("/discarded/"));
    }

    [Fact]
    public void A_replica_whose_marked_segments_the_leader_cannot_upload_again_is_reported_until_it_leads()
    {
        TieredRig rig = new("", 1, ("local.retention.ms", "-2"));
        rig.Produce(7);
        rig.Await(() => rig.Log(2).Local.VerifiedEnd.Value == 6);
        string[] uploaded = [.. rig.Objects.Where(static key => key.EndsWith(".log", StringComparison.Ordinal))];
        rig.FailOver();
        rig.Alter("local.retention.ms=1");
        rig.AwaitTiered();
        Array.ForEach(uploaded, key => rig.Bucket.Contents[$"clusters/discarded/{key[^26..^4]}"] = []);
        rig.Nodes.Run(2);
        rig.Pass(100);
        Assert.Empty(Failures(rig, 2));

        rig.Pass(45);
        Assert.Equal(0, rig.Log(2).Local.Start.Value);
        var reason = Assert.Single(Failures(rig, 2));
        Assert.Equal("missing uploads", reason.Text);
        Assert.Contains("offset 0 was marked for deletion and not uploaded again, so broker 2 keeps", reason.Detail);

        rig.FailOver();
        rig.AwaitTiered();
        rig.Pass(10);
        Assert.Empty(Failures(rig, 2));
        Assert.Equal(TieredRig.Range(0, 7), rig.ReadAll());
    }

    [Fact]
    public void A_broker_that_learns_late_that_tiering_was_off_keeps_what_was_tiered_since()
    {
        TieredRig rig = new();
        rig.Produce(3);
        rig.AwaitTiered();
        rig.Nodes[3].Node.BlockAll("metadata", TimeSpan.FromSeconds(15));
        rig.Alter("remote.storage.enable=false remote.log.delete.on.disable=true");
        rig.Await(() => rig.RemoteSegments == 0);
        rig.Alter("remote.storage.enable=true");
        rig.Produce(6);
        rig.Await(() => rig.Log(3).Local.Start.Value == 9);
        rig.Pass(20);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.FailOver();

        Assert.Equal(TieredRig.Range(3, 9), rig.ReadAll());
    }

    [Fact]
    public void So_does_a_broker_that_was_cut_off_and_receives_the_two_changes_separately()
    {
        TieredRig rig = new("controller.quorum.fetch.max.bytes=1\nbroker.session.timeout.ms=30000");
        AlterPartitionReassignmentsRequest move = new() { TimeoutMs = 5000 };
        move.Topics.Add(new()
        {
            Name = "__remote_log_metadata",
            Partitions = [new() { Replicas = [2] }, new() { PartitionIndex = 1, Replicas = [2] }],
        });
        rig.Nodes.Ask<AlterPartitionReassignmentsResponse>(1, move, 0);
        rig.Produce(3);
        rig.AwaitTiered();
        rig.Pass(5);
        rig.Nodes.World.Links.Cut(rig.Nodes[1].Node, rig.Nodes[3].Node);
        rig.Alter("remote.storage.enable=false remote.log.delete.on.disable=true");
        rig.Await(() => rig.RemoteSegments == 0);
        rig.Alter("remote.storage.enable=true");
        rig.Produce(6);
        rig.Await(() => rig.Log(3).Local.Start.Value == 9);
        rig.Nodes.World.Links.HealAll();
        rig.Pass(20);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.FailOver();

        Assert.Equal(TieredRig.Range(3, 9), rig.ReadAll());
    }

    [Fact]
    public void The_objects_are_deleted_although_the_key_that_allows_it_is_reset_at_once()
    {
        TieredRig rig = new();
        rig.Produce(3);
        rig.AwaitTiered();
        rig.Alter("remote.storage.enable=false remote.log.delete.on.disable=true");
        rig.Alter("remote.log.delete.on.disable=false");

        rig.Await(() => rig.Objects is []);
        Assert.Equal(3, rig.List(-2));
    }

    [Fact]
    public void Objects_that_stay_because_the_key_was_reset_before_a_restart_are_reported()
    {
        TieredRig rig = new();
        rig.Produce(3);
        rig.AwaitTiered();
        rig.Nodes.Kill(2, 3);
        rig.Alter("remote.storage.enable=false remote.log.delete.on.disable=true");
        rig.Alter("remote.log.delete.on.disable=false");
        rig.Nodes.Run(2, 3);
        rig.Pass(30);
        Assert.Empty(Failures(rig, rig.Leader));

        rig.Pass(60);
        Assert.Equal(1, rig.RemoteSegments);
        Assert.Contains("remote.log.delete.on.disable=true", Assert.Single(Failures(rig, rig.Leader)).Detail);

        rig.Alter("remote.log.delete.on.disable=true");
        rig.Await(() => rig.Objects is []);
        rig.Alter("remote.log.delete.on.disable=false");
        rig.Pass(90);
        Assert.All([1, 2, 3], node => Assert.Empty(Failures(rig, node)));
    }

    [Fact]
    public void A_later_leader_gives_up_only_records_that_were_uploaded_when_tiering_was_turned_off()
    {
        TieredRig rig = new("", 1, ("local.retention.ms", "-2"));
        rig.Produce(7);
        rig.FailOver();
        rig.Alter("local.retention.ms=1");
        rig.AwaitTiered();
        rig.Alter("local.retention.ms=-2");
        rig.Nodes.Run(2);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.FailOver();
        rig.Nodes.Run(3);
        rig.Alter("remote.storage.enable=false remote.log.delete.on.disable=true");
        rig.Await(() => rig.Objects is [] && rig.Log(3).LogStartOffset.Value == 7);
        rig.Produce(2);
        rig.Alter("remote.storage.enable=true local.retention.ms=1");
        rig.Produce(3);
        rig.AwaitTiered();
        Assert.Equal(TieredRig.Range(0, 12), rig.ReadAll());

        rig.FailOver();
        rig.Pass(10);

        Assert.Equal(TieredRig.Range(7, 12), rig.ReadAll());
    }

    [Fact]
    public void A_copy_waits_for_its_lag()
    {
        TieredRig rig = new("", 1, ("local.retention.ms", "-2"), ("remote.copy.lag.ms", "10000"));
        rig.Produce(7);
        rig.Pass(3);
        Assert.Equal(0, rig.RemoteSegments);

        rig.Alter("remote.copy.lag.bytes=300");
        Assert.Equal(1, rig.RemoteSegments);
        rig.Await(() => rig.RemoteSegments == 2);
    }

    private static IEnumerable<DescribeClusterResponse.Reason> Failures(TieredRig rig, int node) =>
        rig.Nodes.Ask<DescribeClusterResponse>(node, new DescribeClusterRequest { IncludeReasons = true }, 2).Reasons
            .Where(static found => found.Code == ReasonCodes.RemoteStoreFailing);
}
