using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Tiering;
using Barnabas.Tiering.Tests;

namespace Barnabas.Simulation.Tests;

/// <summary>The backup while remote storage is turned on or off, or its metadata fail.</summary>
public sealed class TieredBackupTests
{
    // With so many replicas, the brokers cannot create the metadata topic before the rig does.
    private const string Backup = "rlmm.config.remote.log.metadata.topic.replication.factor=4\n"
        + "barnabas.backup.name=first\nbarnabas.backup.max.lag.ms=";

    [Fact]
    public void Remote_segments_are_in_the_backup_only_while_its_metadata_have_remote_storage()
    {
        TieredRig rig = new(Backup + "3600000", 1, ("remote.storage.enable", "false"));
        rig.Produce(6);
        rig.Pass(10);
        rig.Alter("remote.storage.enable=true");
        rig.AwaitTiered();
        rig.FailOver();
        rig.Await(() => Manifest(rig) is { Remote.Count: > 0 });
        Assert.Contains(
            Folder(rig).ReadBrokers().MaxBy(static broker => broker.MetadataOffset)!.Records,
            static record =>
                record.Message is ConfigRecord { ResourceName: "t", Name: "remote.storage.enable", Value: "true" });

        rig.Alter("remote.storage.enable=false remote.log.delete.on.disable=true");
        rig.Await(() => Manifest(rig) is { Remote.Count: 0 });
    }

