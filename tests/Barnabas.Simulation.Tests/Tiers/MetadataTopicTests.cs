using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Tiering;

namespace Barnabas.Simulation.Tests;

/// <summary>The mistakes of operators and other brokers with <c>__remote_log_metadata</c>.</summary>
public sealed class MetadataTopicTests
{
    private const string Topic = "__remote_log_metadata";

    [Fact]
    public void It_is_neither_deleted_nor_grown_while_a_topic_is_tiered()
    {
        TieredRig rig = new();
        rig.Produce(6);
        rig.AwaitTiered();
        CreatePartitionsRequest grow = new() { TimeoutMs = 5000, Topics = [new() { Name = Topic, Count = 5 }] };
        grow.Topics[0].Assignments = null;

        Assert.Contains("such as t would", rig.Nodes.Ask<CreatePartitionsResponse>(1, grow, 2).Results[0].ErrorMessage);
        Assert.Equal(ErrorCode.InvalidRequest, Delete(Topic));
        rig.Pass(5);
        Assert.Equal(TieredRig.Range(0, 6), rig.ReadAll());
        Assert.Equal((ErrorCode.None, ErrorCode.None), (Delete("t"), Delete(Topic)));

        ErrorCode Delete(string name)
        {
            DeleteTopicsRequest request = new() { TopicNames = [name], TimeoutMs = 5000 };
            return (ErrorCode)rig.Nodes.Ask<DeleteTopicsResponse>(1, request, 5).Responses[0].ErrorCode;
        }
    }

    [Theory]
    [InlineData("retention.ms", "1")]
    [InlineData("retention.bytes", "0")]
    [InlineData("cleanup.policy", "compact")]
    public void Retention_and_compaction_do_not_apply_to_it(string key, string value)
    {
        TieredRig rig = new();
        rig.Produce(6);
        rig.AwaitTiered();
        IncrementalAlterConfigsRequest limit = new() { Resources = [new() { ResourceType = 2, ResourceName = Topic }] };
        limit.Resources[0].Configs.Add(new() { Name = key, Value = value });
        Assert.Equal(0, rig.Nodes.Ask<IncrementalAlterConfigsResponse>(1, limit, 1).Responses[0].ErrorCode);
        rig.Pass(5);
        rig.Nodes.Kill(2, 3);
        rig.Nodes.Run(2, 3);
        rig.Await(() => rig.State.Isr.Length == 2);
        rig.Produce(3);
        rig.AwaitTiered();

        Assert.Equal(TieredRig.Range(0, 9), rig.ReadAll());
        Assert.True(rig.Nodes.HasSaid(1, $"{Topic} is ignored"));
    }

    [Fact]
    public void A_finished_upload_without_objects_does_not_hide_another_copy()
    {
        TieredRig rig = new();
        long now = rig.Nodes.Time.UnixMilliseconds;
        rig.Alter("local.retention.ms=-2");
        rig.Nodes[3].Node.BlockAll("tiering", TimeSpan.FromSeconds(5));
        rig.Produce(16, timestamp: now);
        rig.Await(() => rig.RemoteSegments == 5);

        // It ends first, so it is tried first.
        Announce(rig, new(new(1, 1), Offset.Zero, new(2), 154, now, [default]) { MayHaveAborts = true });
        rig.Alter("local.retention.ms=1");
        rig.AwaitTiered();

        Assert.Equal(0, rig.List(now));
        Assert.Equal(TieredRig.Range(0, 16), rig.ReadAll());
    }

    private static void Announce(TieredRig rig, RemoteSegment segment)
    {
        TopicIdPartition id = new(rig.Log(2).Identity.TopicId, 0);
        RecordBatchBuilder batch = new(SimulatedBroker.Codecs, 4096);
        batch.Reset(new());
        foreach (RemoteSegment state in new[] { segment, segment with { State = RemoteSegmentState.CopyFinished } })
        {
            byte[] value = RemoteLogRecords.Encode(new("t", id, state), new(2));
            batch.TryAppend(rig.Nodes.Time.UnixMilliseconds, (byte[]?)null, value, []);
        }

        ProduceRequest request = new() { Acks = -1, TimeoutMs = 5000, TopicData = [new() { Name = Topic }] };
        request.TopicData[0].PartitionData =
            [new() { Index = RemoteLogRecords.PartitionOf(id, 2), Records = batch.Build() }];
        Assert.Equal(0, rig.Nodes.Ask<ProduceResponse>(1, request, 9).Responses[0].PartitionResponses[0].ErrorCode);
    }
}
