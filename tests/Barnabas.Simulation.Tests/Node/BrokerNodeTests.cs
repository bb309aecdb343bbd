using System.Text.Json;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Storage;

namespace Barnabas.Simulation.Tests;

public sealed class BrokerNodeTests
{
    [Fact]
    public void A_whole_node_serves_a_client_in_a_simulated_world_and_closes_in_order()
    {
        SimulatedWorld world = new(1);
        SimulatedBroker broker = new(world);
        broker.Start();
        Assert.True(world.RunUntil(() => broker.IsReady || broker.Failure is not null, TimeSpan.FromSeconds(30)));
        Assert.Null(broker.Failure);

        Findings findings = new(world);
        NodeSeams seams = world.AddNode("client").Start();
        IReactor reactor = seams.Network.Reactors[0];
        SimulatedClient client = new(reactor, broker.Address, "client", findings);
        ApiVersionsResponse? versions = null;
        ApiVersionsRequest request = new() { ClientSoftwareName = "test", ClientSoftwareVersion = "1" };
        reactor.Post(new Turn(() => client.Send<ApiVersionsResponse>(request, 3, answer => versions = answer)));
        world.RunFor(TimeSpan.FromSeconds(2));
        Assert.NotNull(versions);
        Assert.True(broker.Close(TimeSpan.FromSeconds(30)));
        Assert.Empty(findings.All);
    }

    [Fact]
    public void A_node_that_cannot_open_leaves_its_directories_as_sound_as_it_found_them()
    {
        SimulatedWorld world = new(1);
        SimulatedBroker broker = new(world, directories: 2);
        broker.Start();
        Assert.True(world.RunUntil(() => broker.IsReady, TimeSpan.FromSeconds(30)));
        Assert.True(broker.Close(TimeSpan.FromSeconds(30)));
        string[] epochs = EpochsInMarkers(broker);
        Assert.DoesNotContain("-1", epochs);

        // The last step that can fail: all logs are open.
        broker.Start(seams => seams.Network.Listen(broker.Address, new StreamingAcceptor(0)));
        Assert.True(world.RunUntil(() => broker.Failure is not null, TimeSpan.FromSeconds(30)));
        Assert.Contains("in use", broker.Failure, StringComparison.Ordinal);
        Assert.True(broker.Close(TimeSpan.FromSeconds(30)));
        Assert.Equal(epochs, EpochsInMarkers(broker));

        // And the first one after a directory was locked.
        SimulatedDisk disk = broker.Node.Disk;
        Assert.Throws<LogDirectoryException>(() => broker.Start(_ =>
            disk.FailNext(SimulatedDiskCall.Names, below: SimulatedBroker.FirstDirectory)));
        Assert.True(broker.Close(TimeSpan.FromSeconds(30)));
        Assert.Equal(epochs, EpochsInMarkers(broker));

        broker.Start();
        Assert.True(world.RunUntil(() => broker.IsReady, TimeSpan.FromSeconds(30)));
    }

    /// <summary>
    /// Seed 21101 of failing directories: a directory failed while a topic was deleted, and a new topic got the same
    /// name.
    /// </summary>
    [Fact]
    public void Files_of_a_former_topic_in_another_directory_do_not_take_the_place_of_a_partition()
    {
        SimulatedWorld world = new(1);
        SimulatedBroker broker = new(world, directories: 2);
        SimulatedDisk disk = broker.Node.Disk;
        broker.Start();
        Assert.True(world.RunUntil(() => broker.IsReady, TimeSpan.FromSeconds(30)));
        CreateTopic(world, broker, "t");
        Assert.True(broker.Close(TimeSpan.FromSeconds(30)));
        // One partition in each directory.
        string[] right = [.. broker.Directories.SelectMany(PartitionsIn)];
        string[] wrong = [.. broker.Directories.SelectMany(
            directory => new[] { $"{directory}/t-0", $"{directory}/t-1" }).Except(right)];
        Assert.Equal(2, right.Select(static text => text[..^"/t-0".Length]).Distinct().Count());
        foreach (string directory in wrong)
        {
            disk.CreateDirectory(directory);
            using IDiskFile file = disk.Open($"{directory}/partition.metadata", FileOpening.CreateOrTruncate);
            file.Write("version: 0\ntopic_id: MkU3OEVBNTcwNTJENDM2Qk"u8, 0);
        }

        for (int life = 0; life < 2; life++)
        {
            broker.Start();
            Assert.True(world.RunUntil(() => broker.IsReady, TimeSpan.FromSeconds(30)));
            Assert.Equal(right, broker.Directories.SelectMany(PartitionsIn));
            Assert.True(broker.Close(TimeSpan.FromSeconds(30)));
        }

        IEnumerable<string> PartitionsIn(string root) => disk.List(root)
            .Where(static name => name is "t-0" or "t-1")
            .Select(name => $"{root}/{name}");
    }

    [Theory]
    // The node of the active controller.
    [InlineData(1)]
    [InlineData(2)]
    public void A_broker_that_is_busy_with_its_logs_is_not_fenced(int busy)
    {
        SimulatedWorld world = new(1);
        SimulatedBroker[] nodes =
        [
            new(world),
            new(world, place: ClusterPlace.Alone with { Id = 2, Roles = ProcessRoles.Broker }),
        ];
        Array.ForEach(nodes, static node => node.Start());
        MetadataImage ImageOfOther() => nodes[2 - busy].Image;
        bool IsActive() => ImageOfOther().TryGetBroker(new BrokerId(busy), out BrokerRegistration? one) && one.IsActive;
        Assert.True(world.RunUntil(
            () => nodes.All(static node => node.IsReady) && IsActive(), TimeSpan.FromSeconds(30)));

        nodes[busy - 1].Node.Block("metadata", TimeSpan.FromSeconds(15));

        Assert.False(world.RunUntil(() => !IsActive(), TimeSpan.FromSeconds(20)));
    }

