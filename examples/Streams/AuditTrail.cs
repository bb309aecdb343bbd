using System.Text;
using Barnabas.Client;
using Barnabas.Streams;

namespace Barnabas.Examples.Streams;

/// <summary>Every change of a price is kept with what it was before and who changed it, in the order of the
/// changes.</summary>
internal static class AuditTrail
{
    public static async Task RunAsync(Cluster cluster, CancellationToken stop)
    {
        string prices = await cluster.CreateTopicAsync("prices");
        string trail = await cluster.CreateTopicAsync("price-trail");
        Topology topology = new Topology()
            .AddSource<string, long>("prices", prices)
            .AddProcessor("compare", static () => new Compare(), "prices")
            .AddStateStore(Stores.KeyValue<string, long>("latest"), "compare")
            .AddSink<string, string>("trail", trail, null, "compare");

        await using (KafkaProducer<string, long> producer = cluster.Producer<string, long>())
        {
            (string Who, string What, long Price)[] changes =
            [
                ("eve", "tea", 300), ("max", "milk", 120), ("max", "tea", 280), ("eve", "tea", 280),
                ("eve", "milk", 150),
            ];
            foreach ((string who, string what, long price) in changes)
            {
                ProducerRecord<string, long> change = new(prices, what, price)
                {
                    Headers = [new RecordHeader("user", Encoding.UTF8.GetBytes(who))],
                };
                await producer.EnqueueAsync(change, cancellation: stop);
            }
        }

        using CancellationTokenSource done = CancellationTokenSource.CreateLinkedTokenSource(stop);
        KafkaStreams streams = new(topology, new StreamsOptions(trail, cluster.Client));
        Task running = streams.RunAsync(done.Token);
        await using KafkaConsumer<string, string> consumer = cluster.Consumer<string, string>("auditor");
        consumer.Subscribe(trail);
        for (int found = 0; found < 4 && !running.IsCompleted;)
        {
            foreach (ConsumeResult<string, string> entry in await consumer.PollAsync(TimeSpan.FromSeconds(1), stop))
            {
                Console.WriteLine($"{entry.Key}: {entry.Value}");
                found++;
            }
        }

        await done.CancelAsync();
        await running;
    }

    private sealed class Compare : Processor<string, long, string, string>
    {
        public override void Process(in Record<string, long> record)
        {
            IKeyValueStore<string, long> latest = Context.GetStateStore<IKeyValueStore<string, long>>("latest");
            string before = latest.TryGet(record.Key, out long price) ? $"{price}" : "nothing";
            if (before != $"{record.Value}")
            {
                RecordHeader user = record.Headers.First(static header => header.Key == "user");
                string who = Encoding.UTF8.GetString(user.Value!.Value.Span);
                latest.Put(record.Key, record.Value);
                Context.Forward(record.WithValue($"{who} changed {before} to {record.Value}"));
            }
        }
    }
}
