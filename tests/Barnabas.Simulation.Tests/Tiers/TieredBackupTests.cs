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

        long Age()
        {
            DescribeClusterRequest request = new() { IncludeReasons = true };
            long savedMs = rig.Nodes.Ask<DescribeClusterResponse>(rig.Leader, request, 2).BackupCompleteMs;
            return rig.Nodes.Time.UnixMilliseconds - savedMs;
        }
    }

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
            .Where(static reason => reason.Text == "missing backups").Select(static reason => reason.Detail);

    private static void DeleteRecords(TieredRig rig, int leader, string topic, int partition, long end)
    {
        DeleteRecordsRequest request = new() { TimeoutMs = 5000, Topics = [new() { Name = topic }] };
        request.Topics[0].Partitions.Add(new() { PartitionIndex = partition, Offset = end });
        Assert.Equal(0, rig.Nodes.Ask<DeleteRecordsResponse>(leader, request, 2).Topics[0].Partitions[0].ErrorCode);
    }
}
