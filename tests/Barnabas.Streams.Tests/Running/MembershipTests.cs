using Barnabas.Client;
using Barnabas.Client.Testing;

namespace Barnabas.Streams.Tests;

/// <summary>How the workers of an instance are members of the group, if there are any.</summary>
public sealed class MembershipTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private EmbeddedBroker _kafka = null!;

    private ClientOptions Client => new() { BootstrapServers = _kafka.BootstrapServers };

    public async Task InitializeAsync() => _kafka = await EmbeddedBroker.StartAsync();

    public async Task DisposeAsync() => await _kafka.DisposeAsync();

    [Fact]
    public async Task Each_worker_of_a_static_member_has_its_own_id()
    {
        await new TestTopics(Client).CreateAsync(2, "in");
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").To("out");
        await using StreamsApplication application = new(builder.Build(), new StreamsOptions("application", Client)
        {
            Workers = 2,
            Consumer = static consumer => consumer with
            {
                GroupInstanceId = "kitchen",
                HeartbeatInterval = TimeSpan.FromMilliseconds(200),
            },
        });
        await UntilRunningAsync(application);

        await using KafkaAdmin admin = new(new AdminOptions(Client));
        GroupDescription group = await admin.DescribeGroupAsync("application");
        Assert.Equal(["kitchen-1", "kitchen-2"], group.Members.Select(static member => member.GroupInstanceId).Order());
    }

    [Fact]
    public async Task An_application_with_only_global_tables_is_running()
    {
        await new TestTopics(Client).CreateAsync(1, "prices");
        StreamsBuilder builder = new();
        builder.GlobalTable<string, long>("prices", materialized: "prices");
        await using StreamsApplication application = new(builder.Build(), new StreamsOptions("application", Client));
        await UntilRunningAsync(application);
    }

    [Fact]
    public async Task Workers_can_be_added_and_removed()
    {
        await new TestTopics(Client).CreateAsync(2, "in");
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").To("out");
        await using StreamsApplication application = new(builder.Build(), new StreamsOptions("application", Client)
        {
            Consumer = static consumer => consumer with
            {
                GroupInstanceId = "kitchen",
                HeartbeatInterval = TimeSpan.FromMilliseconds(200),
            },
        });
        await UntilRunningAsync(application);

        Assert.True(application.Streams.AddWorker());
        await UntilAssignedAsync("kitchen-1", "kitchen-2");
        Assert.True(await application.Streams.RemoveWorkerAsync());
        await UntilAssignedAsync("kitchen-1");
        Assert.True(application.Streams.AddWorker());
        await UntilAssignedAsync("kitchen-1", "kitchen-2");
        Assert.True(await application.Streams.RemoveWorkerAsync());
        Assert.True(await application.Streams.RemoveWorkerAsync());
        Assert.False(await application.Streams.RemoveWorkerAsync());
        Assert.False(application.Ended.IsCompleted, $"{application.Ended.Exception}");
    }

    [Fact]
    public async Task An_instance_lists_its_tasks_with_the_lags_of_their_stores()
    {
        await new TestTopics(Client).CreateAsync(2, "in");
        await new TestTopics(Client).WriteAsync("in", Enumerable.Range(0, 10).Select(static key => ($"{key}", 1, 1L)));
        StreamsBuilder builder = new();
        builder.Stream<string, int>("in").GroupByKey().Count("store");
        StreamsOptions options = new("application", Client)
        {
            StandbyReplicas = 1,
            CommitInterval = TimeSpan.FromMilliseconds(100),
            Consumer = static consumer => consumer with { HeartbeatInterval = TimeSpan.FromMilliseconds(200) },
        };
        await using StreamsApplication first = new(builder.Build(), options);
        await using StreamsApplication second = new(builder.Build(), options);
        using CancellationTokenSource limit = new(Patience);
        foreach (KafkaStreams streams in (KafkaStreams[])[first.Streams, second.Streams])
        {
            while (!streams.Tasks.Select(static task => (task.IsStandby, task.IsRunning, task.Lag))
                .Order().SequenceEqual([(false, true, 0), (true, false, 0)])
                || streams.Tasks.Any(static task => task.StoreLags["store"] != 0))
            {
                await Task.Delay(50, limit.Token);
            }
        }
    }

    [Fact]
    public async Task A_worker_that_fails_while_it_is_removed_does_not_stop_the_others()
    {
        await new TestTopics(Client).CreateAsync(1, "in");
        TaskCompletionSource read = new();
        StreamsBuilder builder = new();
        builder.Stream<string, string>("in").Peek((_, _) => read.TrySetResult())
            .GroupByKey().Count("counts").ToStream()
            .ForEach(static (_, _) => throw new InvalidOperationException("broken"));
        await using StreamsApplication application = new(builder.Build(), new StreamsOptions("application", Client)
        {
            CommitInterval = TimeSpan.FromMinutes(10),
            FailureHandler = static _ => FailureResponse.ReplaceWorker,
        });
        await new TestTopics(Client).WriteAsync("in", [("a", "x", 1L)]);
        await read.Task.WaitAsync(Patience);

        // The last commit flushes the count.
        Assert.True(await application.Streams.RemoveWorkerAsync());
        Assert.True(application.Streams.AddWorker());
        Assert.False(application.Ended.IsCompleted, $"{application.Ended.Exception}");
    }

    /// <summary>Waits until the partitions are assigned to exactly these members.</summary>
    private async Task UntilAssignedAsync(params string[] members)
    {
        await using KafkaAdmin admin = new(new AdminOptions(Client));
        using CancellationTokenSource limit = new(Patience);
        while (true)
        {
            GroupDescription group = await admin.DescribeGroupAsync("application", limit.Token);
            if (group.Members.Select(static member => member.GroupInstanceId).Order().SequenceEqual(members)
                && group.Members.All(member => member.Assignment.Count == 2 / members.Length))
            {
                return;
            }

            await Task.Delay(20, limit.Token);
        }
    }

    private static async Task UntilRunningAsync(StreamsApplication application)
    {
        using CancellationTokenSource limit = new(Patience);
        while (application.Streams.State != StreamsState.Running)
        {
            Assert.False(application.Ended.IsCompleted, $"{application.Ended.Exception}");
            await Task.Delay(20, limit.Token);
        }
    }
}
