using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Streams.Tests;

/// <summary>
/// Processors can have Kafka clients of their own. Errors of these are errors of the processor, even if the worker
/// could continue after the same error of its own clients.
/// </summary>
public sealed class OwnClientTests
{
    private const string Reason = "the other cluster is away";

    [Theory]
    [InlineData("Create", "Task 0_0 could not be created")]
    [InlineData("Initialize", "Task 0_0 failed")]
    [InlineData("Process", "Task 0_0 failed in processor at offset 1 of in-0")]
    [InlineData("Process", "Task 0_0 failed in processor at offset 1 of in-0", true)]
    [InlineData("Punctuate", "Task 0_0 failed in processor")]
    public async Task Their_errors_end_the_worker(string stage, string message, bool isCancellation = false)
    {
        // The timeouts of HttpClient are cancellations.
        Exception cause = isCancellation ? new TaskCanceledException(Reason) : Away();
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        TestTopics topics = new(client);
        await topics.CreateAsync(1, "in");
        await topics.WriteAsync("in", [("good", "x", 1L), ("bad", "x", 1L)]);
        List<Exception> failures = [];
        Topology topology = new Topology()
            .AddSource<string, string>("source", "in")
            .AddProcessor("processor", () => new Remote(stage, cause), "source");
        await using StreamsApplication application = new(topology, new StreamsOptions("application", client)
        {
            FailureHandler = failure =>
            {
                failures.Add(failure);
                return FailureResponse.StopInstance;
            },
        });

        StreamsException error = await Assert.ThrowsAsync<StreamsException>(
            () => application.Ended.WaitAsync(TimeSpan.FromSeconds(30)));
        Assert.Equal($"{message}: {Reason}", error.Message);
        Assert.Same(cause, error.InnerException);
        Assert.Equal([error], failures);
    }

    [Fact]
    public async Task So_do_those_when_a_processor_is_closed()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        await new TestTopics(client).CreateAsync(1, "in");
        Topology topology = new Topology()
            .AddSource<string, string>("source", "in")
            .AddProcessor("processor", static () => new Remote("Close", Away()), "source");
        await using StreamsApplication application = new(topology, new StreamsOptions("application", client));
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        while (application.Streams.State != StreamsState.Running)
        {
            await Task.Delay(20, limit.Token);
        }

        await application.DisposeAsync();
        StreamsException error = await Assert.ThrowsAsync<StreamsException>(() => application.Ended);
        Assert.Equal($"Task 0_0 failed: {Reason}", error.Message);
    }

    private static KafkaException Away() => new(ErrorCode.NetworkException, Reason);

    private sealed class Remote : Processor<string, string, string, string>
    {
        private readonly string _stage;
        private readonly Exception _error;

        public Remote(string stage, Exception error)
        {
            _stage = stage;
            _error = error;
            FailIf("Create");
        }

        public override void Initialize(IProcessorContext<string, string> context)
        {
            base.Initialize(context);
            FailIf("Initialize");
            context.Schedule(
                TimeSpan.FromMilliseconds(1), PunctuationType.WallClockTime, _ => FailIf("Punctuate"));
        }

        public override void Process(in Record<string, string> record)
        {
            if (record.Key == "bad")
            {
                FailIf("Process");
            }
        }

        public override void Close() => FailIf("Close");

        private void FailIf(string stage)
        {
            if (stage == _stage)
            {
                throw _error;
            }
        }
    }
}
