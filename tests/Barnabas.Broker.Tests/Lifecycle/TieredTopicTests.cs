using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Platform;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Broker.Tests;

/// <summary>Topics for which a controller of Apache Kafka has turned on remote storage.</summary>
public sealed class TieredTopicTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly TestNode _node = TestNode.Start("log.retention.check.interval.ms=10");

    public void Dispose()
    {
        _node.Dispose();
        Assert.Empty(_node.Faults);
    }

    [Fact]
    public void Their_replicas_stay_offline_and_unchanged_until_remote_storage_is_turned_off()
    {
        TopicIdPartition tiered = new(CreateWithRecord("tiered"), 0);
        CreateWithRecord("plain");
        _node.Close();
        AppendMetadata(
            Config("tiered", "remote.storage.enable", " True"),
            Config("tiered", "retention.bytes", "0"),
            Config("plain", "retention.bytes", "0"));
        string[] files = FilesOf("tiered");

        for (int start = 0; start < 2; start++)
        {
            _node.Open();
            Await(() => _node.Broker.Image.FindPartition(tiered)!.Leader == BrokerId.None);
            Await(() => !File.Exists($"{_node.Data}/plain-0/00000000000000000000.log"));
            Assert.NotEqual(ErrorCode.None, Produce("tiered").Error);
            _node.Close();
            Assert.Equal(files, FilesOf("tiered"));
        }

        Assert.All(_node.Events.Offline, static what =>
            Assert.StartsWith("tiered-0: Its topic has remote.storage.enable=true", what, StringComparison.Ordinal));
        Assert.NotEmpty(_node.Events.Offline);

        _node.Open();
        IncrementalAlterConfigsRequest off = new();
        off.Resources.Add(new()
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = "tiered",
            Configs = [new() { Name = "remote.storage.enable", Value = "false" }],
        });
        using RawConnection connection = _node.Connect();
        Assert.Contains(
            "remote.log.delete.on.disable=true",
            connection.Ask<IncrementalAlterConfigsResponse>(off, 1).Responses[0].ErrorMessage);
        off.Resources[0].Configs.Add(new() { Name = "remote.log.delete.on.disable", Value = "true" });
        Assert.Equal(0, connection.Ask<IncrementalAlterConfigsResponse>(off, 1).Responses[0].ErrorCode);
        Await(() => _node.Broker.Image.FindPartition(tiered)!.Leader != BrokerId.None);
        (ErrorCode Error, long Offset) produced = default;
        Await(() => (produced = Produce("tiered")).Error == ErrorCode.None);
        Assert.Equal(1, produced.Offset);
    }

    [Fact]
    public void Storage_info_names_them()
    {
        Uuid deleted = _node.CreateTopic("deleted");
        _node.Close();
        Assert.Empty(StorageInfo.Read(new LinuxDisk(), [_node.Data]).Problems);
        AppendMetadata(
            Config("tiered", "remote.storage.enable", "true"),
            Config("earlier", "remote.storage.enable", "true"),
            Config("earlier", "remote.storage.enable", null),
            Config("deleted", "remote.storage.enable", "true"),
            new RemoveTopicRecord { TopicId = deleted });
        File.AppendAllText(MetadataSegment, "a batch that is being written");

        string problem = Assert.Single(StorageInfo.Read(new LinuxDisk(), [_node.Data]).Problems);

        Assert.StartsWith("Topic tiered has remote.storage.enable=true.", problem, StringComparison.Ordinal);
    }

    private string MetadataSegment => $"{_node.Data}/__cluster_metadata-0/00000000000000000000.log";

    private static ConfigRecord Config(string topic, string key, string? value) =>
        new() { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = topic, Name = key, Value = value };

    private static void Await(Func<bool> condition) => Assert.True(SpinWait.SpinUntil(condition, Patience));

    private Uuid CreateWithRecord(string topic)
    {
        Uuid id = _node.CreateTopic(topic);
        Assert.Equal((ErrorCode.None, 0), Produce(topic));
        return id;
    }

    private (ErrorCode Error, long Offset) Produce(string topic)
    {
        using RawConnection connection = _node.Connect();
        var answer = connection.Ask<ProduceResponse>(Wire.Produce(topic, TestBatch.Of("v")), 9)
            .Responses[0].PartitionResponses[0];
        return ((ErrorCode)answer.ErrorCode, answer.BaseOffset);
    }

    private string[] FilesOf(string topic) =>
    [
        .. Directory.GetFiles($"{_node.Data}/{topic}-0").Order(StringComparer.Ordinal)
            .Select(static path => $"{path} {Convert.ToHexString(File.ReadAllBytes(path))}"),
    ];

    /// <summary>Our controller refuses the setting, so it is written to the log of the stopped node.</summary>
    private void AppendMetadata(params IRecordMessage[] records)
    {
        (Offset next, LeaderEpoch epoch) = (Offset.Zero, default);
        foreach (RecordBatch stored in new RecordBatchIterator(File.ReadAllBytes(MetadataSegment)))
        {
            (next, epoch) = (stored.NextOffset, stored.PartitionLeaderEpoch);
        }

        RecordBatchBuilder builder = new(new CompressionCodecs(), 1 << 20);
        builder.Reset(new RecordBatchTemplate { BaseOffset = next, PartitionLeaderEpoch = epoch });
        foreach (IRecordMessage record in records)
        {
            byte[] value = MetadataRecordCodec.ToBytes(new MessageAndVersion(record, 0));
            Assert.True(builder.TryAppend(TestBatch.Now, OptionalBytes.Null, value));
        }

        File.AppendAllBytes(MetadataSegment, builder.Build().Span);
    }
}
