using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Simulation.Tests;

/// <summary>I-63: a replica of a compacted topic that is away for long still learns which keys were deleted.</summary>
public sealed class AbsentReplicaTests
{
    private const string Folder = SimulatedBroker.FirstDirectory + "/table-0";

    private readonly OperatedNodes _nodes = new(4, voters: 1, "log.cleaner.backoff.ms=500\n");

    public AbsentReplicaTests()
    {
        _nodes.Run(1, 2, 3, 4);
        _nodes.Create(
            "table",
            [2, 3, 4],
            partitions: 1,
            ("cleanup.policy", "compact"),
            ("delete.retention.ms", "1000"),
            ("segment.ms", "500"),
            ("min.cleanable.dirty.ratio", "0"));
        Produce("user", "personal data");
    }

    [Fact]
    public void No_replica_removes_a_tombstone_before_the_absent_one_has_it()
    {
        _nodes.Kill(4);
        Produce("user", null);
        Work();
        Assert.Single(_nodes[2].Events, static line => line.Contains("on broker 4 is not", StringComparison.Ordinal));

        // Another leader, and a follower that has forgotten everything.
        Assert.True(_nodes[2].Close(OperatedNodes.Patience));
        _nodes.Run(2);
        Work();
        Assert.Equal([null], ValuesOfUser(2));
        Assert.Equal([null], ValuesOfUser(3));

        _nodes.Run(4);
        Work();
        Assert.All<int>([2, 3, 4], id => Assert.Empty(ValuesOfUser(id)));
    }

    [Fact]
    public void A_follower_that_is_cut_off_from_the_controller_keeps_tombstones_too()
    {
        Work();
        _nodes.World.Links.Cut(_nodes[1].Node, _nodes[3].Node);
        _nodes.Kill(4);
        Produce("user", null);
        Work();

        Assert.Equal([null], ValuesOfUser(3));
    }

    /// <summary>For many times <c>delete.retention.ms</c>, with a compaction each second.</summary>
    private void Work()
    {
        for (int i = 0; i < 25; i++)
        {
            Produce("other", "filler");
            _nodes.World.RunFor(TimeSpan.FromSeconds(1));
        }
    }

    private void Produce(string key, string? value)
    {
        RecordBatchBuilder builder = new(SimulatedBroker.Codecs, 4096);
        builder.Reset(new RecordBatchTemplate());
        builder.TryAppend(
            _nodes.Time.GetUtcNow().ToUnixTimeMilliseconds(),
            Encoding.UTF8.GetBytes(key),
            value is null ? OptionalBytes.Null : Encoding.UTF8.GetBytes(value));
        ProduceRequest request = new() { Acks = -1, TimeoutMs = 30_000 };
        byte[] batch = builder.Build().ToArray();
        request.TopicData.Add(new() { Name = "table", PartitionData = [new() { Records = batch }] });
        Assert.True(_nodes[1].Image.Topics.TryGet("table", out Metadata.TopicImage? topic));
        Assert.True(topic.TryGetPartition(0, out Metadata.PartitionImage? partition));
        ProduceResponse response = _nodes.Ask<ProduceResponse>(partition.Leader.Value, request, 9);
        Assert.Equal(0, response.Responses[0].PartitionResponses[0].ErrorCode);
    }

    /// <summary>The records of the key in the segments of a replica; null is the tombstone.</summary>
    private List<string?> ValuesOfUser(int id)
    {
        SimulatedDisk disk = _nodes[id].Node.Disk;
        List<string?> values = [];
        RecordScratch scratch = new();
        foreach (string name in disk.List(Folder).Where(static name => name.EndsWith(".log", StringComparison.Ordinal)))
        {
            using IDiskFile file = disk.Open($"{Folder}/{name}", FileOpening.Read);
            byte[] bytes = new byte[file.Length];
            file.Read(bytes, 0);
            foreach (RecordBatch batch in new RecordBatchIterator(bytes))
            {
                RecordReader reader = scratch.Read(batch, SimulatedBroker.Codecs, DecompressionLimit.Default);
                while (reader.MoveNext())
                {
                    if (reader.Current.Key.Span.SequenceEqual("user"u8))
                    {
                        OptionalBytes value = reader.Current.Value;
                        values.Add(value.IsNull ? null : Encoding.UTF8.GetString(value.Span));
                    }
                }
            }
        }

        return values;
    }
}
