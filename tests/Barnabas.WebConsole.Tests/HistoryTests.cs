namespace Barnabas.WebConsole.Tests;

[Collection(nameof(OpenNode))]
public sealed class HistoryTests(OpenNode node)
{
    [Fact]
    public async Task The_first_request_gets_the_last_hour()
    {
        TrafficHistory history = new();
        for (int step = 0; step <= 720; step++)
        {
            history.Add(new(DateTimeOffset.UnixEpoch + (step * TrafficHistory.Interval), step * 50, 0, null, null));
        }

        await using Served console = new(Served.OptionsFor(node.Cluster) with { NodeId = 1, History = history });
        using Browser browser = await console.OpenAsync();
        var found =
            await browser.UntilAsync("cluster/history", static jsonNode => jsonNode.At("samples.0") is not null);
        Assert.Equal(Enumerable.Repeat("5", 360), found["samples"].Each("nodes.0.recordsPerSecond"));
        Assert.Equal("3610000", found.At("samples.0.time"));
    }
}
