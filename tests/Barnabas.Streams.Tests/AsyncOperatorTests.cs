using Barnabas.Client;

namespace Barnabas.Streams.Tests;

/// <summary>Asynchronous operations, and other conveniences of the DSL, in the test driver.</summary>
public sealed class AsyncOperatorTests
{
    private readonly StreamsBuilder _builder = new();

    [Fact]
    public void An_asynchronous_lambda_of_ForEach_or_Peek_is_awaited()
    {
        List<string> seen = [];
        KStream<string, string> input = _builder.Stream<string, string>("in");
        input.Peek((_, value) => AddAsync($"peek {value}")).ForEach(async (_, value) => await AddAsync(value));
        using TopologyTestDriver driver = new(_builder.Build());
        driver.CreateInputTopic<string, string>("in").Pipe("k", "tea");
        Assert.Equal(["peek tea", "tea"], seen);

        async ValueTask AddAsync(string text)
        {
            await Task.Delay(20);
            seen.Add(text);
        }
    }

    [Fact]
    public void Calls_are_bounded_and_results_keep_their_order()
    {
        const int Concurrency = 4;
        TaskCompletionSource[] ended = [.. Enumerable.Range(0, 12).Select(static _ => new TaskCompletionSource())];
        int started = 0;
        _builder.Stream<string, int>("in")
            .FlatMap(static (_, count) => Enumerable.Range(0, count).Select(static number => ($"{number}", number)))
            .MapValuesAsync(
                async (_, number, token) =>
                {
                    Interlocked.Increment(ref started);

                    // Of four calls the last ends first, so they can only end if they run at once.
                    if (number % Concurrency < Concurrency - 1)
                    {
                        await ended[number + 1].Task.WaitAsync(TimeSpan.FromSeconds(60), token);
                    }

                    Assert.True(Volatile.Read(ref started) <= ((number / Concurrency) + 1) * Concurrency);
                    ended[number].SetResult();
                    return number * 10;
                },
                Concurrency)
            .FilterAsync(static (_, value, _) => new(value != 10))
            .FlatMapValuesAsync(static (_, value, _) => new ValueTask<IEnumerable<int>>([value]))
            .MapAsync(static (key, value, _) => new ValueTask<(string, int)>((key + "!", value)))
            .To("out");
        using TopologyTestDriver driver = new(_builder.Build());
        driver.CreateInputTopic<string, int>("in").Pipe("k", 12);
        Assert.Equal(
            Enumerable.Range(0, 12).Where(static number => number != 1)
                .Select(static number => ($"{number}!", number * 10)),
            driver.CreateOutputTopic<string, int>("out").ReadAll().Select(static record => (record.Key, record.Value)));
    }

    [Fact]
    public void Calls_for_equal_keys_run_one_after_the_other()
    {
        List<int> seen = [];
        _builder.Stream<string, int>("in").FlatMapValues(static count => Enumerable.Range(0, count)).ForEachAsync(
            async (_, number, token) =>
            {
                await Task.Delay(50 - (10 * number), token);
                seen.Add(number);
            },
            concurrency: 5);
        using TopologyTestDriver driver = new(_builder.Build());
        driver.CreateInputTopic<string, int>("in").Pipe("k", 5);
        Assert.Equal([0, 1, 2, 3, 4], seen);
    }

    [Fact]
    public void An_error_of_a_call_reaches_the_error_handler_with_its_record()
    {
        List<ErrorContext> errors = [];
        _builder.Stream<string, int>("in").MapValuesAsync(
            static async (_, value, token) =>
            {
                await Task.Delay(1, token);
                return 12 / value;
            },
            name: "divide").To("out");
        using TopologyTestDriver driver = new(_builder.Build(), new TopologyTestOptions
        {
            ErrorHandler = error =>
            {
                errors.Add(error);
                return ErrorResponse.Continue;
            },
        });
        TestInputTopic<string, int> input = driver.CreateInputTopic<string, int>("in");
        Array.ForEach([1, 0, 3], value => input.Pipe("k", value));
        ErrorContext error = Assert.Single(errors);
        Assert.IsType<DivideByZeroException>(error.Exception);
        Assert.Equal(("divide", 1), (error.NodeName, error.Source!.Value.Offset.Value));
        Assert.Equal(
            [12, 4], driver.CreateOutputTopic<string, int>("out").ReadAll().Select(static record => record.Value));
    }

    [Fact]
    public void Types_without_a_serde_are_written_as_json_if_asked()
    {
        _builder.UseJsonSerdes().Stream<string, Cup>("in").GroupByKey()
            .Reduce(static (sum, next) => new Cup(sum.Millilitres + next.Millilitres)).ToStream().To("out");
        using TopologyTestDriver driver = new(_builder.Build());
        TestInputTopic<string, Cup> input = driver.CreateInputTopic<string, Cup>("in");
        input.Pipe("k", new Cup(100));
        input.Pipe("k", new Cup(50));
        Record<string, string> last = driver.CreateOutputTopic("out", Serdes.Utf8, Serdes.Utf8).ReadAll()[^1];
        Assert.Equal(("k", """{"Millilitres":150}"""), (last.Key, last.Value));
    }

    [Fact]
    public void Nested_sections_of_a_configuration_are_read_or_reported()
    {
        var options = StreamsOptions.From(new Dictionary<string, string>
        {
            ["application:id"] = "a",
            ["bootstrap.servers"] = "a:1",
            ["consumer:max.poll.records"] = "7",
            ["topic:name"] = "orders",
        });
        Assert.Equal(("a", 7), (options.ApplicationId, options.ConsumerOptions(1).PollRecordsMax));
        Assert.Equal(["topic:name"], options.IgnoredProperties);
    }

    private sealed record Cup(int Millilitres);
}