    /// <summary>It may not lead any more, and then another broker has the record.</summary>
    [Fact]
    public void A_leader_that_has_not_applied_the_latest_metadata_denies_no_offset()
    {
        SimulatedWorld world = new(1);
        SimulatedBroker broker = new(world);
        broker.Start();
        Assert.True(world.RunUntil(() => broker.IsReady, TimeSpan.FromSeconds(30)));
        CreateTopic(world, broker, "t");
        world.RunFor(TimeSpan.FromSeconds(5));
        FetchRequest request = new() { ReplicaId = -1, MaxBytes = 1000 };
        request.Topics.Add(new()
        {
            Topic = "t",
            Partitions = [new() { FetchOffset = 100, CurrentLeaderEpoch = -1, PartitionMaxBytes = 1000 }],
        });
        ErrorCode Fetch() =>
            (ErrorCode)Ask<FetchResponse>(world, broker, request, 12).Responses[0].Partitions[0].ErrorCode;
        Assert.Equal(ErrorCode.OffsetOutOfRange, Fetch());

        broker.Node.Block("metadata", TimeSpan.FromSeconds(15));
        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Fetch());
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(ErrorCode.OffsetOutOfRange, Fetch());
    }

    /// <summary>It starts first and would be elected; then nobody could read or write the partition any more.</summary>
    [Theory]
    // The other replica has all records.
    [InlineData("min.insync.replicas=2")]
    // Only the damaged one is known to have them.
    [InlineData("unclean.leader.election.enable=true")]
    public void A_replica_with_a_damaged_log_leaves_the_leadership_to_another(string property)
    {
        SimulatedWorld world = new(1);
        SimulatedBroker controller = new(
            world, property, place: ClusterPlace.Alone with { Roles = ProcessRoles.Controller });
        SimulatedBroker[] brokers = [.. Enumerable.Range(2, 2).Select(id => new SimulatedBroker(
            world, property, place: ClusterPlace.Alone with { Id = id, Roles = ProcessRoles.Broker }))];
        TimeProvider? time = null;
        controller.Start(seams => time = seams.Time);
        Array.ForEach(brokers, static broker => broker.Start());
        PartitionImage? Find() =>
            controller.Image.Topics.TryGet("t", out TopicImage? topic) && topic.TryGetPartition(0, out var partition)
                ? partition
                : null;
        SimulatedBroker Leader() => brokers.Single(broker => broker.Id == Find()!.Leader.Value);
        Assert.True(world.RunUntil(() => brokers.All(static broker => broker.IsReady), TimeSpan.FromSeconds(30)));
        CreateTopic(world, brokers[0], "t", replicas: 2);
        world.RunFor(TimeSpan.FromSeconds(5));
        byte[] records = Values.ToBatch(
            new RecordBatchBuilder(SimulatedBroker.Codecs, 1000), new RecordBatchTemplate(), [1], time!);
        ProduceRequest request = new()
        {
            Acks = -1,
            TimeoutMs = 5000,
            TopicData = [new() { Name = "t", PartitionData = [new() { Records = records }] }],
        };
        Assert.Equal(0, Ask<ProduceResponse>(world, Leader(), request, 9).Responses[0].PartitionResponses[0].ErrorCode);

        SimulatedBroker damaged = Leader();
        SimulatedBroker sound = brokers.Single(broker => broker != damaged);
        Assert.True(sound.Close(TimeSpan.FromSeconds(30)));
        Assert.True(damaged.Close(TimeSpan.FromSeconds(30)));
        string path = $"{SimulatedBroker.FirstDirectory}/t-0/00000000000000000000.log";
        using (IDiskFile file = damaged.Node.Disk.Open(path, FileOpening.ReadWrite))
        {
            file.SetLength(0);
        }

        damaged.Start();
        world.RunFor(TimeSpan.FromSeconds(20));
        Assert.Contains(damaged.Events, static line => line.Contains("t-0 offline", StringComparison.Ordinal));
        sound.Start();
        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(sound.Id, Find()!.Leader.Value);
    }

    private static void CreateTopic(
        SimulatedWorld world, SimulatedBroker broker, string name, short replicas = 1)
    {
        CreateTopicsRequest request = new() { TimeoutMs = 5000 };
        request.Topics.Add(new() { Name = name, NumPartitions = 2, ReplicationFactor = replicas });
        Assert.Equal(0, Ask<CreateTopicsResponse>(world, broker, request, 7).Topics[0].ErrorCode);
    }

    private static T Ask<T>(SimulatedWorld world, SimulatedBroker broker, IApiMessage request, short version)
        where T : class, IMessage<T>, new()
    {
        IReactor reactor = world.AddNode("client").Start().Network.Reactors[0];
        SimulatedClient client = new(reactor, broker.Address, "client", new Findings(world));
        T? answer = null;
        reactor.Post(new Turn(() => client.Send<T>(request, version, told => answer = told)));
        Assert.True(world.RunUntil(() => answer is not null, TimeSpan.FromSeconds(30)));
        return answer!;
    }

    private static string[] EpochsInMarkers(SimulatedBroker broker)
    {
        List<string> epochs = [];
        foreach (string directory in broker.Directories)
        {
            using IDiskFile file = broker.Node.Disk.Open($"{directory}/.kafka_cleanshutdown", FileOpening.Read);
            byte[] bytes = new byte[file.Length];
            file.Read(bytes, 0);
            epochs.Add(JsonDocument.Parse(bytes).RootElement.GetProperty("brokerEpoch").GetRawText());
        }

        return [.. epochs];
    }
}
