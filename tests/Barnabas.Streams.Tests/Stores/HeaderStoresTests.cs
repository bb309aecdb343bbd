using System.Buffers;
using System.Text;
using Barnabas.Client;

namespace Barnabas.Streams.Tests;

/// <summary>Stores that keep the headers of records.</summary>
public sealed class HeaderStoresTests
{
    private static readonly RecordHeader[] Headers = [new("é", new byte[] { 1, 2 }), new("none", null)];

    private static readonly byte[] Plain = Encoding.UTF8.GetBytes("value");

    [Fact]
    public void Rows_have_the_format_of_Java()
    {
        HeadersFormat<ValueAndTimestamp<string>> format = new(
            new TimestampedFormat<string>(new BytesOf<string>(Serdes.Utf8, "log")), static row => row.Headers);
        ValueAndTimestamp<string> row = new("value", 258);

        Assert.Equal("00000000000000010276616C7565", Convert.ToHexString(format.Write(row)));
        byte[] stored = format.Write(row with { Headers = Headers });
        Assert.Equal("1A0404C3A9040102086E6F6E6501000000000000010276616C7565", Convert.ToHexString(stored));
        ValueAndTimestamp<string> read = format.Read(stored);
        Assert.Equal(("value", 258, Text(Headers)), (read.Value, read.TimestampMs, Text(read.Headers)));
        Assert.Throws<FormatException>(() => format.Read(stored.AsSpan(0, 5)));
    }

    [Fact]
    public void Processors_find_the_headers_again_also_in_stores_that_were_restored()
    {
        Topology topology = new Topology()
            .AddSource<string, string>("source", "in")
            .AddProcessor("keeper", static () => new Keeper(), "source")
            .AddStateStore(Stores.TimestampedKeyValueWithHeaders<string, string>("rows"), "keeper")
            .AddStateStore(
                Stores.TimestampedWindowWithHeaders<string, string>(
                    "windows", TimeSpan.FromHours(1), TimeSpan.FromMinutes(1)),
                "keeper")
            .AddStateStore(Stores.SessionWithHeaders<string, string>("sessions", TimeSpan.FromHours(1)), "keeper");
        using TopologyTestDriver driver = new(topology);
        driver.CreateInputTopic<string, string>("in").Pipe("key", "value", 5, Headers);
        Check(driver);

        using TopologyTestDriver next = new(topology);
        foreach (StateStore store in next.Stores)
        {
            Assert.True(driver.TryRead(store.ChangelogTopic, out OutputRecord record));
            Assert.Equal((Text(Headers), 5), (Text(record.Headers), record.TimestampMs));
            Assert.Equal(Plain, record.Value?.ToArray());
            store.Restore(record.Key!.Value.ToArray(), Plain, record.TimestampMs, record.Headers);
        }

        Check(next);
    }

    [Fact]
    public void A_serde_finds_the_headers_with_which_Java_has_written_a_row()
    {
        StreamsBuilder builder = new();
        builder.Table("in", null, new Materialized<string, string> { StoreName = "rows", ValueSerde = new Tagged() });
        using TopologyTestDriver driver = new(
            builder.Build(), new TopologyTestOptions { DslStoreFormat = DslStoreFormat.Headers });

        driver.Stores.Single().Restore(Encoding.UTF8.GetBytes("key"), Plain, 5, [new RecordHeader("tag", Plain)]);

        Assert.True(driver.GetStateStore<IReadOnlyKeyValueStore<string, ValueAndTimestamp<string>>>("rows")
            .TryGet("key", out ValueAndTimestamp<string> row));
        Assert.Equal("value of tag", row.Value);
    }

    [Fact]
    public void Suppressions_log_the_headers_of_earlier_values()
    {
        StreamsBuilder builder = new();
        builder.Table<string, string>("in").Suppress(Suppressed.UntilTimeLimit(TimeSpan.FromMinutes(1)))
            .ToStream().To("out");
        Topology topology = builder.Build();
        TopologyTestOptions options = new() { DslStoreFormat = DslStoreFormat.Headers };
        using TopologyTestDriver driver = new(topology, options);
        TestInputTopic<string, string> input = driver.CreateInputTopic<string, string>("in");
        input.Pipe("key", "one", 258, Headers);
        input.Pipe("key", "value", 259);
        string log = driver.Stores.Single(static store => store.Name.Contains("SUPPRESS")).ChangelogTopic;
        Assert.True(driver.TryRead(log, out OutputRecord first));
        Assert.True(driver.TryRead(log, out OutputRecord second));

        Assert.Equal(["v"], first.Headers.Select(static header => header.Key));
        Assert.Equal(["v", "vh.old"], second.Headers.Select(static header => header.Key));
        Assert.Equal(
            "1A0404C3A9040102086E6F6E65010000000000000102", Convert.ToHexString(second.Headers[1].Value!.Value.Span));

        // Records of instances without this setting lack the headers.
        foreach (IReadOnlyList<RecordHeader> headers in new[] { second.Headers, first.Headers })
        {
            using TopologyTestDriver next = new(topology, options);
            next.Stores.Single(store => store.ChangelogTopic == log).Restore(
                second.Key!.Value.ToArray(), second.Value?.ToArray(), 0, headers);
            next.CreateInputTopic<string, string>("in").Pipe("other", "late", 100_000);
            Record<string, string> sent = next.CreateOutputTopic<string, string>("out").Read();
            Assert.Equal(("key", "value", 259), (sent.Key, sent.Value, sent.TimestampMs));
        }
    }

