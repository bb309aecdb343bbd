using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Barnabas.Host.Tests;

public sealed class OtlpForwarderTests
{
    /// <summary>Instead of a status: the collector closes the connection.</summary>
    private const int Abort = 0;

    private readonly ConcurrentQueue<int> _received = new();
    private readonly ConcurrentQueue<double> _delays = new();

    [Theory]
    [InlineData(429)]
    [InlineData(502)]
    [InlineData(503)]
    [InlineData(504)]
    [InlineData(Abort)]
    public async Task A_message_is_retried_before_the_next_one_is_sent(int status)
    {
        Assert.Equal((2, 0), await ForwardTwoAsync([status, status]));
        Assert.Equal([1, 1, 1, 2], _received);
    }

    [Theory]
    [InlineData(400)]
    [InlineData(500)]
    public async Task A_message_that_is_refused_is_not_retried(int status)
    {
        Assert.Equal((1, 1), await ForwardTwoAsync([status]));
        Assert.Equal([1, 2], _received);
    }

    [Fact]
    public async Task The_backoff_doubles_until_the_message_is_dropped()
    {
        Assert.Equal((1, 1), await ForwardTwoAsync([503, 503, 503, 503, 503, 503]));
        Assert.Equal(5, _delays.Count);
        Assert.All(_delays.Index(), static delay => Assert.InRange(delay.Item / (1 << delay.Index), 0.79, 1.21));
    }

    [Theory]
    [InlineData("30", 30)]
    [InlineData("86400", 60)]
    public async Task The_collector_may_ask_for_a_longer_wait(string retryAfter, double seconds)
    {
        Assert.Equal((2, 0), await ForwardTwoAsync([429], retryAfter));
        Assert.Equal([seconds], _delays);
    }

    /// <param name="statuses">The first responses; all later ones are 200.</param>
    /// <param name="retryAfter">The header of all responses.</param>
    private async Task<(long Sent, long Dropped)> ForwardTwoAsync(int[] statuses, string? retryAfter = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using WebApplication collector = builder.Build();
        collector.Run(async context =>
        {
            byte[] body = new byte[1];
            await context.Request.Body.ReadExactlyAsync(body);
            int status = _received.Count < statuses.Length ? statuses[_received.Count] : 200;
            _received.Enqueue(body[0]);
            context.Response.Headers.RetryAfter = retryAfter;
            if (status == Abort)
            {
                context.Abort();
                return;
            }

            context.Response.StatusCode = status;
        });
        await collector.StartAsync();

        using OtlpForwarder forwarder = new(new Uri(collector.Urls.Single()), NullLogger.Instance, (delay, _) =>
        {
            _delays.Enqueue(delay.TotalSeconds);
            return Task.CompletedTask;
        });
        forwarder.Take(new byte[] { 1 });
        forwarder.Take(new byte[] { 2 });
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(1));
        while (forwarder.Sent + forwarder.Dropped < 2)
        {
            await Task.Delay(10, timeout.Token);
        }

        return (forwarder.Sent, forwarder.Dropped);
    }
}
