using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Storage;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// What the operator is told, and can do, when a partition waits for data that are gone. Node 1 is the controller;
/// brokers 2 and 3 have the replicas.
/// </summary>
public sealed class LostReplicaTests
{
    private const string Folder = $"{SimulatedBroker.FirstDirectory}/t-0";

    /// <summary>The size of a segment that has room for one record.</summary>
    private const int OneRecord = 100;

    private readonly SimulatedWorld _world = new(1);
    private readonly List<SimulatedBroker> _nodes = [];
    private ScriptedClient? _client;

    private PartitionImage Partition =>
        _nodes[0].Image.Topics.TryGet("t", out TopicImage? topic) && topic.TryGetPartition(0, out PartitionImage? found)
            ? found
            : throw new InvalidOperationException("There is no topic.");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_only_replica_stays_offline_through_restarts_until_the_operator_gives_it_up(bool isNewDisk)
    {
        Begin(replicas: [2]);
        Stop(2);
        Lose(2, isNewDisk);
        Start(2);
        Assert.Contains(_nodes[1].Events, static line => line.Contains("lacks its replicas of t-0"));
        Stop(2);
        Start(2);

        Assert.False(Partition.HasLeader);
        Assert.False(_nodes[1].Node.Disk.DirectoryExists(Folder));
        Assert.Contains(_nodes[0].Events, static line => line.Contains("offline or lost on broker 2"));

        ElectUncleanly();
        Assert.Equal(0, Produce(2));
        Stop(2);
        Start(2);
        Assert.Equal(1, Produce(2));
    }

    /// <summary>Formatting with <c>--initial-controllers</c> gives it the id of the old one.</summary>
    [Theory]
    [InlineData(null)]
    [InlineData("3.6")]
    public void A_new_disk_is_noticed_although_its_id_does_not_show_it(string? release)
    {
        Begin(replicas: [2], release);
        Stop(2);
        SimulatedDisk disk = _nodes[1].Node.Disk;
        Uuid id = LogDirectories.ReadMeta(disk, SimulatedBroker.FirstDirectory)!.DirectoryId;
        Lose(2, isNewDisk: true);
        LogDirectories.Format(disk, SimulatedBroker.FirstDirectory, SimulatedBroker.ClusterId, 2, id);
        Start(2);
        Stop(2);
        Start(2);

        Assert.False(disk.DirectoryExists(Folder));
        Assert.Contains(_nodes[1].Events, static line => line.Contains("lacks its replicas of t-0"));
    }

    [Fact]
    public void The_suggested_election_leaves_out_partitions_that_wait_for_another_broker()
    {
        Begin(replicas: [2]);
        _client!.CreateTopic(_nodes[0], "other", [3]);
        Stop(3);
        Stop(2);
        Lose(2, isNewDisk: false);
        Start(2);
        Wait();

        string advice = _nodes[0].Events.Last(static line => line.Contains("offline or lost on broker 2"));
        Assert.Contains("unclean --topic t --partition 0 ", advice);
    }

    [Fact]
    public void A_folder_that_is_brought_back_is_served_again()
    {
        Begin(replicas: [2]);
        Stop(2);
        _nodes[1].Start(static seams => seams.Disk.Rename(Folder, "/elsewhere"));
        Wait();
        Stop(2);
        _nodes[1].Start(static seams => seams.Disk.Rename("/elsewhere", Folder));
        Wait();

        Assert.Equal(3, Produce(2));
    }

    [Fact]
    public void A_topic_that_is_created_again_in_place_of_a_lost_one_is_served()
    {
        Begin(replicas: [2]);
        Stop(2);
        Lose(2, isNewDisk: false);
        Start(2);

        Ask<DeleteTopicsResponse>(1, new DeleteTopicsRequest { TopicNames = ["t"], TimeoutMs = 5000 }, 5);
        Stop(2);
        CreateTopic([3, 2]);
        Start(2);

        Assert.DoesNotContain(_nodes[1].Events, static line => line.Contains("lacks its replicas"));
        Assert.Equal(2, Partition.Isr.Length);
    }

