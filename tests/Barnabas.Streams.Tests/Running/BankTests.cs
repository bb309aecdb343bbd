using System.Diagnostics;
using System.Globalization;
using Barnabas.Client;
using Barnabas.Client.Tests;
using Barnabas.Kernel;

namespace Barnabas.Streams.Tests;

/// <summary>
/// Each transfer counts exactly once, and no money appears or vanishes, while instances are killed and added and the
/// broker is killed. Judged by what a reader of committed records sees.
/// </summary>
[Trait("Category", "Peer")]
public sealed class BankTests(StreamsGroupCluster cluster) : IClassFixture<StreamsGroupCluster>
{
    private const int Branches = 12;
    private const int TransfersOfEachPart = 6000;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(4);

    [PeerFact]
    [Trait("Suite", "Faults")]
    public Task The_sum_never_changes_in_a_classic_group() => RunAsync("classic-bank", StreamsGroupProtocol.Classic);

    [PeerFact]
    [Trait("Suite", "Faults")]
    public Task The_sum_never_changes_in_a_streams_group() => RunAsync("streams-bank", StreamsGroupProtocol.Streams);

    private async Task RunAsync(string bank, StreamsGroupProtocol protocol)
    {
        await cluster.CreateAsync(4, bank + "-transfers", bank + "-receipts");
        DirectoryInfo folder = Directory.CreateTempSubdirectory("streams-bank");
        try
        {
            BankInstance Start(int number) =>
                new(cluster.Address, bank, protocol, Path.Combine(folder.FullName, $"{number}"));

            await using BankInstance first = Start(1);
            await using BankInstance second = Start(2);
            await first.UntilRunningAsync();
            await second.UntilRunningAsync();
            Dictionary<string, long> expected = [];
            await TransferAsync(bank, expected);
            await second.KillAsync();
            await TransferAsync(bank, expected);
            await using BankInstance third = Start(3);
            await third.UntilRunningAsync();
            await TransferAsync(bank, expected);
            await KillBrokerAsync(first, third);
            await TransferAsync(bank, expected);
            await first.StopAsync();
            await CheckReceiptsAsync(bank, expected);
            await third.StopAsync();
        }
        finally
        {
            folder.Delete(true);
        }
    }

    /// <summary>
    /// Kills the broker while the instances work, and starts it again. If it is one that loses commits whose markers it
    /// has not written, the instances are frozen until there are none; their open transactions stay open.
    /// </summary>
    private async Task KillBrokerAsync(params BankInstance[] instances)
    {
        if (!PeerVersion.LosesCommits)
        {
            await cluster.RestartAsync();
            return;
        }

        await Task.WhenAll(instances.Select(static instance => instance.SignalAsync("STOP")));
        await using KafkaAdmin admin = new(new AdminOptions(cluster.Client));
        TransactionFilter ending = new() { States = ["PrepareCommit", "PrepareAbort"] };
        long began = Stopwatch.GetTimestamp();
        // Twice in a row, because the broker may just be handling the last request of an instance.
        for (int looks = 0; looks < 2;)
        {
            Assert.True(Stopwatch.GetElapsedTime(began) < Patience, "A transaction does not end.");
            await Task.Delay(TimeSpan.FromMilliseconds(200));
            looks = (await admin.ListTransactionsAsync(ending)).Count == 0 ? looks + 1 : 0;
        }

        // The broker is dead when this call returns.
        Task restarting = cluster.RestartAsync();
        await Task.WhenAll(instances.Select(static instance => instance.SignalAsync("CONT")));
        await restarting;
    }

    private async Task TransferAsync(string bank, Dictionary<string, long> made)
    {
        // A broker that starts again forgets producers whose records are older than a day.
        long now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        Random random = new(made.Count);
        List<(string, string, long)> transfers = [];
        for (int i = 0; i < TransfersOfEachPart; i++)
        {
            string branch = $"b{random.Next(Branches)}";
            made[branch] = made.GetValueOrDefault(branch) + 1;
            string transfer = $"{random.Next(Bank.Accounts)} {random.Next(Bank.Accounts)} {random.Next(50)}";
            transfers.Add((branch, transfer, now));
        }

        await cluster.WriteAsync(bank + "-transfers", transfers);
    }

    /// <summary>Reads the receipts until each branch has one for each of its transfers.</summary>
    private async Task CheckReceiptsAsync(string bank, Dictionary<string, long> expected)
    {
        await using KafkaConsumer<string, string> reader = new(new ConsumerOptions(cluster.Client)
        {
            AutoOffsetReset = AutoOffsetReset.Earliest,
            IsolationLevel = IsolationLevel.ReadCommitted,
        });
        reader.Assign(Enumerable.Range(0, 4).Select(partition => new TopicPartition(bank + "-receipts", partition)));
        Dictionary<string, long> seen = [];
        long began = Stopwatch.GetTimestamp();
        while (expected.Any(branch => seen.GetValueOrDefault(branch.Key) < branch.Value))
        {
            Assert.True(
                Stopwatch.GetElapsedTime(began) < Patience,
                $"There are {seen.Values.Sum()} of {expected.Values.Sum()} receipts.");
            foreach (ConsumeResult<string, string> receipt in await reader.PollAsync(TimeSpan.FromMilliseconds(100)))
            {
                long number = seen.GetValueOrDefault(receipt.Key!) + 1;
                string expectedValue = string.Create(
                    CultureInfo.InvariantCulture, $"{number} {Bank.Accounts * Bank.MoneyOfEach}");
                if (receipt.Value != expectedValue)
                {
                    Assert.Fail(
                        $"{receipt.Key} has {receipt.Value} at {receipt.Partition}, offset {receipt.Offset}, instead "
                        + $"of {expectedValue}. Before it, another reader finds "
                        + $"{await LastBeforeAsync(receipt, IsolationLevel.ReadCommitted)}, and among all records "
                        + $"{await LastBeforeAsync(receipt, IsolationLevel.ReadUncommitted)}.");
                }

                seen[receipt.Key!] = number;
            }
        }

        Assert.Empty(await reader.PollAsync(TimeSpan.FromSeconds(1)));
        Assert.Equal(expected.OrderBy(static pair => pair.Key), seen.OrderBy(static pair => pair.Key));
    }

    /// <summary>Tells a fault of the reader from one of the application.</summary>
    private async Task<string> LastBeforeAsync(ConsumeResult<string, string> receipt, IsolationLevel isolation)
    {
        await using KafkaConsumer<string, string> reader = new(new ConsumerOptions(cluster.Client)
        {
            AutoOffsetReset = AutoOffsetReset.Earliest,
            IsolationLevel = isolation,
        });
        reader.Assign([receipt.Partition]);
        string last = "nothing";
        for (long began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < Patience;)
        {
            foreach (ConsumeResult<string, string> found in await reader.PollAsync(TimeSpan.FromSeconds(1)))
            {
                if (found.Offset >= receipt.Offset)
                {
                    return last;
                }

                last = found.Key == receipt.Key ? $"{found.Value} at {found.Offset}" : last;
            }
        }

        return $"{last}, and not the record itself";
    }
}
