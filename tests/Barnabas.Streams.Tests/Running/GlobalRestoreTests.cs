using System.Collections.Concurrent;
using System.Text;
using Barnabas.Client;
using Barnabas.Client.Testing;

namespace Barnabas.Streams.Tests;

public sealed class GlobalRestoreTests
{
    private const long Rows = 500;

    [Fact]
    public async Task Restoring_a_global_store_reports_its_progress()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        TestTopics topics = new(client);
        await topics.CreateAsync(1, "prices");
        await topics.WriteAsync("prices", Enumerable.Range(0, (int)Rows).Select(static row => ($"{row}", 1L, 1L)));
        StreamsBuilder builder = new();
        builder.GlobalTable<string, long>("prices", materialized: "store");
        KafkaStreams? streams = null;
        ConcurrentQueue<(StoreProgress Progress, long Left)> reports = new();
        TaskCompletionSource running = new(TaskCreationOptions.RunContinuationsAsynchronously);
        streams = new KafkaStreams(builder.Build(), new StreamsOptions("application", client)
        {
            RestoreProgress = progress => reports.Enqueue((progress, streams!.RecordsToRestore)),
            StateChanged = state => _ = state == StreamsState.Running && running.TrySetResult(),
        });
        using CancellationTokenSource stop = new();
        Task application = streams.RunAsync(stop.Token);
        await running.Task.WaitAsync(TimeSpan.FromSeconds(30));

        ((StoreProgress first, long left), (StoreProgress last, long none)) = (reports.First(), reports.Last());
        Assert.Equal(("store", TaskId.Global, 0L), (first.Store, first.Task, first.Offset));
        Assert.Equal((Rows, Rows), (first.EndOffset ?? 0, left));
        Assert.Equal((true, Rows, 0L), (last.IsComplete, last.Offset, none));
        await stop.CancelAsync();
        await application;
    }

    [Fact]
    public async Task Errors_keep_their_records()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        TestTopics topics = new(client);
        await topics.CreateAsync(1, "prices");
        StreamsBuilder builder = new();
        builder.GlobalTable<string, long>("prices", materialized: "store");
        ConcurrentQueue<ErrorContext> errors = new();
        await using StreamsApplication application = new(builder.Build(), new StreamsOptions("application", client)
        {
            ErrorHandler = error =>
            {
                errors.Enqueue(error);
                return ErrorResponse.Continue;
            },
        });
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        string[] keys = ["a", "b", "c"];
        foreach (string key in keys)
        {
            int before = errors.Count;
            await topics.WriteAsync("prices", [(key, "not eight bytes", 1L)]);
            while (errors.Count == before)
            {
                await Task.Delay(10, limit.Token);
            }
        }

        Assert.Equal(keys, errors.Select(static error => Encoding.UTF8.GetString(error.Source!.Value.Key!.Value.Span)));
    }
}
