using System.Text;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams.Tests;

/// <summary>What a worker relies on between the commits of a task.</summary>
public sealed class StreamTaskTests
{
    private readonly List<OutputRecord> _output = [];
    private readonly List<ErrorContext> _errors = [];
    private readonly List<DroppedRecord> _dropped = [];
    private long _offset;

    [Fact]
    public void An_invalid_record_needs_a_commit()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, int>("in").To("out");
        StreamTask task = Start(builder, new CacheBudget(0));

        task.Add(Record("key", "not four bytes"));

        Assert.False(task.Process(0));
        Assert.Equal("dead", Assert.Single(_output).Topic);
        Assert.True(task.NeedsCommit);
    }

    [Fact]
    public void The_dead_letter_of_a_record_without_a_key_has_none()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, int>("in").To("out");
        StreamTask task = Start(builder, new CacheBudget(0));

        task.Add(Record("key", "not four bytes") with { Key = null });

        OutputRecord letter = Assert.Single(_output);
        Assert.Null(letter.Key);
        Assert.Equal("not four bytes"u8.ToArray(), letter.Value?.ToArray());
    }

    [Fact]
    public void A_closed_task_uses_no_cache()
    {
        const int Max = 1000;
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").GroupByKey().Count();
        CacheBudget cache = new(Max);
        StreamTask task = Start(builder, cache);
        task.Add(Record("key", "value"));
        Assert.True(task.Process(0));
        Assert.Empty(_output);

        task.Close();

        cache.Add(Max);
        Assert.False(cache.IsExceeded);
    }

    [Fact]
    public void A_record_is_not_blamed_for_an_error_in_changes_that_were_cached_before_it()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").GroupByKey().Reduce(static (_, value) => value)
            .ToStream().MapValues(int.Parse).To("out");
        StreamTask task = Start(builder, new CacheBudget(300));
        task.Add(Record("bad", "one"));
        task.Add(Record("good", "2"));
        Assert.True(task.Process(0));
        Assert.Empty(_errors);

        // Now the cache is full.
        Assert.True(task.Process(0));

        Assert.Null(Assert.Single(_errors).Source);
        Assert.DoesNotContain(_output, static record => record.Topic == "dead");
        Assert.Contains(_output, static record => record.Topic == "out");
    }

    [Fact]
    public void A_commit_includes_changes_that_cached_changes_cause()
    {
        // The first processor has the store before the counts have theirs, so it is flushed before them.
        StreamsBuilder builder = new();
        builder.AddStateStore(Stores.KeyValue<string, long>("seen") with { Caching = true });
        builder.Stream<string, string>("in")
            .ProcessValues(static () => new Passing(), null, "seen")
            .GroupByKey().Count("counts").ToStream()
            .ProcessValues(static () => new Remembering(), null, "seen");
        StreamTask task = Start(builder, new CacheBudget(1_000_000));
        task.Add(Record("key", "value"));
        Assert.True(task.Process(0));

        task.PrepareCommit();

        Assert.Equal(
            ["test-counts-changelog", "test-seen-changelog"], _output.Select(static record => record.Topic).Order());
    }

    [Fact]
    public void All_windows_of_a_key_are_written_to_its_partition()
    {
        const int Partitions = 8;
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").GroupByKey()
            .WindowedBy(TimeWindows.OfSizeWithNoGrace(TimeSpan.FromSeconds(1)).AdvanceBy(TimeSpan.FromSeconds(0.1)))
            .Count(new Materialized<string, long> { Logging = false }).ToStream().To("out");
        StreamTask task = Start(builder, new CacheBudget(0));
        task.Add(Record("key", "value") with { TimestampMs = 1000 });

        Assert.True(task.Process(0));

        Assert.Equal(10, _output.Count);
        int expected = Murmur2.Partition("key"u8, Partitions);
        Assert.All(_output, record => Assert.Equal(expected, record.ChoosePartition?.Invoke(Partitions)));
    }

    [Fact]
    public void Foreign_rows_are_looked_for_in_the_partition_that_the_partitioner_of_their_topic_chose()
    {
        StreamsBuilder builder = new();
        KTable<string, string> table = builder.Table<string, string>("in");
        table.Join(
            table, static (_, value) => value, static (value, _) => value, foreignPartitioner: new ByLength());
        StreamTask task = Start(builder, new CacheBudget(0));
        task.Add(Record("key", "value"));

        Assert.True(task.Process(0));

        OutputRecord subscription = Assert.Single(_output, static record => record.Sender is not null);
        Assert.Equal(5, subscription.ChoosePartition?.Invoke(8));
    }

    [Fact]
    public void Dropped_records_are_reported_with_a_reason()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, int>("in").GroupByKey()
            .WindowedBy(TimeWindows.OfSizeWithNoGrace(TimeSpan.FromMilliseconds(10))).Count("counts");
        StreamTask task = Start(builder, new CacheBudget(0));
        task.Add(Record("key", "good") with { TimestampMs = 100 });
        task.Add(Record("key", "late"));
        task.Add(Record("key", "good") with { Key = null });
        task.Add(Record("key", "good") with { Value = null });
        task.Add(Record("key", "not four bytes"));
        while (task.Process(0))
        {
            // All records are buffered.
        }

        Assert.Equal(
            [(1, DropReason.Late), (2, DropReason.NoKey), (4, DropReason.Unreadable), (3, DropReason.NoValue)],
            _dropped.Select(static dropped => (dropped.Context.Offset, dropped.Reason)));
        Assert.Equal(4, task.TakeDropped().Sum(static reason => reason.Value));
        Assert.Empty(task.TakeDropped());
    }

    private StreamTask Start(StreamsBuilder builder, CacheBudget cache)
    {
        Topology topology = builder.Build();
        TaskBuilder tasks = new(topology, "test", Continue, DeadLetter.AllTo("dead"), DslStoreFormat.Default);
        TaskContext context = new(new TaskId(0, 0), (in record) => _output.Add(record.Kept()), cache)
        {
            Dropped = _dropped.Add,
        };
        StreamTask task = new(
            tasks.Build(topology.Nodes, context, static _ => new MemoryBytes()), new Dictionary<string, StateStore>());
        task.AddPartition(
            topology.Nodes.OfType<SourceDefinition>().Single(static source => source.Topics is ["in"]).Name,
            new TopicPartition("in", 0));
        task.Initialize(0);
        return task;
    }

    private ErrorResponse Continue(ErrorContext error)
    {
        _errors.Add(error);
        return ErrorResponse.Continue;
    }

    private ConsumeResult Record(string key, string value) => new()
    {
        Partition = new TopicPartition("in", 0),
        Offset = new Offset(_offset++),
        TimestampMs = 0,
        Key = Encoding.UTF8.GetBytes(key),
        Value = Encoding.UTF8.GetBytes(value),
        Headers = [],
    };

    private sealed class ByLength : IPartitioner<string, string>
    {
        public int? Choose(string topic, in Record<string, string> record, int partitionCount) =>
            record.Key.Length % partitionCount;
    }

    private sealed class Passing : Processor<string, string, string, string>
    {
        public override void Process(in Record<string, string> record) => Context.Forward(record);
    }

    private sealed class Remembering : Processor<string, long, string, long>
    {
        public override void Process(in Record<string, long> record) =>
            Context.GetStateStore<IKeyValueStore<string, long>>("seen").Put(record.Key, record.Value);
    }
}
