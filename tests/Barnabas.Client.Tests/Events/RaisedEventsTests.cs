using System.Threading.Channels;
using Barnabas.Client.Testing;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

/// <summary>What clients notice in the background.</summary>
public sealed class RaisedEventsTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TopicPartition Partition = new("t", 0);

    private readonly Channel<ClientEvent> _raised = Channel.CreateUnbounded<ClientEvent>();

    [Fact]
    public async Task A_position_that_is_not_in_the_log_is_told_with_where_reading_goes_on()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        await ProduceAsync(kafka);
        await using KafkaConsumer<Null, int> consumer = new(
            Options(kafka.BootstrapServers) with { AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Assign([Partition]);
        consumer.Seek(Partition, new Offset(7));
        ClientEvent reset = await PollUntilAsync(consumer, ClientEventKind.OffsetReset);
        Assert.Equal((ClientEventLevel.Warning, Partition), (reset.Level, reset.Partition));
        Assert.EndsWith(
            "offset 7 is not in the log; reading goes on at offset 0", reset.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_topic_that_does_not_exist_is_told()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        await using KafkaConsumer<Null, int> consumer = new(
            Options(kafka.BootstrapServers) with { AllowAutoCreateTopics = false });
        consumer.Subscribe("absent");
        Assert.Contains(
            "absent", (await PollUntilAsync(consumer, ClientEventKind.TopicMissing)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_member_that_leaves_because_nobody_polls_is_told(GroupProtocol protocol)
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync(new Dictionary<string, string>
        {
            ["group.consumer.heartbeat.interval.ms"] = "100",
            ["group.consumer.min.heartbeat.interval.ms"] = "100",
        });
        await ProduceAsync(kafka);
        ConsumerOptions options = Options(kafka.BootstrapServers) with
        {
            GroupProtocol = protocol,
            PollIntervalMax = TimeSpan.FromSeconds(1),
        };
        await using KafkaConsumer<Null, int> consumer = new(protocol == GroupProtocol.Consumer
            ? options
            : options with { HeartbeatInterval = TimeSpan.FromMilliseconds(100) });
        consumer.Subscribe("t");
        using CancellationTokenSource limit = new(Patience);
        while (consumer.Assignment.Count == 0)
        {
            await consumer.PollAsync(TimeSpan.FromMilliseconds(50), limit.Token);
        }

        await NextAsync(ClientEventKind.PollIntervalExceeded, limit.Token);
    }

    [Fact]
    public async Task Automatic_commits_that_fail_are_told()
    {
        await using ScriptedBroker broker = ScriptedBroker.Start(ScriptedBroker.Topic("t", 0, 1));
        broker.On<FetchRequest>(static _ => null);
        broker.On<OffsetCommitRequest>(static request => new OffsetCommitResponse
        {
            Topics =
            [
                new OffsetCommitResponse.OffsetCommitResponseTopic
                {
                    Name = request.Topics[0].Name,
                    Partitions =
                    [
                        new OffsetCommitResponse.OffsetCommitResponsePartition
                        {
                            ErrorCode = (short)ErrorCode.CoordinatorLoadInProgress,
                        },
                    ],
                },
            ],
        });
        await using KafkaConsumer<Null, int> consumer = new(Options(broker.Address) with
        {
            AutoCommitInterval = TimeSpan.FromMilliseconds(10),
            CallTimeout = TimeSpan.FromSeconds(1),
        });
        consumer.Assign([Partition]);
        consumer.Seek(Partition, new Offset(7));
        Assert.Equal(
            ClientEventLevel.Information, (await PollUntilAsync(consumer, ClientEventKind.CommitFailed)).Level);
    }

    [Fact]
    public async Task Broken_connections_failed_deliveries_and_ignored_properties_are_told()
    {
        EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        await using EmbeddedBroker owner = kafka;
        ProducerOptions options = ProducerOptions.From(new Dictionary<string, string>
        {
            ["bootstrap.servers"] = kafka.BootstrapServers,
            ["log_level"] = "7",
            ["message.timeout.ms"] = "1000",
        });
        await using KafkaProducer<Null, int> producer = new(
            options with { EventRaised = clientEvent => _raised.Writer.TryWrite(clientEvent) });
        using CancellationTokenSource limit = new(Patience);
        Assert.Contains(
            "log_level",
            (await NextAsync(ClientEventKind.PropertiesIgnored, limit.Token)).Message,
            StringComparison.Ordinal);
        await producer.ProduceAsync("t", default, 1, limit.Token);
        await kafka.StopAsync();
        await NextAsync(ClientEventKind.ConnectionLost, limit.Token);
        await producer.EnqueueAsync("t", default, 2, limit.Token);
        await NextAsync(ClientEventKind.ConnectionFailed, limit.Token);
        ClientEvent lost = await NextAsync(ClientEventKind.DeliveryFailed, limit.Token);
        Assert.Equal((ClientEventLevel.Error, Partition), (lost.Level, lost.Partition));
    }

    private static async Task ProduceAsync(EmbeddedBroker kafka)
    {
        await using KafkaProducer<Null, int> producer = new(
            new ProducerOptions { BootstrapServers = kafka.BootstrapServers });
        await producer.ProduceAsync("t", default, 1);
    }

    private ConsumerOptions Options(string address) => new()
    {
        BootstrapServers = address,
        GroupId = "g",
        EventRaised = clientEvent => _raised.Writer.TryWrite(clientEvent),
    };

    private async Task<ClientEvent> PollUntilAsync(KafkaConsumer<Null, int> consumer, ClientEventKind kind)
    {
        using CancellationTokenSource limit = new(Patience);
        Task<ClientEvent> next = NextAsync(kind, limit.Token);
        while (!next.IsCompleted)
        {
            await consumer.PollAsync(TimeSpan.FromMilliseconds(50), limit.Token);
        }

        return await next;
    }

    private async Task<ClientEvent> NextAsync(ClientEventKind kind, CancellationToken limit)
    {
        while (true)
        {
            ClientEvent one = await _raised.Reader.ReadAsync(limit);
            if (one.Kind == kind)
            {
                return one;
            }
        }
    }
}
