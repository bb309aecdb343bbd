using Barnabas.Client;

namespace Barnabas.Streams.Tests;

/// <summary>Code of the application, or the cluster, holds up an instance.</summary>
public sealed class SlowCallTests : EmbeddedCluster
{
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(ProcessingGuarantee.AtLeastOnce)]
    [InlineData(ProcessingGuarantee.ExactlyOnce)]
    public async Task No_offset_is_committed_before_its_call_has_finished(ProcessingGuarantee guarantee)
    {
        await WriteAsync(200);
        int started = 0;
        StreamsBuilder builder = new();
        builder.Stream<string, long>("in").MapValuesAsync(
            async (_, value, token) =>
            {
                Interlocked.Increment(ref started);
                await HoldAsync(value, token);
                return value;
            },
            concurrency: 8).To("out");
        await using (StreamsApplication application = new(builder.Build(), Options with { Guarantee = guarantee }))
        {
            await _reached.Task.WaitAsync(Patience);
            await Task.Delay(500);
            Assert.InRange(await CommittedAsync(), 0, 1);
            Assert.InRange(Volatile.Read(ref started), 2, 9);
            _release.SetResult();
            await Topics.UntilAsync(
                "out",
                Enumerable.Range(0, 200).ToDictionary(static number => $"{number}", static number => (long)number),
                application.Ended);
        }

        Assert.Equal(200, await CommittedAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_stuck_record_is_reported_and_does_not_hold_up_stopping(bool isAsync)
    {
        await WriteAsync(3);
        StreamsBuilder builder = new();
        KStream<string, long> input = builder.Stream<string, long>("in");
        if (isAsync)
        {
            input.ForEachAsync(async (_, value, _) => await HoldAsync(value, default));
        }
        else
        {
            input.ForEach((_, value) => HoldAsync(value, default).Wait());
        }

        StreamsApplication application = new(builder.Build(), Options with
        {
            Consumer = static consumer => consumer with { PollIntervalMax = TimeSpan.FromSeconds(5) },
            StopTimeout = TimeSpan.FromSeconds(1),
        });
        try
        {
            Assert.Contains(
                "in-0 at offset 1", await MessageAsync(ClientEventKind.HandlerStuck), StringComparison.Ordinal);
            Assert.Contains("in-0 at offset 1", application.Streams.Stuck, StringComparison.Ordinal);
            await MessageAsync(ClientEventKind.PollIntervalExceeded);
            await application.DisposeAsync().AsTask().WaitAsync(Patience);
            await application.Ended;
            Assert.Contains(
                "in-0 at offset 1", await MessageAsync(ClientEventKind.HandlerAbandoned), StringComparison.Ordinal);
        }
        finally
        {
            _release.SetResult();
        }
    }

    [Fact]
    public async Task Stopping_without_a_broker_keeps_the_deadline_and_reports_it()
    {
        await WriteAsync(2);
        StreamsBuilder builder = new();
        builder.Stream<string, long>("in").Peek((_, value) => HoldAsync(value, default)).To("out");
        StreamsApplication application = new(builder.Build(), Options with
        {
            Producer = static producer => producer with
            {
                DeliveryTimeout = TimeSpan.FromHours(1),
                BlockMax = TimeSpan.FromHours(1),
            },
            StopTimeout = TimeSpan.FromSeconds(2),
        });
        await _reached.Task.WaitAsync(Patience);
        await Kafka.StopAsync();
        _release.SetResult();
        await application.DisposeAsync().AsTask().WaitAsync(Patience);
        await application.Ended;
        Assert.Contains(
            "deadline for stopping", await MessageAsync(ClientEventKind.CommitFailed), StringComparison.Ordinal);
    }

    private Task WriteAsync(int count) =>
        Topics.WriteAsync("in", Enumerable.Range(0, count).Select(static number => ($"{number}", (long)number, 1L)));

    private async Task HoldAsync(long value, CancellationToken cancellation)
    {
        if (value == 1)
        {
            _reached.TrySetResult();
            await _release.Task.WaitAsync(cancellation);
        }
    }
}
