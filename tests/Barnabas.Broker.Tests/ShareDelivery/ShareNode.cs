using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>A node for share consumers. Each test has a topic and a group of its own, with the same name.</summary>
public sealed class ShareNode : IDisposable
{
    public const int SessionsMax = 20;

    internal TestNode Node { get; } = TestNode.Start(
        $"""
        share.coordinator.state.topic.num.partitions=1
        group.share.min.record.lock.duration.ms=1000
        group.share.max.size=10
        group.share.max.share.sessions={SessionsMax}
        errors.deadletterqueue.auto.create.topics.enable=true
        """);

    public static void Await(Func<bool> condition) =>
        Assert.True(SpinWait.SpinUntil(condition, TimeSpan.FromSeconds(60)));

    public void Dispose() => Node.Dispose();

    /// <summary>Creates the topic, and the state that the group coordinator would initialize.</summary>
    /// <param name="configs">Of the group; it begins at the earliest offset unless they say otherwise.</param>
    internal Uuid Create(string name, int partitions = 1, params (string Key, string Value)[] configs)
    {
        Uuid id = Node.CreateTopic(name, partitions);
        ConfigResource group = new(ConfigResourceType.Group, name);
        Configure(group, "share.auto.offset.reset", "earliest");
        Array.ForEach(configs, config => Configure(group, config.Key, config.Value));
        for (int partition = 0; partition < partitions; partition++)
        {
            Initialize(new SharePartitionKey(name, id, partition), stateEpoch: 1, startOffset: -1);
        }

        return id;
    }

    internal void Initialize(SharePartitionKey key, int stateEpoch, long startOffset) => Assert.Equal(
        ErrorCode.None, Ask(done => Node.Broker.ShareState!.Initialize(key, stateEpoch, startOffset, done)).Error);

    internal void Delete(SharePartitionKey key) =>
        Assert.Equal(ErrorCode.None, Ask(done => Node.Broker.ShareState!.Delete(key, done)).Error);

    internal ShareStateResult Summary(string group, Uuid topic) =>
        Ask(done => Node.Broker.ShareState!.ReadSummary(new SharePartitionKey(group, topic, 0), done));

    internal void Produce(string topic, params string[] values) => Produce(topic, 0, TestBatch.Of(values));

    internal void Produce(string topic, int partition, byte[] batch)
    {
        using RawConnection connection = Node.Connect();
        ProduceResponse response = connection.Ask<ProduceResponse>(Wire.Produce(topic, batch, partition: partition), 9);
        Assert.Equal(0, response.Responses[0].PartitionResponses[0].ErrorCode);
    }

    /// <summary>Null unless dead letters of the group wait.</summary>
    internal DeadLetterDelay? DelayOf(string group) =>
        Node.Broker.ShareDelivery?.Partitions.FirstOrDefault(figures => figures.Group == group).DeadLetterDelay;

    internal void Configure(ConfigResource resource, string key, string value)
    {
        using RawConnection connection = Node.Connect();
        IncrementalAlterConfigsRequest request = new();
        request.Resources.Add(new()
        {
            ResourceType = (sbyte)resource.Type,
            ResourceName = resource.Name,
            Configs = [new() { Name = key, Value = value }],
        });
        Assert.Null(connection.Ask<IncrementalAlterConfigsResponse>(request, 1).Responses[0].ErrorMessage);
        Await(() => Node.Broker.Image.ConfigsOf(resource).GetValueOrDefault(key) == value);
    }

    private static ShareStateResult Ask(Action<Action<ShareStateResult>> start)
    {
        ShareStateResult? result = null;
        start(told => Volatile.Write(ref result, told));
        Await(() => Volatile.Read(ref result) is not null);
        return result!;
    }
}
