using System.Collections.Concurrent;
using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Streams.Tests;

/// <summary>For tests of an application on a broker of their own, with the topics "in" and "out".</summary>
public abstract class EmbeddedCluster : IAsyncLifetime
{
    private protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private protected EmbeddedBroker Kafka { get; private set; } = null!;

    private protected ConcurrentQueue<ClientEvent> Events { get; } = new();

    private protected ClientOptions Client => new() { BootstrapServers = Kafka.BootstrapServers };

    private protected TestTopics Topics => new(Client);

    private protected StreamsOptions Options => new("app", Client)
    {
        EventRaised = Events.Enqueue,
        CommitInterval = TimeSpan.FromMilliseconds(100),
    };

    public async Task InitializeAsync()
    {
        Kafka = await EmbeddedBroker.StartAsync();
        await Topics.CreateAsync(1, "in", "out");
    }

    public async Task DisposeAsync() => await Kafka.DisposeAsync();

    private protected static async Task UntilAsync(Func<bool> condition)
    {
        using CancellationTokenSource limit = new(Patience);
        while (!condition())
        {
            await Task.Delay(20, limit.Token);
        }
    }

    private protected async Task<string> MessageAsync(ClientEventKind kind)
    {
        await UntilAsync(() => Events.Any(raised => raised.Kind == kind));
        return Events.First(raised => raised.Kind == kind).Message;
    }

    /// <summary>The committed offset of the input; 0 for none.</summary>
    private protected async Task<long> CommittedAsync()
    {
        await using KafkaConsumer consumer = new(new ConsumerOptions(Client) { GroupId = "app" });
        TopicPartition input = new("in", 0);
        return (await consumer.CommittedAsync([input])).GetValueOrDefault(input).Offset.Value;
    }
}
