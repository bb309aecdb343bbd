using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Tests;

namespace Barnabas.ZooKeeper.Tests;

/// <summary>Reads and writes against the simulated ensemble.</summary>
public class TreeWritesTests
{
    private const string User = "/config/users/z%C3%B6e%2Fa%20b";
    private static readonly Uuid NewId = new(5, 5);

    private readonly SimulatedRig _rig = new(servers: 1);
    private readonly TestClient _client;

    public TreeWritesTests()
    {
        foreach (Znode node in SampleTrees.Parse(SampleTrees.Own).Subtree("/").Skip(1))
        {
            for (int version = 0; version <= node.Version; version++)
            {
                Store.Put(node.Path, node.Data, ZnodeMode.Persistent);
            }
        }

        _client = _rig.Start();
    }

    private EnsembleStore Store => _rig.Ensemble.Store;

    [Fact]
    public void Replicas_are_assigned_before_a_state_names_them_and_removed_after()
    {
        ZnodeTree tree = Read();
        MetadataImage image = tree.ToImage();
        Uuid id = image.Topics.All.Single().Id;
        TreeWrites writes = new(tree, SampleTrees.Encoder());
        writes.AddRecords(
            image,
            [
                new PartitionChangeRecord { TopicId = id, PartitionId = 0, Replicas = [7, 8], Isr = [7, 8] },
                new PartitionChangeRecord { TopicId = id, PartitionId = 1, Replicas = [8, 7, 9] },
                new PartitionChangeRecord { TopicId = id, PartitionId = 1, Isr = [8, 9] },
            ],
            6);

        Assert.Equal(
            ["prices 0", "0/state 4", "1/state 0", "1/state 1", "prices 1"],
            writes.ToMultis().Single().Select(static operation =>
                $"{operation.Path["/brokers/topics/".Length..].Replace("prices/partitions/", "")} "
                + $"{operation.Version}"));
        Assert.Null(Run(writes.ToMultis()));
        Assert.Equal(tree.TextOf("/brokers/topics/prices"), Store.Get("/brokers/topics/prices")!.Text);
    }

    [Fact]
    public void A_large_topic_needs_several_multis_and_can_be_continued_after_each()
    {
        MetadataImage image = With(
            Read().ToImage(),
            [
                new TopicRecord { Name = new string('t', 249), TopicId = NewId },
                .. Enumerable.Range(0, 1000).Select(static number => new PartitionRecord
                {
                    TopicId = NewId, PartitionId = number, Replicas = [7], Isr = [7], PartitionEpoch = 1,
                }),
            ]);
        int rounds = 0;
        while (Difference(image) is [var first, ..])
        {
            Assert.Null(Run([first]));
            rounds++;
        }

        Assert.Equal(2, rounds);
        Assert.Empty(MetadataComparison.Between(Read(), image, SampleTrees.Encoder()));
    }

    [Fact]
    public void A_difference_replaces_a_topic_and_removes_what_the_image_lacks()
    {
        MetadataImage before = Read().ToImage();
        MetadataImage after = With(
            before,
            [
                new RemoveTopicRecord { TopicId = before.Topics.All.Single().Id },
                new TopicRecord { Name = "prices", TopicId = NewId },
                new PartitionRecord { TopicId = NewId, PartitionId = 0, Replicas = [7], PartitionEpoch = 0 },
                new ConfigRecord { ResourceType = 2, ResourceName = "prices", Name = "retention.ms", Value = "5000" },
                new ConfigRecord { ResourceType = 4, ResourceName = "7", Name = "ssl.key.password", Value = "hidden" },
                new RemoveAccessControlEntryRecord { Id = before.Acls.Keys.First() },
                new RemoveDelegationTokenRecord { TokenId = "t1" },
                new ProducerIdsRecord { NextProducerId = 7000 },
            ]);

        Assert.Null(Run(Difference(after, before)));

        Assert.Empty(MetadataComparison.Between(Read(), after, SampleTrees.Encoder()));
        Assert.Empty(Difference(after));
        Assert.Null(Store.Get("/brokers/topics/prices/partitions/1"));
        Assert.DoesNotContain("hidden", Store.Get("/config/brokers/7")!.Text);
        Assert.Single(Store.Children(ZnodePaths.TokenChanges));
        Assert.DoesNotContain(
            "hidden", string.Concat(MetadataComparison.Between(Read(), before, SampleTrees.Encoder())));
    }

    [Fact]
    public void A_quota_keeps_the_credential_and_is_written_again_after_a_conflict_or_a_lost_request()
    {
        int attempts = 0;
        Store.LoseRequest = _ =>
        {
            if (++attempts == 1)
            {
                Store.Put(User, Store.Get(User)!.Text!.Replace("9000000000", "77"));
            }

            return attempts == 2;
        };

        (ErrorCode error, _) = WriteEntities(new ClientQuotaKey([new("user", "zöe/a b")], "request_percentage")
            .ToRecord(50).Message);

        Assert.Equal((ErrorCode.None, 3), (error, attempts));
        Assert.Equal(
            """
            {"version":1,"config":{"SCRAM-SHA-512":"salt=AQ==,stored_key=Ag==,server_key=Aw==,iterations=8192",
            "producer_byte_rate":"77","request_percentage":"50.0"}}
            """.Replace("\n", ""),
            Store.Get(User)!.Text);
        string notice = $"{ZnodePaths.ConfigChanges}/{Store.Children(ZnodePaths.ConfigChanges).Single()}";
        Assert.Equal(User, ChangeNotices.Decode(notice, Store.Get(notice)!.Data).Value);
    }

