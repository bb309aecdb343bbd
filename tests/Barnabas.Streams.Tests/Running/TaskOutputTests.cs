using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Client.Tests;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Streams.Tests;

public sealed class TaskOutputTests
{
    /// <summary>A task writes each record into the memory of the one before.</summary>
    [Theory]
    [InlineData(null)]
    [InlineData("application-1")]
    public async Task Records_that_wait_for_the_producer_keep_their_content(string? transactionalId)
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        ClientOptions client = new() { BootstrapServers = kafka.BootstrapServers };
        await new TestTopics(client).CreateAsync(1, "out");
        HeldRequests held = new(ApiKey.Produce);
        StreamsOptions options = new("application", client)
        {
            Connect = held.ConnectAsync,
            Producer = static producer => producer with { BufferBytesMax = 50_000 },
        };
        await using TaskOutput output = new(options, transactionalId);
        byte[] memory = new byte[1000];
        List<(byte? Key, byte? Value)> expected = [(null, null)];

        // The first ones wait until there is a producer, the last ones until it has room.
        output.Add(new OutputRecord("out", null, null, 0));
        Add();
        Add();
        Assert.Equal(3, output.Count);
        await output.SendAsync(CancellationToken.None);
        while (output.Count < 2)
        {
            Add();
        }

        held.Release();
        await output.SendAsync(CancellationToken.None);

        Assert.Equal(expected, await ReadAsync(client, expected.Count));

        void Add()
        {
            byte content = (byte)expected.Count;
            memory.AsSpan().Fill(content);
            output.Add(new OutputRecord("out", memory.AsMemory(..1), memory, 0));
            expected.Add((content, content));
        }
    }

    private static async Task<List<(byte? Key, byte? Value)>> ReadAsync(ClientOptions client, int count)
    {
        await using KafkaConsumer consumer = new(new ConsumerOptions(client)
        {
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });
        consumer.Assign([new TopicPartition("out", 0)]);
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        List<(byte? Key, byte? Value)> read = [];
        while (read.Count < count)
        {
            read.AddRange((await consumer.PollAsync(TimeSpan.FromMilliseconds(100), limit.Token))
                .Select(static record => (record.Key?.Span[0], record.Value?.Span[^1])));
        }

        return read;
    }
}
