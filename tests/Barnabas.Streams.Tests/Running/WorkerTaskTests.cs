using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams.Tests;

public sealed class WorkerTaskTests
{
    private static readonly TopicPartition Left = new("left", 0);

    [Theory]
    [InlineData("0", false)]
    [InlineData("-1", true)]
    public async Task A_task_waits_for_records_that_are_not_fetched_yet_unless_idling_is_off(string idle, bool isReady)
    {
        var options = StreamsOptions.From(new Dictionary<string, string>
        {
            ["application.id"] = "application",
            ["bootstrap.servers"] = ClosedPort.Address,
            ["max.task.idle.ms"] = idle,
        });
        await using KafkaConsumer consumer = new(options.ConsumerOptions(1));
        Assert.Equal(isReady, CreateTask(options, consumer).IsReady(0));
    }

    [Fact]
    public async Task Offsets_that_were_left_out_are_committed_later()
    {
        StreamsOptions options = new() { ApplicationId = "application", BootstrapServers = ClosedPort.Address };
        await using KafkaConsumer consumer = new(options.ConsumerOptions(1));
        WorkerTask task = CreateTask(options, consumer);
        task.Start(0);
        task.Task.Add(new ConsumeResult { Partition = Left, Offset = new Offset(0), TimestampMs = 1 });
        Assert.True(task.Task.Process(0));
        consumer.Seek(Left, new Offset(1));
        Dictionary<TopicPartition, CommittedOffset> offsets = [];
        task.AddOffsets(offsets);

        task.Committed(new Dictionary<TopicPartition, CommittedOffset>(), new Dictionary<TopicPartition, long>(), 0);
        Assert.True(task.Task.NeedsCommit);
        task.Committed(offsets, new Dictionary<TopicPartition, long>(), 0);
        Assert.False(task.Task.NeedsCommit);
    }

    /// <summary>The task may belong to another member by then, which has written more to the changelog.</summary>
    [Fact]
    public async Task Stores_on_disk_keep_their_changelog_offset_if_no_input_is_committed()
    {
        StreamsOptions options = new() { ApplicationId = "application", BootstrapServers = ClosedPort.Address };
        await using KafkaConsumer consumer = new(options.ConsumerOptions(1));
        using TaskStorage storage = new(new CountedTables());
        storage.Open("store");
        WorkerTask task = CreateTask(options, consumer, storage);
        TopicPartition changelog = new("application-store-changelog", 0);
        Dictionary<TopicPartition, long> logged = new() { [changelog] = 5 };

        task.Committed(new Dictionary<TopicPartition, CommittedOffset>(), logged, 0);
        Assert.Null(storage.OffsetOf(changelog));
        task.Committed(new Dictionary<TopicPartition, CommittedOffset> { [Left] = new(new Offset(1)) }, logged, 0);
        Assert.Equal(5, storage.OffsetOf(changelog));
    }

    private static WorkerTask CreateTask(
        StreamsOptions options, KafkaConsumer consumer, TaskStorage? storage = null)
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("left").Merge(builder.Stream<string, string>("right"))
            .GroupByKey().Count("store");
        Topology topology = builder.Build();
        using TaskFolders folders = new(options);
        TaskFactory factory = new(
            topology, options, new SourceTopics(topology, options.ApplicationId),
            new GlobalTables(topology, options, folders), folders);
        StreamTask task = factory.Create(new TaskId(0, 0), static (in _) => { }, new CacheBudget(0))!.Value.Task;
        TopicPartition[] partitions = [Left, new("right", 0)];
        consumer.Assign(partitions);
        foreach (TopicPartition partition in partitions)
        {
            factory.AddPartition(task, partition);
        }

        return new WorkerTask(task, storage, consumer, options);
    }
}
