using Barnabas.Client;

namespace Barnabas.Streams.Tests;

/// <summary>Processors and transformers of applications, and the stores that come with them.</summary>
public sealed class ProcessorTests
{
    [Fact]
    public void A_transformer_sees_deletions_and_can_be_looked_up_by_joins()
    {
        StreamsBuilder builder = new();
        StoreBuilder names = Stores.KeyValue<string, string>("names");
        KTable<string, string> table = builder.Table<string, string>("rows")
            .TransformValues(static () => new Renaming(), null, null, names);
        builder.Stream<string, string>("in").Join(table, static (value, name) => value + name).To("joined");
        table.ToStream().To("out");
        using TopologyTestDriver driver = new(builder.Build(), new TopologyTestOptions { CacheBytesMax = 0 });
        TestInputTopic<string, string> rows = driver.CreateInputTopic<string, string>("rows");

        rows.Pipe("key", "a");
        rows.Pipe("key", "b");
        driver.CreateInputTopic<string, string>("in").Pipe("key", "value ");
        rows.PipeDelete("key");

        Assert.Equal(
            ["a after nothing", "b after a", null],
            driver.CreateOutputTopic<string, string?>("out", null, Serdes.Utf8!).ReadAll()
                .Select(static record => record.Value));
        Assert.Equal("value b after b", driver.CreateOutputTopic<string, string>("joined").Read().Value);
        Assert.Equal(0, driver.GetStateStore<IKeyValueStore<string, string>>("names").ApproximateCount);
    }

    [Fact]
    public void A_processor_that_cannot_change_keys_needs_no_repartitioning()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in")
            .ProcessValues(static () => new Lengths(), null, Stores.KeyValue<string, int>("lengths"))
            .GroupByKey().Reduce(static (_, length) => length, "latest");
        Topology topology = builder.Build();
        Assert.Empty(topology.InternalTopics);
        using TopologyTestDriver driver = new(topology);

        driver.CreateInputTopic<string, string>("in").Pipe("key", "ab");
        driver.CreateInputTopic<string, string>("in").Pipe("key", "cde");

        Assert.True(driver.GetStateStore<IReadOnlyKeyValueStore<string, ValueAndTimestamp<int>>>("latest")
            .TryGet("key", out ValueAndTimestamp<int> latest));
        Assert.Equal(5, latest.Value);
    }

    [Fact]
    public void A_store_can_be_filled_from_a_topic_and_read_by_other_processors()
    {
        StoreBuilder store = Stores.KeyValue<string, string>("rows");
        Topology topology = new Topology()
            .AddReadOnlyStateStore<string, string, string, string>(
                store, "row-source", "rows", null, "filler", static () => new Filler())
            .AddSource<string, string>("source", "in")
            .AddProcessor("lookup", static () => new Lookup(), "source")
            .AddSink<string, string>("sink", "out", null, "lookup")
            .ConnectProcessorAndStateStores("lookup", "rows");
        Assert.Single(topology.Subtopologies());
        using TopologyTestDriver driver = new(topology);

        driver.CreateInputTopic<string, string>("rows").Pipe("key", "row");
        driver.CreateInputTopic<string, string>("in").Pipe("key", "value");

        Assert.Equal("row", driver.CreateOutputTopic<string, string>("out").Read().Value);
        Assert.Equal(["out"], driver.ProducedTopics);
    }

    [Theory]
    [InlineData(0, 25)]
    [InlineData(0, -1005)]
    [InlineData(20, 5)]
    public void Punctuations_can_be_anchored_to_a_time(int nowMs, int startMs)
    {
        List<long> times = [];
        Topology topology = new Topology()
            .AddSource<string, string>("source", "in")
            .AddProcessor("clock", () => new Clock(DateTimeOffset.FromUnixTimeMilliseconds(startMs), times), "source");
        using TopologyTestDriver driver = new(
            topology, new TopologyTestOptions { StartTime = DateTimeOffset.FromUnixTimeMilliseconds(nowMs) });
        while (driver.NowMs < 50)
        {
            driver.AdvanceWallClockTime(TimeSpan.FromMilliseconds(1));
        }

        Assert.Equal([25, 35, 45], times.Where(static time => time >= 25));
        Assert.All(times, static time => Assert.Equal(5, time % 10));
    }

    /// <summary>Tells which value a row had before.</summary>
    private sealed class Renaming : ValueTransformer<string, string, string>
    {
        public override string Transform(string key, string value)
        {
            IKeyValueStore<string, string> names = Context.GetStateStore<IKeyValueStore<string, string>>("names");
            if (value is null)
            {
                names.Delete(key);
                return null!;
            }

            string before = names.TryGet(key, out string? name) ? name : "nothing";
            names.Put(key, value);
            return $"{value} after {before}";
        }
    }

    /// <summary>Forwards the sum of the lengths of all values of a key.</summary>
    private sealed class Lengths : FixedKeyProcessor<string, string, int>
    {
        public override void Process(in FixedKeyRecord<string, string> record)
        {
            IKeyValueStore<string, int> lengths = Context.GetStateStore<IKeyValueStore<string, int>>("lengths");
            lengths.TryGet(record.Key, out int length);
            lengths.Put(record.Key, length + record.Value.Length);
            Context.Forward(record.WithValue(length + record.Value.Length));
        }
    }

    private sealed class Clock(DateTimeOffset start, List<long> times) : Processor<string, string, string, string>
    {
        public override void Initialize(IProcessorContext<string, string> context) =>
            context.Schedule(start, TimeSpan.FromMilliseconds(10), PunctuationType.WallClockTime, times.Add);

        public override void Process(in Record<string, string> record)
        {
        }
    }

    private sealed class Filler : Processor<string, string, string, string>
    {
        public override void Process(in Record<string, string> record) =>
            Context.GetStateStore<IKeyValueStore<string, string>>("rows").Put(record.Key, record.Value);
    }

    private sealed class Lookup : Processor<string, string, string, string>
    {
        public override void Process(in Record<string, string> record)
        {
            Context.GetStateStore<IKeyValueStore<string, string>>("rows").TryGet(record.Key, out string? row);
            Context.Forward(record.WithValue(row!));
        }
    }
}