    [Fact]
    public void A_serde_finds_the_headers_also_for_keys()
    {
        StreamsBuilder builder = new();
        builder.Table("in", null, new Materialized<string, string> { StoreName = "rows", KeySerde = new Tagged() });
        using TopologyTestDriver driver = new(
            builder.Build(), new TopologyTestOptions { DslStoreFormat = DslStoreFormat.Headers });

        driver.Stores.Single().Restore(Encoding.UTF8.GetBytes("key"), Plain, 5, [new RecordHeader("tag", Plain)]);

        Assert.Equal("key of tag", Assert.Single(
            driver.GetStateStore<IReadOnlyKeyValueStore<string, ValueAndTimestamp<string>>>("rows").All()).Key);
    }

    [Theory]
    [InlineData(DslStoreFormat.Default)]
    [InlineData(DslStoreFormat.Headers)]
    public void A_serde_finds_the_headers_of_suppressed_records(DslStoreFormat format)
    {
        StreamsBuilder builder = new();
        builder.Table("in", null, new Materialized<string, string> { KeySerde = new Tagged() })
            .Suppress(Suppressed.UntilTimeLimit(TimeSpan.FromMinutes(1))).ToStream().To("out");
        using TopologyTestDriver driver = new(builder.Build(), new TopologyTestOptions { DslStoreFormat = format });
        TestInputTopic<string, string> input = driver.CreateInputTopic<string, string>("in");
        input.Pipe("key", "value", 5, [new RecordHeader("tag", Plain)]);
        input.Pipe("other", "late", 100_000, [new RecordHeader("tag", Plain)]);

        Assert.EndsWith("of tag", driver.CreateOutputTopic<string, string>("out").Read().Key);
    }

    [Fact]
    public void Rows_with_equal_headers_are_equal()
    {
        static RecordHeader[] New(byte last) => [new("é", new byte[] { 1, last }), new("none", null)];

        ValueAndTimestamp<string> row = new("value", 1) { Headers = New(2) };
        Assert.Equal(row, row with { Headers = New(2) });
        Assert.Equal(row.GetHashCode(), (row with { Headers = New(2) }).GetHashCode());
        Assert.NotEqual(row, row with { Headers = New(3) });
        Assert.NotEqual(row, row with { Headers = [] });
        ValueAndHeaders<string> session = new("value", New(2));
        Assert.Equal(session, session with { Headers = New(2) });
        Assert.NotEqual(session, session with { Headers = New(3) });
    }

    [Fact]
    public void Stores_on_disk_are_rewritten_in_parts_when_the_format_changes()
    {
        const int Rows = 40;
        CountedTables tables = new();
        using (TaskStorage storage = new(tables))
        {
            for (int i = 0; i < Rows; i++)
            {
                byte[] value = new byte[1 << 20];
                value[0] = (byte)i;
                storage.Open("store").Set([(byte)i], value);
            }

            storage.Commit([], 1);
        }

        // Each change is interrupted after a part. After the second one, the former format is wanted again.
        foreach ((bool first, bool then) in new[] { (true, true), (false, true), (false, false) })
        {
            Assert.False(new TaskStorage(tables).TryConvert("store", first));

            KeyValuePair<byte[], byte[]>[] rows = [.. new TaskStorage(tables).Open("store", then).Scan(null, null)];

            Assert.Equal(Rows, rows.Length);
            Assert.All(rows, row =>
            {
                byte[] expected = then ? [0, row.Key[0]] : [row.Key[0], 0];
                Assert.Equal(expected, row.Value[..2]);
            });
        }
    }

    private static void Check(TopologyTestDriver driver)
    {
        Assert.True(driver.GetStateStore<IReadOnlyKeyValueStore<string, ValueAndTimestamp<string>>>("rows")
            .TryGet("key", out ValueAndTimestamp<string> row));
        Assert.Equal(("value", 5, Text(Headers)), (row.Value, row.TimestampMs, Text(row.Headers)));
        ValueAndTimestamp<string> window = Assert.Single(
            driver.GetStateStore<IReadOnlyWindowStore<string, ValueAndTimestamp<string>>>("windows").All()).Value;
        Assert.Equal(("value", 5, Text(Headers)), (window.Value, window.TimestampMs, Text(window.Headers)));
        ValueAndHeaders<string> session = Assert.Single(
            driver.GetStateStore<IReadOnlySessionStore<string, ValueAndHeaders<string>>>("sessions")
                .Fetch("key")).Value;
        Assert.Equal(("value", Text(Headers)), (session.Value, Text(session.Headers)));
    }

    private static string Text(IReadOnlyList<RecordHeader> headers) => string.Join(
        ' ', headers.Select(static header => header.Key + (header.Value is { } value ? $"={value.Span[0]}" : "")));

    private sealed class Keeper : Processor<string, string, string, string>
    {
        public override void Process(in Record<string, string> record)
        {
            ValueAndTimestamp<string> row = new(record.Value, record.TimestampMs) { Headers = record.Headers };
            Context.GetStateStore<IKeyValueStore<string, ValueAndTimestamp<string>>>("rows").Put(record.Key, row);
            Context.GetStateStore<IWindowStore<string, ValueAndTimestamp<string>>>("windows").Put(record.Key, row, 0);
            Context.GetStateStore<ISessionStore<string, ValueAndHeaders<string>>>("sessions").Put(
                new Windowed<string>(record.Key, new Window(0, record.TimestampMs)),
                new ValueAndHeaders<string>(record.Value, record.Headers));
        }
    }

    /// <summary>Reads values that can only be read with their headers.</summary>
    private sealed class Tagged : ISerde<string>
    {
        public void Serialize(string value, IBufferWriter<byte> output, in SerializationContext context) =>
            Serdes.Utf8.Serialize(value, output, context);

        public string Deserialize(ReadOnlySpan<byte> data, in SerializationContext context) =>
            $"{Serdes.Utf8.Deserialize(data, context)} of {context.Headers[0].Key}";
    }
}
