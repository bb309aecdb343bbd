using Barnabas.Client;
using Barnabas.Streams;

namespace Barnabas.Examples.Streams;

/// <summary>
/// Accounts are nothing but their events. The balances are computed from them, and after a restart they are there
/// again.
/// </summary>
internal static class EventSourcing
{
    public static async Task RunAsync(Cluster cluster, CancellationToken stop)
    {
        string events = await cluster.CreateTopicAsync("account-events");
        string[] happened =
        [
            "ada opened 0", "ada deposited 120", "bob opened 0", "ada withdrew 20", "bob deposited 75",
            "ada deposited 5", "bob withdrew 80",
        ];
        await using (KafkaProducer<string, string> producer = cluster.Producer<string, string>())
        {
            foreach (string[] words in happened.Select(static text => text.Split(' ')))
            {
                await producer.EnqueueAsync(events, words[0], $"{words[1]} {words[2]}", stop);
            }
        }

        int applied = 0;
        StreamsBuilder builder = new();
        builder.Stream<string, string>(events)
            .Peek((_, _) => Interlocked.Increment(ref applied))
            .GroupByKey()
            .Aggregate(() => 0L, (_, happened, balance) => Apply(balance, happened), "balances");

        foreach (string time in new[] { "first", "second" })
        {
            using CancellationTokenSource done = CancellationTokenSource.CreateLinkedTokenSource(stop);
            KafkaStreams streams = cluster.Streams("accounts", builder);
            Task running = streams.RunAsync(done.Token);
            IReadOnlyList<string> balances = [];
            bool isComplete = false;
            while ((!isComplete || balances.Count < 2) && !running.IsCompleted)
            {
                await Task.Delay(100, stop);

                // The store is read between two events.
                isComplete = Volatile.Read(ref applied) >= happened.Length;
                balances = [.. (await streams
                    .QueryAsync<IReadOnlyKeyValueStore<string, ValueAndTimestamp<long>>, string[]>(
                        "balances",
                        static store => [.. store.All().Select(static row => $"{row.Key} {row.Value.Value}")],
                        stop)).Values.SelectMany(static rows => rows)];
            }

            Console.WriteLine($"In the {time} run: {string.Join(", ", balances.Order())}");
            await done.CancelAsync();
            await running;
        }
    }

    private static long Apply(long balance, string happened)
    {
        string[] words = happened.Split(' ');
        long amount = long.Parse(words[1]);
        return words[0] switch
        {
            "deposited" => balance + amount,

            // An event that the rules do not allow changes nothing.
            "withdrew" => amount <= balance ? balance - amount : balance,
            _ => balance,
        };
    }
}
