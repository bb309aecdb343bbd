using System.Diagnostics;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>An administrative client that talks to controllers only (KIP-919).</summary>
[Trait("Category", "Peer")]
[Collection(PeerCollection.Name)]
public sealed class ControllerTests(PeerBroker broker)
{
    [PeerFact(Since = "4.0")]
    public async Task Controllers_know_the_quorum_features_configs_and_reassignments()
    {
        await using KafkaAdmin admin = new(OptionsWith(broker.ControllerAddress));
        ClusterDescription cluster = await admin.DescribeClusterAsync();
        Assert.Equal(
            (1, broker.ControllerAddress), (cluster.Controller, $"{Assert.Single(cluster.Brokers).Address}"));
        Assert.Equal(1, (await admin.DescribeMetadataQuorumAsync()).LeaderId);
        Assert.Contains(
            await admin.DescribeFeaturesAsync(), static feature => feature is { Name: "metadata.version", Level: > 0 });
        Assert.Empty(await admin.ListPartitionReassignmentsAsync());
        AdminResult altered = await admin.AlterConfigsAsync(
            new ConfigResource(ConfigResourceType.Broker, "1"),
            [new ConfigAlteration("log.retention.ms", ConfigOperation.Set, "1000")],
            validateOnly: true);
        Assert.Equal(ErrorCode.None, altered.Error);
    }

    [PeerTheory(Since = "4.0")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_broker_in_place_of_a_controller_is_told_at_once_and_so_is_the_reverse(bool wantsControllers)
    {
        await using KafkaAdmin admin = new(wantsControllers
            ? OptionsWith(broker.Address)
            : new AdminOptions { BootstrapServers = broker.ControllerAddress });
        long began = Stopwatch.GetTimestamp();
        KafkaException error = await Assert.ThrowsAsync<KafkaException>(() => admin.DescribeClusterAsync());
        Assert.Equal(ErrorCode.MismatchedEndpointType, error.ErrorCode);
        Assert.True(Stopwatch.GetElapsedTime(began) < TimeSpan.FromSeconds(30));
    }

    private static AdminOptions OptionsWith(string controllers) =>
        AdminOptions.From(new Dictionary<string, string> { ["bootstrap.controllers"] = controllers });
}
