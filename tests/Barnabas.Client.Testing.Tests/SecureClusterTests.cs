using Barnabas.Kernel;
using Barnabas.Platform;

namespace Barnabas.Client.Testing.Tests;

/// <summary>The embedded broker and cluster with TLS, passwords and ACLs.</summary>
public sealed class SecureClusterTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_a_client_with_the_password_is_served(bool isPortable)
    {
        await using EmbeddedBroker kafka = isPortable
            ? await EmbeddedBroker.StartAsync(null, Portable, isSecure: true)
            : await EmbeddedBroker.StartSecureAsync();
        await using KafkaProducer<string, string> producer = new(ProducerOptions.From(kafka.ClientProperties));
        Assert.Equal(0, (await producer.ProduceAsync("orders", "1", "a")).Offset.Value);

        await using KafkaAdmin stranger = new(AdminOptions.From(
            new Dictionary<string, string>(kafka.ClientProperties) { ["sasl.password"] = "wrong" }));
        KafkaException refusal = await Assert.ThrowsAnyAsync<KafkaException>(() => stranger.DescribeClusterAsync());
        Assert.Equal(ErrorCode.SaslAuthenticationFailed, refusal.ErrorCode);
        Assert.Empty(kafka.Problems);
    }

    [Fact]
    public async Task Nodes_replicate_and_elect_over_TLS_and_librdkafka_takes_the_same_properties()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new() { IsSecure = true });
        await cluster.CreateTopicAsync("orders");
        using Confluent.Kafka.IProducer<byte[], byte[]> producer =
            new Confluent.Kafka.ProducerBuilder<byte[], byte[]>(cluster.ClientProperties).SetLogHandler((_, _) => { })
                .Build();
        Confluent.Kafka.Message<byte[], byte[]> large = new() { Value = new byte[900_000] };
        await producer.ProduceAsync("orders", large);

        await (await cluster.GetControllerAsync()).KillAsync();
        await cluster.WaitUntilInSyncAsync();
        Assert.True((await producer.ProduceAsync("orders", large)).Offset.Value >= 1);
        Assert.Empty(cluster.Problems);
    }

    [Fact]
    public async Task A_store_that_cannot_be_read_is_named()
    {
        InvalidOperationException failure = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            EmbeddedBroker.StartSecureAsync(new Dictionary<string, string> { ["ssl.keystore.location"] = "/absent" }));
        Assert.Contains("ssl.keystore.location=/absent does not exist", failure.Message);
    }

    private static (NodeSeams, IDisposable) Portable(TransportOptions options)
    {
        PlatformSeams platform = PlatformSeams.CreatePortable(options);
        return (platform.Seams, platform);
    }
}
