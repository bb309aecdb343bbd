using System.Buffers;
using System.Xml.Linq;
using Barnabas.Client;

namespace Barnabas.Streams.Tests;

/// <summary>What an application sees of the DSL, where it goes beyond what is compared with Java.</summary>
public sealed class TopologyTests
{
    [Fact]
    public void Words_are_counted()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("lines")
            .FlatMapValues(static line => line.Split(' '))
            .GroupBy(static (_, word) => word)
            .Count("counts")
            .ToStream()
            .To("counts-by-word");
        using TopologyTestDriver driver = new(builder.Build());

        TestInputTopic<string, string> lines = driver.CreateInputTopic<string, string>("lines");
        lines.Pipe("a", "to be or not to be");

        Assert.Equal(
            [("to", 1L), ("be", 1L), ("or", 1L), ("not", 1L), ("to", 2L), ("be", 2L)],
            driver.CreateOutputTopic<string, long>("counts-by-word").ReadAll()
                .Select(static record => (record.Key, record.Value)));
        IReadOnlyKeyValueStore<string, ValueAndTimestamp<long>> counts =
            driver.GetStateStore<IReadOnlyKeyValueStore<string, ValueAndTimestamp<long>>>("counts");
        Assert.True(counts.TryGet("to", out ValueAndTimestamp<long> count));
        Assert.Equal(2, count.Value);
    }

    [Fact]
    public void A_deleted_count_is_not_zero()
    {
        StreamsBuilder builder = new();
        List<long> seen = [];
        KTable<string, long> counts = builder.Stream<string, string>("in").GroupByKey().Count()
            .Filter(static (_, count) => count < 2);
        counts.ToStream().Peek((_, count) => seen.Add(count)).MapValues(static count => count * 10).To("out");
        using TopologyTestDriver driver = new(builder.Build());
        TestInputTopic<string, string> input = driver.CreateInputTopic<string, string>("in");

        input.Pipe("a", "x");
        input.Pipe("a", "y");

        IReadOnlyList<Record<string, long>> output = driver.CreateOutputTopic<string, long>("out").ReadAll();
        Assert.Equal([1], seen);
        Assert.Equal([true, false], output.Select(static record => record.HasValue));
        Assert.Equal(10, output[0].Value);
    }

    [Fact]
    public void A_missing_partner_of_a_value_type_is_null()
    {
        StreamsBuilder builder = new();
        KTable<string, long> prices = builder.Table<string, long>("prices");
        builder.Stream<string, string>("orders")
            .LeftJoin(prices, static (order, price) => $"{order} at {price?.ToString() ?? "no price"}")
            .To("out");
        using TopologyTestDriver driver = new(builder.Build());

        driver.CreateInputTopic<string, string>("orders").Pipe("tea", "one");
        driver.CreateInputTopic<string, long>("prices").Pipe("tea", 3);
        driver.CreateInputTopic<string, string>("orders").Pipe("tea", "two");

        Assert.Equal(
            ["one at no price", "two at 3"],
            driver.CreateOutputTopic<string, string>("out").ReadAll().Select(static record => record.Value));
    }

    [Fact]
    public void A_record_without_a_key_does_not_join_row_zero()
    {
        StreamsBuilder builder = new();
        KTable<int, string> towns = builder.Table<int, string>("towns");
        KStream<int, string> visits = builder.Stream<int, string>("visits");
        visits.Join(towns, static (visit, town) => visit + town).To("joined");
        visits.LeftJoin(towns, static (visit, town) => visit + (town ?? " nowhere")).To("left-joined");
        using TopologyTestDriver driver = new(builder.Build());

        driver.CreateInputTopic<int, string>("towns").Pipe(0, " Rome");
        driver.CreateInputTopic<int?, string>("visits").Pipe(null, "a visit");

        Assert.Equal(0, driver.CreateOutputTopic<int, string>("joined").Count);
        Assert.Equal("a visit nowhere", driver.CreateOutputTopic<int, string>("left-joined").Read().Value);
    }

    [Fact]
    public void A_missing_key_is_not_passed_as_zero_to_lambdas_that_determine_a_key()
    {
        StreamsBuilder builder = new();
        GlobalKTable<int, string> towns = builder.GlobalTable<int, string>("towns");
        KStream<int, string> visits = builder.Stream<int, string>("visits");
        visits.SelectKey(static (key, _) => key, "select").To("out1");
        visits.Map(static (key, value) => (key, value), "map").To("out2");
        visits.FlatMap<int, string>(static (key, value) => [(key, value)], "flat-map").To("out3");
        visits.GroupBy(static (key, _) => key, new Grouped<int, string> { Name = "group" }).Count("counts");
        visits.Join(towns, static (key, _) => key, static (visit, town) => visit + town, "join").To("out4");
        List<ErrorContext> errors = [];
        using TopologyTestDriver driver = new(builder.Build(), new TopologyTestOptions
        {
            ErrorHandler = error =>
            {
                errors.Add(error);
                return ErrorResponse.Continue;
            },
        });

        driver.CreateInputTopic<int, string>("towns").Pipe(0, "Rome");
        driver.CreateInputTopic<int?, string>("visits").Pipe(null, "a visit");

        Assert.Equal(
            ["flat-map", "group", "join", "map", "select"], errors.Select(static error => error.NodeName).Order());
        Assert.All(errors, static error => Assert.Contains("Int32?", error.Exception.Message));
        Assert.Empty(driver.ProducedTopics);
    }

    [Fact]
    public void A_key_can_be_computed_from_the_value_of_a_record_without_one()
    {
        StreamsBuilder builder = new();
        KStream<int, string> visits = builder.Stream<int, string>("visits");
        visits.SelectKey(static town => town.Length).To("lengths");
        visits.GroupBy(static town => town).Count("counts").ToStream().To("counts");
        using TopologyTestDriver driver = new(builder.Build());

        driver.CreateInputTopic<int?, string>("visits").Pipe(null, "Rome");

        Assert.Equal(4, driver.CreateOutputTopic<int, string>("lengths").Read().Key);
        Assert.Equal("Rome", driver.CreateOutputTopic<string, long>("counts").Read().Key);
    }

    [Fact]
    public void An_error_of_a_record_that_waited_for_a_join_is_not_that_of_the_next_one()
    {
        StreamsBuilder builder = new();
        KTable<string, string> towns = builder.Table("towns", null, new Materialized<string, string>
        {
            StoreName = "towns",
            History = TimeSpan.FromMinutes(1),
        });
        builder.Stream<string, string>("visits").Join(
            towns,
            static (visit, town) => visit == "bad" ? throw new InvalidOperationException("broken") : visit + town,
            new Joined<string, string, string> { GracePeriod = TimeSpan.FromMilliseconds(5) }).To("out");
        List<ErrorContext> errors = [];
        using TopologyTestDriver driver = new(builder.Build(), new TopologyTestOptions
        {
            DeadLetterTopic = "dead",
            ErrorHandler = error =>
            {
                errors.Add(error);
                return ErrorResponse.Continue;
            },
        });

        driver.CreateInputTopic<string, string>("towns").Pipe("a", "Rome", 1);
        TestInputTopic<string, string> visits = driver.CreateInputTopic<string, string>("visits");
        visits.Pipe("a", "bad", 2);
        visits.Pipe("a", "good", 20);

        Assert.Null(Assert.Single(errors).Source);
        Assert.Equal(0, driver.CreateOutputTopic<string, string>("dead").Count);
    }

    [Fact]
    public void A_processor_keeps_state_and_is_called_by_both_clocks()
    {
        Topology topology = new();
        topology.AddSource<string, string>("source", "in")
            .AddProcessor("sums", static () => new Sums(), "source")
            .AddStateStore(Stores.KeyValue<string, int>("lengths"), "sums")
            .AddSink<string, int>("sink", "out", null, "sums");
        using TopologyTestDriver driver = new(topology);
        TestInputTopic<string, string> input = driver.CreateInputTopic<string, string>("in");
        TestOutputTopic<string, int> output = driver.CreateOutputTopic<string, int>("out");

        input.Pipe("a", "xxx", 1);
        input.Pipe("a", "xx", 2);
        Assert.Equal(0, output.Count);
        driver.AdvanceWallClockTime(TimeSpan.FromSeconds(1));
        Assert.Equal(5, output.Read().Value);
        input.Pipe("b", "x", 10_000);

        Record<string, int> cleared = output.Read();
        Assert.Equal(("cleared", 10_000), (cleared.Key, cleared.TimestampMs));
        Assert.Equal(0, driver.GetStateStore<IKeyValueStore<string, int>>("lengths").ApproximateCount);
    }

    [Fact]
    public void A_record_that_cannot_be_processed_goes_to_the_dead_letter_topic()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").MapValues(int.Parse).To("out");
        List<ErrorContext> errors = [];
        using TopologyTestDriver driver = new(builder.Build(), new TopologyTestOptions
        {
            DeadLetterTopic = "dead",
            ErrorHandler = error =>
            {
                errors.Add(error);
                return ErrorResponse.Continue;
            },
        });
        TestInputTopic<string, string> input = driver.CreateInputTopic<string, string>("in");

        input.Pipe("a", "1");
        input.Pipe("b", "one");
        input.Pipe("c", "2");

        Assert.Equal([1, 2], driver.CreateOutputTopic<string, int>("out").ReadAll().Select(static r => r.Value));
        Record<string, string> dead = driver.CreateOutputTopic<string, string>("dead").Read();
        Assert.Equal(("b", "one"), (dead.Key, dead.Value));
        Assert.Contains(dead.Headers, static header => header.Key == "__streams.errors.exception");
        Assert.Equal(("KSTREAM-MAPVALUES-0000000001", ErrorStage.Processing), (errors[0].NodeName, errors[0].Stage));
        Assert.Single(errors);
    }

    [Fact]
    public void The_error_of_a_punctuation_is_handled_and_the_next_one_runs()
    {
        StreamsBuilder builder = new();
        int calls = 0;
        builder.Stream<string, string>("in").ProcessValues(() => new Ticking(_ =>
            calls++ == 0 ? throw new InvalidOperationException("first") : "second")).To("out");
        List<ErrorContext> errors = [];
        using TopologyTestDriver driver = new(builder.Build(), new TopologyTestOptions
        {
            ErrorHandler = error =>
            {
                errors.Add(error);
                return ErrorResponse.Continue;
            },
        });

        driver.AdvanceWallClockTime(TimeSpan.FromSeconds(1));
        driver.AdvanceWallClockTime(TimeSpan.FromSeconds(1));

        Assert.Equal("first", Assert.Single(errors).Exception.Message);
        Assert.Equal("second", driver.CreateOutputTopic<string, string>("out").Read().Value);
    }

    [Fact]
    public void A_row_from_a_punctuation_gets_the_response_of_a_foreign_key_join()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").ProcessValues(static () => new Ticking(static _ => "milk")).ToTable()
            .Join(builder.Table<string, string>("prices"), static (_, value) => value, static (_, price) => price);
        using TopologyTestDriver driver = new(builder.Build());

        driver.AdvanceWallClockTime(TimeSpan.FromSeconds(1));

        // The response goes to the partition at the end of the subscription.
        string topic = Assert.Single(driver.ProducedTopics, static name => name.Contains("SUBSCRIPTION-REGISTRATION"));
        Assert.Equal([0, 0, 0, 0], driver.CreateOutputTopic<string, byte[]>(topic).Read().Value[^4..]);
    }

    [Fact]
    public void A_failed_serialization_leaves_nothing_in_the_next_value()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").To("out", new Produced<string, string> { ValueSerde = new HalfSerde() });
        using TopologyTestDriver driver = new(
            builder.Build(), new TopologyTestOptions { ErrorHandler = static _ => ErrorResponse.Continue });
        TestInputTopic<string, string> input = driver.CreateInputTopic<string, string>("in");

        input.Pipe("a", "bad");
        input.Pipe("a", "good");

        Assert.Equal("good", driver.CreateOutputTopic<string, string>("out").Read().Value);
    }

    [Fact]
    public void A_topology_is_rendered_as_an_SVG_image()
    {
        StreamsBuilder builder = new();
        KTable<string, long> counts = builder.Stream<string, string>("lines").GroupBy(static (_, word) => word)
            .Count("counts");
        counts.ToStream().To("<results>");

        XElement picture = XElement.Parse(builder.Build().Describe().ToSvg());

        string[] texts = [.. picture.Descendants().Where(static descendant => descendant.Name.LocalName == "text")
            .Select(static descendant => descendant.Value)];
        Assert.Contains("lines", texts);
        Assert.Contains("counts", texts);
        Assert.Contains("<results>", texts);
        Assert.Contains("Subtopology 0", texts);
        Assert.Contains("Subtopology 1", texts);
    }

    [Fact]
    public void Without_a_handler_an_error_reaches_the_caller()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").MapValues(int.Parse).To("out");
        using TopologyTestDriver driver = new(builder.Build());

        Assert.Throws<FormatException>(() => driver.CreateInputTopic<string, string>("in").Pipe("b", "one"));
    }

    [Fact]
    public void Invalid_topologies_are_rejected_with_a_clear_message()
    {
        Topology topology = new();
        topology.AddSource<string, string>("source", "in");

        Assert.Contains("in", Assert.Throws<TopologyException>(
            () => topology.AddSource<string, string>("other", "in")).Message);
        Assert.Contains("nobody", Assert.Throws<TopologyException>(
            () => topology.AddSink<string, string>("sink", "out", null, "nobody")).Message);
        Assert.Contains("DateTime", Assert.Throws<TopologyException>(
            () => topology.AddSource<string, DateTime>("dates", "dates")).Message);
        topology.AddProcessor("map", static () => new Sums(), "source")
            .AddSink<string, string>("sink", "out", null, "map");
        Assert.Contains("Int32", Assert.Throws<TopologyException>(() => new TopologyTestDriver(topology)).Message);
    }

    [Fact]
    public void Processors_cannot_write_to_global_stores()
    {
        StreamsBuilder builder = new();
        builder.GlobalTable<string, string>("rows", null, "global");
        builder.Stream<string, string>("in").Process(static () => new Intruder());
        using TopologyTestDriver driver = new(builder.Build());
        driver.CreateInputTopic<string, string>("rows").Pipe("key", "row");

        Assert.Throws<NotSupportedException>(() =>
            driver.CreateInputTopic<string, string>("in").Pipe("key", "value"));

        Assert.True(driver.GetStateStore<IReadOnlyKeyValueStore<string, ValueAndTimestamp<string>>>("global")
            .TryGet("key", out ValueAndTimestamp<string> row));
        Assert.Equal("row", row.Value);
    }

    [Fact]
    public void The_name_of_a_global_store_is_that_of_its_processor()
    {
        StreamsBuilder builder = new();
        builder.AddGlobalStore(
            Stores.KeyValue<string, string>("store"), "rows", static () => new Ticking(static _ => ""),
            new Consumed<string, string> { Name = "n" });

        Assert.Equal(
            ["n-source", "n"],
            Assert.Single(builder.Build().Describe().Subtopologies).Nodes.Select(static node => node.Name));
    }

    [Fact]
    public void A_topology_is_rendered_as_a_Mermaid_flowchart()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").GroupByKey().Count("counts").ToStream().To("out");

        string chart = builder.Build().Describe().ToMermaid();

        Assert.StartsWith("flowchart TD\n", chart);
        Assert.Contains("[(\"counts\")]", chart);
        Assert.Contains(">\"in\"]", chart);
    }

    /// <summary>The sum of the lengths per key: sent each second, forgotten every ten seconds of record time.</summary>
    private sealed class Sums : Processor<string, string, string, int>
    {
        private IKeyValueStore<string, int>? _lengths;

        public override void Initialize(IProcessorContext<string, int> context)
        {
            base.Initialize(context);
            _lengths = context.GetStateStore<IKeyValueStore<string, int>>("lengths");
            context.Schedule(TimeSpan.FromSeconds(1), PunctuationType.WallClockTime, Send);
            context.Schedule(TimeSpan.FromSeconds(10), PunctuationType.StreamTime, Clear);
        }

        public override void Process(in Record<string, string> record)
        {
            _lengths!.TryGet(record.Key, out int length);
            _lengths.Put(record.Key, length + record.Value.Length);
        }

        private void Send(long nowMs)
        {
            foreach ((string key, int length) in _lengths!.All())
            {
                Context.Forward(new Record<string, int>(key, length, nowMs));
            }
        }

        private void Clear(long nowMs)
        {
            if (nowMs < 10_000)
            {
                return;
            }

            foreach ((string key, _) in _lengths!.All())
            {
                _lengths.Delete(key);
            }

            Context.Forward(new Record<string, int>("cleared", 0, nowMs));
        }
    }

    private sealed class Intruder : Processor<string, string, string, string>
    {
        public override void Process(in Record<string, string> record)
        {
            IKeyValueStore<string, ValueAndTimestamp<string>> store =
                Context.GetStateStore<IKeyValueStore<string, ValueAndTimestamp<string>>>("global");
            Assert.True(store.TryGet(record.Key, out ValueAndTimestamp<string> row));
            store.Put(record.Key, row with { Value = record.Value });
        }
    }

    /// <summary>Forwards a value each second.</summary>
    private sealed class Ticking(Func<long, string> next) : Processor<string, string, string, string>
    {
        public override void Initialize(IProcessorContext<string, string> context)
        {
            base.Initialize(context);
            context.Schedule(TimeSpan.FromSeconds(1), PunctuationType.WallClockTime, nowMs =>
                context.Forward(new Record<string, string>("key", next(nowMs), nowMs)));
        }

        public override void Process(in Record<string, string> record)
        {
        }
    }

    /// <summary>Writes some bytes before it finds out that it cannot.</summary>
    private sealed class HalfSerde : ISerde<string>
    {
        public void Serialize(string value, IBufferWriter<byte> destination, in SerializationContext context)
        {
            Serdes.Utf8.Serialize(value, destination, context);
            if (value == "bad")
            {
                throw new FormatException("bad");
            }
        }

        public string Deserialize(ReadOnlySpan<byte> data, in SerializationContext context) =>
            Serdes.Utf8.Deserialize(data, context);
    }
}
