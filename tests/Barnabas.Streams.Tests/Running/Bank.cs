using System.Runtime.InteropServices;
using Barnabas.Client;
using Barnabas.Streams.RocksDb;

namespace Barnabas.Streams.Tests;

/// <summary>
/// A bank whose branches move money between their accounts. Each transfer gives a receipt with its number and the sum
/// of all accounts of the branch. An instance is a process of its own, so that tests can kill it.
/// </summary>
internal static class Bank
{
    public const int Accounts = 10;
    public const long MoneyOfEach = 100;

    /// <summary>Runs an instance until the process is told to end.</summary>
    /// <param name="arguments">The address, the name of the bank, the protocol, and the folder for stores.</param>
    public static async Task Main(string[] arguments)
    {
        using CancellationTokenSource stop = new();
        using var told = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            stop.Cancel();
        });
        string name = arguments[1];

        // tests/Cluster runs the word count in a process like this.
        Topology topology = arguments is [.., "word-count"] ? WordCount.Of(name) : TopologyOf(name);
        KafkaStreams streams = new(topology, new StreamsOptions(
            name, new ClientOptions { BootstrapServers = arguments[0] })
        {
            Guarantee = ProcessingGuarantee.ExactlyOnce,
            GroupProtocol = Enum.Parse<StreamsGroupProtocol>(arguments[2]),
            StoreEngine = new RocksDbEngine(),
            StateDirectory = arguments[3],
            Workers = 2,
            StateChanged = static state => Console.WriteLine(state),
            Consumer = static consumer => consumer with
            {
                SessionTimeout = TimeSpan.FromSeconds(6),
                HeartbeatInterval = TimeSpan.FromMilliseconds(200),
            },
        });
        await streams.RunAsync(stop.Token);
    }

    private static Topology TopologyOf(string name) => new Topology()
        .AddSource<string, string>("transfers", name + "-transfers")
        .AddProcessor("teller", static () => new Teller(), "transfers")
        .AddStateStore(Stores.KeyValue<string, long>("accounts"), "teller")
        .AddSink<string, string>("receipts", name + "-receipts", null, "teller");

    private sealed class Teller : Processor<string, string, string, string>
    {
        public override void Process(in Record<string, string> record)
        {
            IKeyValueStore<string, long> accounts = Context.GetStateStore<IKeyValueStore<string, long>>("accounts");
            string branch = record.Key;
            string[] transfer = record.Value.Split(' ');
            long amount = long.Parse(transfer[2], System.Globalization.CultureInfo.InvariantCulture);
            accounts.Put($"{branch}/{transfer[0]}", BalanceOf(transfer[0]) - amount);
            accounts.Put($"{branch}/{transfer[1]}", BalanceOf(transfer[1]) + amount);
            long number = accounts.TryGet(branch, out long last) ? last + 1 : 1;
            accounts.Put(branch, number);
            long sum = Enumerable.Range(0, Accounts).Sum(account => BalanceOf($"{account}"));
            Context.Forward(record.WithValue($"{number} {sum}"));

            long BalanceOf(string account) =>
                accounts.TryGet($"{branch}/{account}", out long balance) ? balance : MoneyOfEach;
        }
    }
}
