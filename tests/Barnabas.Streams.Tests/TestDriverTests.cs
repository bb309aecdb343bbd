using System.Buffers;
using System.Text;
using Barnabas.Client;

namespace Barnabas.Streams.Tests;

public sealed class TestDriverTests
{
    [Fact]
    public void Serdes_of_its_topics_get_the_headers_of_each_record()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").To("out");
        using TopologyTestDriver driver = new(builder.Build());
        HeaderSerde serde = new();

        driver.CreateInputTopic("in", serde, serde).Pipe("key", "value", 1, [new RecordHeader("tag", null)]);

        Record<string, string> read = driver.CreateOutputTopic("out", serde, serde).Read();
        Assert.Equal(("key tag tag", "value tag tag"), (read.Key, read.Value));
    }

    [Fact]
    public void A_record_that_cannot_be_read_does_not_hold_up_the_next_one()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, int>("in").To("out");
        using TopologyTestDriver driver = new(builder.Build());
        TestInputTopic<string, string> input = driver.CreateInputTopic<string, string>("in");
        Assert.ThrowsAny<Exception>(() => input.Pipe("key", "not four bytes"));

        driver.CreateInputTopic<string, int>("in").Pipe("key", 4);

        Assert.Equal(4, driver.CreateOutputTopic<string, int>("out").Read().Value);
    }

    [Fact]
    public void Errors_keep_their_records()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, int>("in").To("out");
        List<ErrorContext> errors = [];
        using TopologyTestDriver driver = new(builder.Build(), new TopologyTestOptions
        {
            ErrorHandler = error =>
            {
                errors.Add(error);
                return ErrorResponse.Continue;
            },
        });
        TestInputTopic<string, string> input = driver.CreateInputTopic<string, string>("in");

        input.Pipe("a", "not four bytes");
        input.Pipe("b", "not four bytes");

        Assert.Equal(
            ["a", "b"], errors.Select(static error => Encoding.UTF8.GetString(error.Source!.Value.Key!.Value.Span)));
    }

    /// <summary>Adds the header to the text each time.</summary>
    private sealed class HeaderSerde : ISerde<string>
    {
        public void Serialize(string value, IBufferWriter<byte> destination, in SerializationContext context) =>
            Serdes.Utf8.Serialize($"{value} {context.Headers[0].Key}", destination, context);

        public string Deserialize(ReadOnlySpan<byte> data, in SerializationContext context) =>
            $"{Serdes.Utf8.Deserialize(data, context)} {context.Headers[0].Key}";
    }
}
