using Barnabas.Client.Testing;

namespace Barnabas.Client.Tests;

/// <summary>Programs that were written against a release keep working.</summary>
public sealed class ReleaseTests
{
    [Fact]
    public async Task A_program_for_the_first_release_runs()
    {
        await using EmbeddedBroker broker = await EmbeddedBroker.StartAsync();
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(2));
        Assert.Equal(
            [
                "ignored: auto.offset.reset key.serializer", "written: key False, 3 bytes at 0", "reset: None",
                "assigned: 3", "read: tea", "read: milk", "readers: first",
            ],
            await FirstReleaseProgram.RunAsync(broker.BootstrapServers, limit.Token));

        // Warnings are errors here: a call written for the second release must not bind to the obsolete overload.
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = broker.BootstrapServers });
        Assert.Single(await admin.ListGroupsAsync(cancellation: limit.Token));
    }
}