    [Theory]
    [InlineData(null)]
    // Without eligible leader replicas, and also without directories in the metadata.
    [InlineData("3.9")]
    [InlineData("3.6")]
    public void The_last_leader_with_a_new_disk_waits_for_the_other_replica_and_copies_it(string? release)
    {
        Begin(replicas: [2, 3], release);
        Stop(3);
        Stop(2);
        Lose(2, isNewDisk: true);
        Start(2);
        Assert.False(Partition.HasLeader);
        Assert.Contains(_nodes[0].Events, static line => line.Contains("Start broker 3."));

        Start(3);
        Assert.Equal(2, Partition.Isr.Length);
        Stop(3);
        Assert.Equal(3, Produce(2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_eligible_replica_without_its_segments_is_copied_although_the_minimum_needs_it(bool hasLeader)
    {
        Begin(replicas: [2, 3], minInSync: 2);
        Stop(3);
        _nodes[2].Node.Disk.DeleteFile(SegmentPath(0));
        if (hasLeader)
        {
            Start(3);
        }
        else
        {
            Stop(2);
            Start(3);
            Assert.False(Partition.HasLeader);
            Start(2);
        }

        Assert.Equal(2, Partition.Isr.Length);
        Assert.Equal(3, Produce(2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void After_a_crash_deleted_segments_are_awaited_if_they_had_more_records(bool hadMore)
    {
        Begin(replicas: [2, 3]);
        Stop(3);
        if (hadMore)
        {
            Produce(2);
        }

        Stop(2);
        _nodes[1].Node.Disk.DeleteFile(SegmentPath(0));
        Start(2);
        _nodes[1].Stop(SimulatedEnd.Kill);
        Wait();
        Start(2);

        Start(3);

        Assert.Equal(!hadMore, Partition.HasLeader);
    }

    [Fact]
    public void A_lost_replica_is_copied_although_a_directory_has_failed_while_it_waited()
    {
        Begin(replicas: [2, 3], disks: 2);
        Stop(3);
        Stop(2);
        SimulatedBroker node = _nodes[2];
        node.Directories.ToList().ForEach(directory => node.Node.Disk.Restore($"{directory}/t-0", null));
        Start(3);
        node.Node.Disk.FailNext(SimulatedDiskCall.Write, below: $"{node.Directories[1]}/u-0");
        _client!.CreateTopic(_nodes[0], "u", [3]);
        Wait();
        Assert.True(node.HasLostDirectory);

        Start(2);

        Assert.Equal(2, Partition.Isr.Length);
        Stop(2);
        Assert.Equal(3, Produce(3));
    }

    [Fact]
    public void Only_the_operator_gives_up_the_segments_of_the_last_in_sync_replica_after_a_clean_stop()
    {
        Begin(replicas: [2, 3]);
        Stop(3);
        Stop(2);
        _nodes[1].Node.Disk.DeleteFile(SegmentPath(0));
        Start(2);
        Start(3);
        Assert.False(Partition.HasLeader);

        ElectUncleanly();

        Assert.Equal(2, Partition.Isr.Length);
        Assert.Equal(3, Produce(3));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("3.9")]
    public void The_last_leader_is_awaited_again_when_it_was_stopped_to_put_its_folder_back(string? release)
    {
        Begin(replicas: [2, 3], release);
        Stop(3);
        Produce(2);
        Stop(2);
        SimulatedSnapshot? folder = _nodes[1].Node.Disk.TakeSnapshot(Folder);
        Lose(2, isNewDisk: false);
        Start(2);
        Assert.True(_nodes[1].Close(TimeSpan.FromSeconds(30)));
        _nodes[1].Node.Disk.Restore(Folder, folder);

        Start(3);
        Assert.False(Partition.HasLeader);

        Start(2);
        Assert.Equal(4, Produce(2));
    }

    [Fact]
    public void A_replica_that_returns_after_an_unclean_election_keeps_a_copy_of_what_it_truncates()
    {
        Begin(replicas: [2, 3]);
        Stop(3);
        Assert.Equal(3, Produce(2));
        Stop(2);
        Start(3);
        ElectUncleanly();
        Start(2);

        Assert.Contains("Offsets 3 to 3 of t-0 were committed", _nodes[1].ToldDamage);
        Assert.Contains(
            _nodes[1].Node.Disk.List(SimulatedBroker.FirstDirectory), static name => name.Contains("-stray"));
        Assert.Equal(2, Partition.Isr.Length);
    }

    [Theory]
    [InlineData(0, false, null)]
    [InlineData(0, true, null)]
    [InlineData(1, false, null)]
    [InlineData(1, true, null)]
    [InlineData(0, false, "3.6")]
    public void A_replica_without_an_old_segment_makes_no_other_one_delete_its_records(
        int segment, bool isKilled, string? release)
    {
        Begin(replicas: [2, 3], release, segmentBytes: OneRecord);
        Wait();
        if (isKilled)
        {
            _nodes[2].Stop(SimulatedEnd.Kill);
        }
        else
        {
            Stop(3);
        }

        _nodes[2].Node.Disk.DeleteFile(SegmentPath(segment));
        Start(3);
        Wait();
        Assert.Equal(2, Partition.Isr.Length);
        Stop(2);
        Start(2);
        // Longer than retention takes to remove segments below the start offset.
        _world.RunFor(TimeSpan.FromMinutes(6));

        Assert.Contains(_nodes[2].Events, static line => line.Contains("t-0 lacks segments"));
        Assert.Equal([3, 2], [CountRecords(2), CountRecords(3)]);
    }

    [Fact]
    public void The_last_leader_without_its_oldest_segment_leads_and_the_other_replica_keeps_all_records()
    {
        Begin(replicas: [2, 3], segmentBytes: OneRecord);
        Stop(3);
        Assert.Equal(3, Produce(2));
        Stop(2);
        _nodes[1].Node.Disk.DeleteFile(SegmentPath(0));
        Start(2);
        Start(3);
        Assert.Equal(2, Partition.Isr.Length);
        Assert.Equal([3, 4], [CountRecords(2), CountRecords(3)]);

        Stop(2);
        Start(2);
        Assert.Equal([true, false], [ReportsGap(2), ReportsGap(3)]);

        // What the health check advises.
        Stop(2);
        Lose(2, isNewDisk: false);
        Start(2);
        Assert.Equal([4, 4], [CountRecords(2), CountRecords(3)]);
        Assert.False(ReportsGap(2));
    }

    [Theory]
    [InlineData(0, 2, 3)]
    [InlineData(0, 3, 2)]
    [InlineData(1, 3, 2)]
    public void After_a_kill_of_all_replicas_the_complete_one_leads(int segment, int first, int second)
    {
        Begin(replicas: [2, 3], segmentBytes: OneRecord);
        Wait();
        _nodes.ForEach(static node => node.Stop(SimulatedEnd.Kill));
        _nodes[1].Node.Disk.DeleteFile(SegmentPath(segment));
        Start(1);
        Start(first);
        Start(second);
        Wait();

        Assert.Equal((3, 2), (Partition.Leader.Value, Partition.Isr.Length));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Replicas_that_all_lack_a_segment_serve_the_rest(int segment)
    {
        Begin(replicas: [2, 3], segmentBytes: OneRecord);
        Stop(3);
        Stop(2);
        _nodes[1].Node.Disk.DeleteFile(SegmentPath(segment));
        _nodes[2].Node.Disk.DeleteFile(SegmentPath(segment));
        Start(2);
        Start(3);
        Wait();

        Assert.Equal(2, Partition.Isr.Length);
        Assert.Equal([2, 2], [CountRecords(2), CountRecords(3)]);
    }

    [Fact]
    public void A_follower_catches_up_although_no_record_follows_the_gap()
    {
        Begin(replicas: [2, 3], segmentBytes: OneRecord);
        Stop(3);
        Assert.Equal(3, Produce(2));
        Stop(2);
        // As after a roll on a full disk.
        _nodes[1].Node.Disk.Open(SegmentPath(4), FileOpening.CreateOrKeep).Dispose();
        Start(2);
        Stop(2);
        Array.ForEach([0, 1, 2, 3], segment => _nodes[1].Node.Disk.DeleteFile(SegmentPath(segment)));
        Start(2);
        Start(3);

        Assert.Equal(2, Partition.Isr.Length);
        Assert.Equal(5, Produce(2));
        Assert.True(_nodes[2].Node.Disk.FileExists(SegmentPath(0)));
    }

    [Fact]
    public void A_gap_does_not_make_other_partitions_wait_for_an_absent_broker()
    {
        Begin(replicas: [2], segmentBytes: OneRecord);
        _client!.CreateTopic(_nodes[0], "other", [2, 3], minInSync: 2);
        Wait();
        Stop(2);
        Stop(3);
        _nodes[1].Node.Disk.DeleteFile(SegmentPath(1));
        Start(2);

        MetadataResponse metadata = Ask<MetadataResponse>(1, new MetadataRequest { Topics = null }, 9);
        Assert.Equal(2, metadata.Topics.Single(static topic => topic.Name == "other").Partitions[0].LeaderId);
    }

    [Fact]
    public void The_only_replica_is_served_without_its_oldest_segment()
    {
        Begin(replicas: [2], segmentBytes: OneRecord);
        Stop(2);
        _nodes[1].Node.Disk.DeleteFile(SegmentPath(0));
        Start(2);

        Assert.Contains("offsets 0 to 0 are missing", _nodes[1].ToldDamage);
        Assert.Equal(3, Produce(2));
    }

    private static string SegmentPath(int baseOffset) => $"{Folder}/{baseOffset:D20}.log";

    private bool ReportsGap(int broker) =>
        Ask<DescribeClusterResponse>(broker, new DescribeClusterRequest { IncludeReasons = true }, 2).Reasons
            .Exists(static reason => reason is { Code: ReasonCodes.ReplicaIncomplete, Topic: "t" });

    /// <summary>If each segment has room for one.</summary>
    private int CountRecords(int broker) => StoredLog.Segments(_nodes[broker - 1].Node.Disk.TakeSnapshot(Folder)!)
        .Count(static segment => !segment.Content.IsEmpty);

    /// <summary>Starts the cluster, and writes three records.</summary>
    private void Begin(
        List<int> replicas, string? release = null, int? segmentBytes = null, int? minInSync = null, int disks = 1)
    {
        for (int id = 1; id <= 3; id++)
        {
            ClusterPlace place = ClusterPlace.Alone with { Id = id, Release = release };
            place = id == 1 ? place : place with { Roles = ProcessRoles.Broker };
            _nodes.Add(new SimulatedBroker(_world, "", disks, place));
        }

        _client = new ScriptedClient(_world);
        _nodes.ForEach(static node => node.Start());
        Wait();
        CreateTopic(replicas, segmentBytes, minInSync);
        Assert.Equal([0, 1, 2], Enumerable.Range(0, 3).Select(_ => Produce(replicas[0])).ToList());
    }

    private void CreateTopic(List<int> replicas, int? segmentBytes = null, int? minInSync = null)
    {
        _client!.CreateTopic(_nodes[0], "t", replicas, segmentBytes, minInSync);
        Wait();
    }

    private void Lose(int broker, bool isNewDisk)
    {
        SimulatedBroker node = _nodes[broker - 1];
        node.Node.Disk.Restore(
            isNewDisk ? SimulatedBroker.FirstDirectory : Folder, isNewDisk ? SimulatedSnapshot.Empty : null);
        node.Format(null);
    }

    private void Stop(int broker)
    {
        Assert.True(_nodes[broker - 1].Close(TimeSpan.FromSeconds(30)));
        Wait();
    }

    private void Start(int broker)
    {
        _nodes[broker - 1].Start();
        Wait();
    }

    private void Wait() => _world.RunFor(TimeSpan.FromSeconds(10));

    private void ElectUncleanly()
    {
        ElectLeadersRequest request = new() { ElectionType = 1, TopicPartitions = null, TimeoutMs = 5000 };
        ElectLeadersResponse response = Ask<ElectLeadersResponse>(1, request, 2);
        Assert.Equal(0, response.ReplicaElectionResults[0].PartitionResult[0].ErrorCode);
        Wait();
    }

    /// <summary>Returns the offset of the record.</summary>
    private long Produce(int leader)
    {
        (ErrorCode error, long offset) = _client!.Produce(_nodes[leader - 1], "t");
        Assert.Equal(ErrorCode.None, error);
        return offset;
    }

    private TResponse Ask<TResponse>(int broker, IApiMessage request, short version)
        where TResponse : class, IMessage<TResponse>, new() =>
        _client!.Ask<TResponse>(_nodes[broker - 1], request, version);
}