    [Fact]
    public void What_cannot_be_written_is_refused_with_the_reason()
    {
        void Refused(string reason, IRecordMessage record)
        {
            long before = Store.Last.Zxid;
            Assert.Contains(reason, WriteEntities(record).Message);
            Assert.Equal(before, Store.Last.Zxid);
        }

        ConfigRecord Config(sbyte type, string value) =>
            new() { ResourceType = type, ResourceName = "prices", Name = "k", Value = value };
        Refused("no znode for k", Config(16, "v"));
        Refused("too many for a znode", Config(2, new string('v', 1 << 20)));
        Refused("resource 'a/b'", new AccessControlEntryRecord
        {
            ResourceType = 3,
            PatternType = 3,
            ResourceName = "a/b",
            Operation = 3,
            PermissionType = 3,
        });
        Store.Put("/config/topics/prices", "{");
        Refused("repair the znode", Config(2, "v"));
        Store.Put(ZnodePaths.Controller, """{"brokerid":3000,"kraftControllerEpoch":1}""");
        Refused("KRaft controller has taken over", Config(2, "v"));
    }

    [Fact]
    public void Without_the_ensemble_a_read_gives_a_problem()
    {
        _rig.Ensemble.Stop(0);
        ZnodeProblem? problem = null;
        TreeReader.Read(_client.Calls, TreeParts.All, (_, failure) => problem = failure);

        _rig.Until(() => problem is not null);
    }

#pragma warning disable CS0618 // Programs for an earlier release use these, and must still work.
    [Fact]
    public void The_obsolete_write_of_fixed_records_is_repeated_after_a_conflict()
    {
        int attempts = 0;
        Store.LoseRequest = _ =>
        {
            if (++attempts == 1)
            {
                Store.Put(User, Store.Get(User)!.Text!.Replace("9000000000", "77"));
            }

            return false;
        };
        IRecordMessage quota = new ClientQuotaKey([new("user", "zöe/a b")], "request_percentage").ToRecord(50).Message;

        ErrorCode error = Await<ErrorCode>(done => EntityWriter.Write(
            _client.Calls, SampleTrees.Encoder(), MetadataImage.Empty, [quota], (result, _) => done(result)));

        Assert.Equal((ErrorCode.None, 2), (error, attempts));
        Assert.Contains("\"producer_byte_rate\":\"77\",\"request_percentage\":\"50.0\"", Store.Get(User)!.Text);
        Assert.Single(Store.Children(ZnodePaths.ConfigChanges));
    }

    [Fact]
    public void The_obsolete_release_is_one_multi_that_also_removes_stale_requests()
    {
        const string Deletion = ZnodePaths.DeleteTopics + "/prices";
        Store.Put(ZnodePaths.Controller, new ControllerZnode(new(3000), 0, 1).Encode(), ZnodeMode.Persistent);
        Store.Put(ZnodePaths.Migration, new MigrationZnode(3000, 1, 10, 1).Encode(), ZnodeMode.Persistent);
        Store.Put(Deletion, null);
        ZnodeTree tree = Read();

        Assert.Null(Run([ControllerHandover.Release(tree, TreeContents.Of(tree, SampleTrees.Encoder()))]));

        Assert.Equal("7", Store.Get(ZnodePaths.ControllerEpoch)!.Text);
        Assert.Empty(Store.Paths.Intersect([ZnodePaths.Controller, ZnodePaths.Migration, Deletion]));
    }
#pragma warning restore CS0618

    private static MetadataImage With(MetadataImage image, IRecordMessage[] records)
    {
        MetadataDelta delta = new(image);
        Array.ForEach(records, record => delta.Replay(record, 0));
        return delta.Apply(0, 0, 0);
    }

    private List<List<ZnodeOperation>> Difference(MetadataImage image, MetadataImage? written = null)
    {
        TreeWrites writes = new(Read(), SampleTrees.Encoder());
        writes.AddDifference(written, image, 7);
        return writes.ToMultis();
    }

    private T Await<T>(Action<Action<T>> start)
    {
        List<T> results = [];
        _client.Mailbox.Post(new ActionItem(() => start(results.Add)));
        _rig.Until(() => results.Count > 0);
        return Assert.Single(results);
    }

    private ZnodeTree Read() => Await<ZnodeTree>(done =>
        TreeReader.Read(_client.Calls, TreeParts.All, (tree, problem) =>
        {
            Assert.Null(problem);
            done(tree);
        }));

    private ZooKeeperResult? Run(List<List<ZnodeOperation>> multis) =>
        Await<ZooKeeperResult?>(done => MultiSequence.Run(_client.Calls, multis, done));

    private (ErrorCode Error, string? Message) WriteEntities(IRecordMessage record) =>
        Await<(ErrorCode, string?)>(done => EntityWriter.Write(
            _client.Calls,
            SampleTrees.Encoder(),
            EntityScope.Of(EntityChanges.PathsOf([record], MetadataImage.Empty)),
            _ => (MetadataImage.Empty, [record]),
            (error, text) => done((error, text))));
}
