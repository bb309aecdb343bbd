using System.Buffers.Binary;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Storage;
using Barnabas.Tiering.Tests;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// Node 1 is the controller and keeps the remote metadata. Nodes 2 and 3 have the tiered topic t, with three records in
/// a segment.
/// </summary>
internal sealed class TieredRig
{
    private long _nextValue;

    public TieredRig(string properties = "", int partitions = 1, params (string, string)[] configs)
    {
        Nodes = new(3, 1, $"{SimulatedTiers.Properties}\nlog.retention.check.interval.ms=300\n{properties}", 2);
        Bucket = new(Nodes.World);
        Nodes.All.ForEach(node => node.Bucket = Bucket);
        Nodes.Run(1, 2, 3);
        Nodes.Create("__remote_log_metadata", [1], 2);
        Dictionary<string, string> all = new()
        {
            ["remote.storage.enable"] = "true",
            ["local.retention.ms"] = "100",
            ["internal.segment.bytes"] = "250",
        };
        Array.ForEach(configs, config => all[config.Item1] = config.Item2);
        Nodes.Create("t", [2, 3], partitions, [.. all.Select(static config => (config.Key, config.Value))]);
    }

    public OperatedNodes Nodes { get; }

    public SimulatedObjectStore Bucket { get; }

    public int Leader => State.Leader.Value;

    /// <summary>The keys of the objects that belong to segments.</summary>
    public List<string> Objects =>
        [.. Bucket.Contents.Keys.Where(static key => !key.StartsWith("clusters/", StringComparison.Ordinal))];

    public int RemoteSegments => Objects.Count(static key => key.EndsWith(".log", StringComparison.Ordinal));

    public PartitionImage State => Nodes[1].Image.FindPartition(
        new(Nodes[1].Image.Topics.All.Single(static topic => topic.Name == "t").Id, 0))!;

    public static long[] Range(int from, int end) =>
        [.. Enumerable.Range(from, end - from).Select(static i => (long)i)];

    public PartitionLog Log(int node) => Nodes[node].Gauges.Find(new("t", 0))!.Log;

    public void Pass(double seconds) => Nodes.World.RunFor(TimeSpan.FromSeconds(seconds));

    public void Await(Func<bool> condition) =>
        Assert.True(Nodes.World.RunUntil(condition, OperatedNodes.Patience), Nodes.ToString());

    /// <summary>Until the running nodes have no record of t on their disks.</summary>
    public void AwaitTiered() => Await(() => Nodes.All.Where(static node => node.IsReady)
        .SelectMany(static node => node.Gauges.Partitions)
        .All(static partition => partition.Id.Topic != "t" || partition.Log.SizeInBytes == 0));

    /// <summary>Kills the leader, and waits for the other replica to lead.</summary>
    public void FailOver()
    {
        int next = 5 - Leader;
        Nodes.Kill(Leader);
        Nodes.Run(next);
        Await(() => Leader == next);
        Pass(2);
    }

    /// <summary>Records with ascending values, one in a batch. Returns the last offset.</summary>
    public long Produce(int count, int partition = 0, long? timestamp = null, RecordBatchTemplate? template = null)
    {
        long offset = -1;
        for (int i = 0; i < count; i++)
        {
            byte[] value = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(value, _nextValue++);
            RecordBatchBuilder batch = new(SimulatedBroker.Codecs, 4096);
            batch.Reset(template ?? new());
            batch.TryAppend(timestamp ?? Nodes.Time.UnixMilliseconds, new[] { (byte)(i % 2) }, value);
            ProduceRequest request = new() { Acks = -1, TimeoutMs = 30_000, TopicData = [new() { Name = "t" }] };
            request.TransactionalId = template?.IsTransactional == true ? "x" : null;
            request.TopicData[0].PartitionData.Add(new() { Index = partition, Records = batch.Build() });
            var result = Nodes.Ask<ProduceResponse>(Leader, request, 9).Responses[0].PartitionResponses[0];
            Assert.Equal(0, result.ErrorCode);
            offset = result.BaseOffset;
        }

        return offset;
    }

    public List<FetchResponse.PartitionData> Fetch(long offset, int partitions = 1, int maxBytes = 1 << 20)
    {
        FetchRequest request = new() { MaxBytes = maxBytes, IsolationLevel = 1, Topics = [new() { Topic = "t" }] };
        for (int i = 0; i < partitions; i++)
        {
            request.Topics[0].Partitions.Add(new() { Partition = i, FetchOffset = offset, PartitionMaxBytes = 1000 });
        }

        return Nodes.Ask<FetchResponse>(Leader, request, 12).Responses[0].Partitions;
    }

    /// <summary>The committed values. Every fetch must make progress.</summary>
    public long[] ReadAll()
    {
        List<(long Offset, long Value)> seen = [];
        Findings findings = new(Nodes.World);
        for ((long next, long end) = (List(-2), List(-1)); next < end;)
        {
            long from = next;
            next = CommittedRecords.Read(Fetch(from)[0], from, seen, findings, "t");
            Assert.True(next > from, $"nothing at {from}: {Nodes}");
        }

        Assert.Empty(findings.All);
        return [.. seen.Select(static record => record.Value)];
    }

    public long List(long timestamp, ErrorCode expected = ErrorCode.None)
    {
        ListOffsetsRequest request = new() { ReplicaId = -1, TimeoutMs = 1000 };
        request.Topics.Add(new() { Name = "t", Partitions = [new() { Timestamp = timestamp }] });
        var found = Nodes.Ask<ListOffsetsResponse>(Leader, request, 11).Topics[0].Partitions[0];
        Assert.Equal(expected, (ErrorCode)found.ErrorCode);
        return found.Offset;
    }

    /// <param name="settings">Separated by spaces.</param>
    public void Alter(string settings, ErrorCode expected = ErrorCode.None)
    {
        IncrementalAlterConfigsRequest request = new() { Resources = [new() { ResourceType = 2, ResourceName = "t" }] };
        foreach (string[] pair in settings.Split(' ').Select(static setting => setting.Split('=')))
        {
            request.Resources[0].Configs.Add(new() { Name = pair[0], Value = pair[1] });
        }

        Assert.Equal((short)expected, Nodes.Ask<IncrementalAlterConfigsResponse>(1, request, 1).Responses[0].ErrorCode);
        Pass(1);
    }
}
