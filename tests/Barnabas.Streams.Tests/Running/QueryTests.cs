using Barnabas.Client;
using Barnabas.Client.Testing;

namespace Barnabas.Streams.Tests;

/// <summary>Queries do not wait for what else a worker does.</summary>
public sealed class QueryTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task They_are_answered_between_two_records()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        TestTopics topics = new(client);
        await topics.CreateAsync(1, "in");
        await topics.WriteAsync("in", Enumerable.Range(0, 1000).Select(static key => ($"{key}", "x", 1L)));
        TaskCompletionSource began = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using SemaphoreSlim allowed = new(0);
        int processed = 0;
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").Peek((_, _) =>
        {
            began.TrySetResult();
            allowed.Wait(Patience);
            Interlocked.Increment(ref processed);
        }).GroupByKey().Count("counts");
        await using StreamsApplication application = new(builder.Build(), new StreamsOptions("application", client));
        await began.Task.WaitAsync(Patience);

        // The first record waits. The query is answered behind it or one of the next, while all others are held.
        Task<IReadOnlyDictionary<int, string>> query =
            application.Streams.QueryAsync<IStateStore, string>("counts", static store => store.Name);
        allowed.Release(10);
        Assert.Single(await query.WaitAsync(Patience));
        Assert.InRange(Volatile.Read(ref processed), 1, 10);
        allowed.Release(1000);
    }

    [Fact]
    public async Task A_store_that_the_topology_does_not_have_is_an_error()
    {
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").GroupByKey().Count("counts");
        builder.GlobalTable<string, long>("prices", materialized: "prices");
        KafkaStreams streams = new(
            builder.Build(),
            new StreamsOptions { ApplicationId = "application", BootstrapServers = ClosedPort.Address });
        foreach (string store in (string[])["counts", "prices"])
        {
            Assert.Empty(await streams.QueryAsync<IStateStore, string>(store, static found => found.Name));
        }

        StreamsException error = await Assert.ThrowsAsync<StreamsException>(
            () => streams.QueryAsync<IStateStore, string>("count", static found => found.Name));
        Assert.Equal("The topology has no store count. Its stores are: counts, prices.", error.Message);
    }

    [Fact]
    public async Task They_are_answered_while_the_cluster_does_not()
    {
        WorkerQueries queries = new(static _ => []);
        TaskCompletionSource request = new();
        Task waiting = queries.RunUntilAsync(request.Task);
        for (int i = 0; i < 2; i++)
        {
            Assert.Empty(await queries.QueryAsync("store", static _ => 0, default).WaitAsync(Patience));
        }

        Assert.False(waiting.IsCompleted);
        request.SetException(new InvalidOperationException());
        await Assert.ThrowsAsync<InvalidOperationException>(() => waiting);
    }

    [Fact]
    public async Task A_cancelled_query_does_not_read_the_store()
    {
        WorkerQueries queries = new(static _ => throw new InvalidOperationException("The store was read."));
        using CancellationTokenSource abandoned = new();
        Task query = queries.QueryAsync("store", static _ => 0, abandoned.Token);
        await abandoned.CancelAsync();
        queries.Run();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => query);
    }

    [Fact]
    public async Task A_query_reads_one_store_after_the_other()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        await new TestTopics(client).CreateAsync(2, "in");
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").GroupByKey().Count("counts");
        await using StreamsApplication application = new(
            builder.Build(), new StreamsOptions("application", client) { Workers = 2 });
        using CancellationTokenSource limit = new(Patience);
        await UntilEachWorkerHasOneAsync(client, limit.Token);
        int reading = 0;
        IReadOnlyDictionary<int, int> most;
        do
        {
            most = await application.Streams.QueryAsync<IStateStore, int>(
                "counts",
                _ =>
                {
                    int now = Interlocked.Increment(ref reading);
                    Thread.Sleep(100);
                    Interlocked.Decrement(ref reading);
                    return now;
                },
                limit.Token);
        }
        while (most.Count < 2);

        Assert.All(most.Values, static now => Assert.Equal(1, now));
    }

    [Fact]
    public async Task A_busy_worker_holds_up_only_its_own_keys()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        TestTopics topics = new(client);
        await topics.CreateAsync(2, "in");
        TaskCompletionSource began = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using SemaphoreSlim allowed = new(0);
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").Peek((_, _) =>
        {
            began.TrySetResult();
            allowed.Wait(Patience);
        }).GroupByKey().Count("counts");
        await using StreamsApplication application = new(
            builder.Build(), new StreamsOptions("application", client) { Workers = 2 });
        using CancellationTokenSource limit = new(Patience);
        await UntilEachWorkerHasOneAsync(client, limit.Token);
        while ((await AskAsync(null)).Count < 2)
        {
            await Task.Delay(50, limit.Token);
        }

        await using KafkaProducer<string, string> producer = new(new ProducerOptions(client));
        await producer.ProduceAsync(new ProducerRecord<string, string>("in", "key", "x") { Partition = 0 });
        await began.Task.WaitAsync(Patience);

        Assert.Equal([1], (await AskAsync(1)).Keys);
        allowed.Release();

        Task<IReadOnlyDictionary<int, int>> AskAsync(int? partition) =>
            application.Streams.QueryAsync<IStateStore, int>(
                new StoreQuery("counts") { Partition = partition }, static _ => 0, limit.Token);
    }

    private static async Task UntilEachWorkerHasOneAsync(ClientOptions client, CancellationToken limit)
    {
        await using KafkaAdmin admin = new(new AdminOptions(client));
        while (!(await admin.DescribeGroupAsync("application", limit)).Members.Select(
            static member => member.Assignment.Count).SequenceEqual([1, 1]))
        {
            await Task.Delay(50, limit);
        }
    }
}
