namespace Barnabas.Client.Tests;

/// <summary>The README promises examples that work.</summary>
[Trait("Category", "Peer")]
[Collection(PeerCollection.Name)]
public sealed class ReadmeTests(PeerBroker broker)
{
    [PeerFact]
    public async Task The_first_five_minutes_go_as_the_README_says()
    {
        StringWriter output = new();
        ReadmeExamples examples = new(broker.Address, TextWriter.Synchronized(output));
        await examples.CreateTopicAsync();
        await examples.ProduceAsync();
        Assert.Matches(@"greetings-\d at offset 0", output.ToString());
        // This one takes no token: it ends like a program whose console is closed.
        ReadmeExamples first = new(broker.Address, new ClosedConsole());
        IOException end = await Assert.ThrowsAsync<IOException>(
            () => first.ConsumeAsync().WaitAsync(TimeSpan.FromSeconds(30)));
        Assert.Equal("world: hello", end.Message);

        await UntilAsync(examples.WorkAsync, "done: hello");
        Assert.Equal("SCRAM-SHA-512", ReadmeExamples.Secure().Sasl!.Mechanism);

        await examples.ProduceFastAsync();
        Assert.Contains("order-2 is there", output.ToString(), StringComparison.Ordinal);
        await UntilAsync(examples.ReadOrdersAsync, "order-1 is gone");
        Assert.Contains("order-1: tea", output.ToString(), StringComparison.Ordinal);
        Assert.Equal("a:9092,b:9092", ReadmeExamples.Configure().BootstrapServers.ToString());
        await UseHeadersAndTraceAsync(examples, UntilAsync);

        if (PeerVersion.WhySkipped("4.2") is null)
        {
            await UntilAsync(token => PrintJobsAsync(examples, token), "attempt 1: page 7");
        }

        using CancellationTokenSource stop = new();
        Task processing = examples.ProcessAsync(stop.Token);
        await using KafkaConsumer<string, string> loud = new(new ConsumerOptions
        {
            BootstrapServers = broker.Address,
            GroupId = "loud-readers",
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });
        loud.Subscribe("loud");
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        await foreach (ConsumeResult<string, string> record in loud.ConsumeAsync(limit.Token))
        {
            Assert.Equal(("world", "hello!"), (record.Key, record.Value));
            break;
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => processing);

        // Runs an endless example until it has printed this.
        async Task UntilAsync(Func<CancellationToken, Task> example, string line)
        {
            using CancellationTokenSource enough = new(TimeSpan.FromSeconds(30));
            Task running = example(enough.Token);
            while (!enough.IsCancellationRequested && !output.ToString().Contains(line, StringComparison.Ordinal))
            {
                await Task.Delay(50);
            }

            Assert.Contains(line, output.ToString(), StringComparison.Ordinal);
            await enough.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        }
    }

    private async Task UseHeadersAndTraceAsync(
        ReadmeExamples examples, Func<Func<CancellationToken, Task>, string, Task> until)
    {
        await using KafkaProducer<string, Order> producer = new(
            new ProducerOptions { BootstrapServers = broker.Address }, values: Serdes.Json(OrderContext.Default.Order));
        await ReadmeExamples.ProduceAllAsync(producer, [new Order("bread", 1), new Order("salt", 2)]);
        await using KafkaConsumer<string, Order> consumer = new(
            new ConsumerOptions(examples.Listen())
            {
                GroupId = "tracing",
                AutoOffsetReset = AutoOffsetReset.Earliest,
                AllowAutoCreateTopics = false,
            },
            values: Serdes.Json(OrderContext.Default.Order));
        consumer.Subscribe(["orders", "returns"]);
        await until(token => examples.TraceAsync(consumer, token), "salt");
        await until(token => examples.TraceAsync(consumer, token), "Warning: The topic returns does not exist");

        // The example writes a record with the header, and reads the header of the record that it is given.
        Assert.Null(await ReadmeExamples.UseHeadersAsync(producer, default));
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        ConsumeResult<string, Order> written =
            await consumer.ConsumeAsync(limit.Token).FirstAsync(static record => record.Key == "order-3");
        Assert.Equal("shop", await ReadmeExamples.UseHeadersAsync(producer, written));
    }

    // A share group begins with what comes after its first member.
    private async Task PrintJobsAsync(ReadmeExamples examples, CancellationToken token)
    {
        Task printing = examples.PrintAsync(token);
        await using KafkaProducer<string, string> producer = new(
            new ProducerOptions { BootstrapServers = broker.Address });
        while (!token.IsCancellationRequested)
        {
            await producer.ProduceAsync("jobs", "copier", "page 7", CancellationToken.None);
            await Task.Delay(200, CancellationToken.None);
        }

        await printing;
    }

    private sealed class ClosedConsole : StringWriter
    {
        public override void WriteLine(string? value) => throw new IOException(value);
    }
}