    [Fact]
    public void The_backup_follows_retention_but_not_the_loss_of_remote_metadata()
    {
        TieredRig rig = new(Backup + "2000");
        rig.Produce(9);
        rig.AwaitTiered();
        rig.Await(() => Manifest(rig) is { Remote.Count: 3 });
        DeleteRecords(rig, rig.Leader, "t", 0, 3);
        rig.Await(() => Manifest(rig) is { Remote.Count: 2 });
        rig.Pass(5);
        Assert.Empty(Delays(rig.Nodes, rig.Leader));

        DeleteRecords(rig, 1, RemoteLogRecords.Topic, 0, -1);
        DeleteRecords(rig, 1, RemoteLogRecords.Topic, 1, -1);
        rig.Nodes.Kill(2, 3);
        rig.Nodes.Run(2, 3);
        rig.Pass(30);

        Assert.Equal(2, Manifest(rig)!.Remote.Count);
        Assert.Contains("below offset 9 that __remote_log_metadata has", Assert.Single(Delays(rig.Nodes, rig.Leader)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_partition_is_saved_soon_after_its_start_has_passed_a_saved_segment(bool bySize)
    {
        TieredRig rig = new(Backup + "3600000");
        rig.Produce(9);
        rig.AwaitTiered();
        rig.FailOver();
        rig.Nodes.Run(2);
        rig.Await(() => rig.State.Isr.Length == 2 && Manifest(rig) is { Remote.Count: 3 });
        DeleteRecords(rig, rig.Leader, "t", 0, 2);
        rig.Pass(10);
        Assert.Equal(0, Manifest(rig)!.Start.Value);

        if (bySize)
        {
            rig.Alter($"retention.bytes={6 * 77}");
        }
        else
        {
            DeleteRecords(rig, rig.Leader, "t", 0, 3);
        }

        rig.Pass(2);
        Assert.Equal((3, 2), (Manifest(rig)!.Start.Value, Manifest(rig)!.Remote.Count));

        DeleteRecords(rig, rig.Leader, "t", 0, 6);
        rig.Pass(1);
        Assert.Equal(2, Manifest(rig)!.Remote.Count);
        rig.Pass(5);
        Assert.Single(Manifest(rig)!.Remote);
    }

    [Fact]
    public void A_backup_that_cannot_begin_without_the_metadata_topic_is_reported()
    {
        OperatedNodes nodes = new(1, 1, $"{SimulatedTiers.Properties}\n{Backup}2000");
        nodes[1].Bucket = new SimulatedObjectStore(nodes.World);
        nodes.Run(1);
        nodes.World.RunFor(TimeSpan.FromSeconds(10));

        Assert.Contains("cannot be created", Assert.Single(Delays(nodes, 1)));
    }

    [Theory]
    [InlineData("", "has no barnabas.backup.secret.key")]
    [InlineData("barnabas.backup.secret.key=other", "has another barnabas.backup.secret.key")]
    public void A_broker_without_the_key_of_the_others_is_reported(string line, string problem)
    {
        const string Key = "barnabas.backup.secret.key=key";
        TieredRig rig = new(Backup + "2000");
        rig.Pass(5);
        Assert.Empty(Delays(rig.Nodes, 2));

        Restart(2, Key);
        Restart(3, line);
        Assert.Contains($"broker 3 {problem}", Assert.Single(Delays(rig.Nodes, 2)));

        Restart(3, Key);
        Assert.Empty(Delays(rig.Nodes, 2));

        void Restart(int broker, string own)
        {
            rig.Nodes.Kill(broker);
            rig.Nodes[broker].OwnProperties = own;
            rig.Nodes.Run(broker);
            rig.Pass(10);
        }
    }

    [Fact]
    public void A_dynamic_value_of_a_broker_is_saved_at_once()
    {
        const string Key = "log.cleaner.threads";
        TieredRig rig = new(Backup + "3600000");
        rig.Await(() => Folder(rig).ReadBrokers().Count() == 3);
        IncrementalAlterConfigsRequest request = new() { Resources = [new() { ResourceType = 4, ResourceName = "2" }] };
        request.Resources[0].Configs.Add(new() { Name = Key, Value = "2" });
        Assert.Equal(0, rig.Nodes.Ask<IncrementalAlterConfigsResponse>(2, request, 1).Responses[0].ErrorCode);
        rig.Pass(3);

        Assert.Contains(
            Folder(rig).ReadBrokers().MaxBy(static broker => broker.MetadataOffset)!.Records,
            static record => record.Message is ConfigRecord { Name: Key });
    }

    [Theory]
    [InlineData(11)]
    [InlineData(13)]
    public void A_store_that_is_empty_after_an_outage_gets_no_backup(int seconds)
    {
        TieredRig rig = WithBothTiers();
        rig.Bucket.IsDown = true;
        rig.Pass(seconds);
        rig.Produce(3);
        rig.Bucket.Contents.Clear();
        rig.Bucket.IsDown = false;
        rig.Pass(30);

        Assert.Empty(rig.Objects);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void What_was_saved_in_the_wrong_store_is_saved_again_in_the_right_one(int seconds)
    {
        TieredRig rig = WithBothTiers();
        rig.Pass(seconds);
        var real = rig.Bucket.Contents.ToList();
        rig.Bucket.Contents.Clear();
        rig.Produce(3);
        rig.Pass(30);
        rig.Bucket.Contents.Clear();
        real.ForEach(entry => rig.Bucket.Contents[entry.Key] = entry.Value);
        rig.Pass(7);

        Assert.Equal(12, Manifest(rig)!.End.Value);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(12)]
    public void An_urgent_change_that_went_to_another_store_is_soon_in_the_right_one(int seconds)
    {
        const string Key = "log.cleaner.threads";
        TieredRig rig = new(Backup + "3600000");
        rig.Produce(6);
        rig.AwaitTiered();
        rig.Await(() => Folder(rig).ReadBrokers().Count() == 3);
        var real = rig.Bucket.Contents.ToList();
        IncrementalAlterConfigsRequest request = new() { Resources = [new() { ResourceType = 4, ResourceName = "2" }] };
        request.Resources[0].Configs.Add(new() { Name = Key, Value = "2" });
        Assert.Equal(0, rig.Nodes.Ask<IncrementalAlterConfigsResponse>(2, request, 1).Responses[0].ErrorCode);
        rig.Await(IsSaved);
        rig.Bucket.Contents.Clear();
        rig.Pass(seconds);
        rig.Bucket.Contents.Clear();
        real.ForEach(entry => rig.Bucket.Contents[entry.Key] = entry.Value);
        rig.Pass(12);

        Assert.True(IsSaved());
        Assert.Equal(6, Manifest(rig)!.End.Value);

        bool IsSaved() => Folder(rig).ReadBrokers().SelectMany(static broker => broker.Records)
            .Any(static record => record.Message is ConfigRecord { Name: Key });
    }

    [Fact]
    public void A_broker_reports_up_to_when_it_has_saved_and_names_its_manifests()
    {
        TieredRig rig = WithBothTiers();
        rig.Pass(3);
        Assert.InRange(Age(), 0, 2000);
        SavedBroker leader = Folder(rig).ReadBrokers().Single(broker => broker.Id == rig.Leader);
        Assert.Contains(rig.Objects, key => key.EndsWith($"/{leader.Manifests.Single()}", StringComparison.Ordinal));

        rig.Bucket.IsDown = true;
        rig.Pass(20);
        Assert.InRange(Age(), 20_000, 23_000);

        // A replaced controller may answer for one and a half fetch timeouts, so its word is that much older.
        long Age() => rig.Nodes.Time.UnixMilliseconds - 3000 - CompleteMs(rig, rig.Leader);
    }

    [Theory]
    [InlineData("isolated")]
    [InlineData("without controller")]
    [InlineData("paused")]
    public void A_replaced_leader_claims_no_time_after_its_replacement(string fault)
    {
        TieredRig rig = new(Backup + "2000", 1, ("remote.storage.enable", "false"));
        rig.Produce(3);
        rig.Await(() => Manifest(rig) is { End.Value: 3 });
        rig.Pass(3);
        rig.Nodes.World.Links.Cut(rig.Nodes[1].Node, rig.Nodes[2].Node);
        if (fault != "without controller")
        {
            rig.Nodes.World.Links.Cut(rig.Nodes[3].Node, rig.Nodes[2].Node);
        }

        if (fault == "paused")
        {
            rig.Nodes[2].Node.Pause();
        }

        rig.Await(() => rig.Leader == 3);
        long replacedMs = rig.Nodes.Time.UnixMilliseconds;
        rig.Nodes.Kill(3);
        rig.Pass(5);
        if (fault == "paused")
        {
            rig.Nodes[2].Node.Resume();
        }

        rig.Pass(20);

        SavedBroker former = Folder(rig).ReadBrokers().Single(static broker => broker.Id == 2);
        Assert.All(
            [former.TimeMs, former.Logs.Single().CompleteAtMs, CompleteMs(rig, 2)],
            time => Assert.InRange(time, replacedMs - 30_000, replacedMs));
    }

    [Fact]
    public void Without_controllers_records_are_saved_but_the_time_stands_still_and_that_is_reported()
    {
        TieredRig rig = new(Backup + "2000", 1, ("remote.storage.enable", "false"));
        rig.Produce(3);
        rig.Pass(10);
        Assert.Empty(Delays(rig.Nodes, 2));
        long cutMs = rig.Nodes.Time.UnixMilliseconds;
        Array.ForEach([2, 3], id => rig.Nodes.World.Links.Cut(rig.Nodes[1].Node, rig.Nodes[id].Node));
        rig.Nodes[1].Node.Pause();
        rig.Pass(20);
        rig.Produce(3);
        rig.Pass(3);

        Assert.Equal(6, Manifest(rig)!.End.Value);
        Assert.InRange(Manifest(rig)!.CompleteAtMs, cutMs - 5000, cutMs);
        Assert.Contains("no controller has confirmed", Assert.Single(Delays(rig.Nodes, 2)));

        rig.Nodes[1].Node.Resume();
        rig.Nodes.World.Links.HealAll();
        rig.Pass(20);
        Assert.Empty(Delays(rig.Nodes, rig.Leader));
        Assert.InRange(rig.Nodes.Time.UnixMilliseconds - CompleteMs(rig, rig.Leader), 0, 6000);
    }

    [Fact]
    public void A_new_leader_that_cannot_save_reports_no_time()
    {
        TieredRig rig = WithBothTiers();
        rig.Bucket.IsDown = true;
        rig.Pass(20);
        Assert.NotEqual(0, CompleteMs(rig, 3));

        rig.FailOver();

        Assert.Equal(0, CompleteMs(rig, 3));
    }

    [Fact]
    public void No_time_is_reported_while_the_backup_names_segments_that_were_given_up()
    {
        TieredRig rig = WithBothTiers();
        rig.Bucket.IsDown = true;
        rig.Alter("remote.storage.enable=false remote.log.delete.on.disable=true");
        rig.Pass(10);
        Assert.Equal(0, CompleteMs(rig, 2));

        rig.Bucket.IsDown = false;
        rig.Await(() => Manifest(rig) is { Remote.Count: 0 });
        rig.Pass(3);
        Assert.NotEqual(0, CompleteMs(rig, 2));
    }

    [Fact]
    public void The_gap_of_an_only_replica_neither_replaces_saved_records_nor_counts_as_complete()
    {
        TieredRig rig = new(Backup + "2000", 1, ("remote.log.copy.disable", "true"), ("local.retention.ms", "-2"));
        AlterPartitionReassignmentsRequest move = new() { TimeoutMs = 5000 };
        move.Topics.Add(new() { Name = "t", Partitions = [new() { Replicas = [2] }] });
        Assert.Equal(0, rig.Nodes.Ask<AlterPartitionReassignmentsResponse>(1, move, 0).ErrorCode);
        rig.Produce(10);
        rig.Await(() => Manifest(rig) is { End.Value: 10 });
        string folder = rig.Log(2).Identity.Directory;
        Assert.True(rig.Nodes[2].Close(OperatedNodes.Patience));
        rig.Nodes[2].Node.Disk.DeleteFile($"{folder}/00000000000000000003.log");
        rig.Nodes.Run(2);
        rig.Alter("remote.log.copy.disable=false local.retention.ms=1");
        rig.Pass(10);
        rig.Nodes.Kill(2);
        rig.Nodes.Run(2);
        rig.Pass(10);

        Assert.True(Manifest(rig) is { ChunksFrom.Value: 0, End.Value: 10 });
        Assert.False(Manifest(rig)!.HasGap);

        rig.Objects.FindAll(static key => key.Contains("/logs/")).ForEach(rig.Bucket.Delete);
        rig.Await(() => Manifest(rig) is { GapEnd.Value: 6, End.Value: 10 });

        DeleteRecords(rig, 2, "t", 0, 6);
        rig.Await(() => Manifest(rig) is { ChunksFrom.Value: 10, HasGap: false });
        rig.Pass(3);
        Assert.Empty(Delays(rig.Nodes, 2));
    }

    private static long CompleteMs(TieredRig rig, int broker) => rig.Nodes
        .Ask<DescribeClusterResponse>(broker, new DescribeClusterRequest { IncludeReasons = true }, 2).BackupCompleteMs;

    /// <summary>Its backup has six records in remote segments, and three in a chunk.</summary>
    private static TieredRig WithBothTiers()
    {
        TieredRig rig = new(Backup + "2000");
        rig.Produce(6);
        rig.AwaitTiered();
        rig.Alter("remote.log.copy.disable=true local.retention.ms=-2");
        rig.Produce(3);
        rig.Await(() => Manifest(rig) is { End.Value: 9 });
        return rig;
    }

    private static BackupFolder Folder(TieredRig rig) =>
        new(rig.Bucket, new("s3", new Dictionary<string, string>()), "first");

    private static SavedLog? Manifest(TieredRig rig) =>
        Folder(rig).Of(new(rig.Nodes[1].Image.Topics.All.Single(static topic => topic.Name == "t").Id, 0)).ReadNewest();

    private static IEnumerable<string?> Delays(OperatedNodes nodes, int broker) =>
        nodes.Ask<DescribeClusterResponse>(broker, new DescribeClusterRequest { IncludeReasons = true }, 2).Reasons
            .Where(static reason => reason.Text.Contains("backup")).Select(static reason => reason.Detail);

    private static void DeleteRecords(TieredRig rig, int leader, string topic, int partition, long end)
    {
        DeleteRecordsRequest request = new() { TimeoutMs = 5000, Topics = [new() { Name = topic }] };
        request.Topics[0].Partitions.Add(new() { PartitionIndex = partition, Offset = end });
        Assert.Equal(0, rig.Nodes.Ask<DeleteRecordsResponse>(leader, request, 2).Topics[0].Partitions[0].ErrorCode);
    }
}
