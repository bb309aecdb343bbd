using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Simulation;

namespace Barnabas.Client.Testing.Tests;

/// <summary>
/// The broker as it runs on Windows and macOS: transport and disk of the class library alone, and the rules of Windows
/// for open files.
/// </summary>
public sealed class OtherSystemsTests
{
    private WindowsDisk _disk = null!;

    [Fact]
    public async Task A_topic_is_written_read_and_deleted_without_Linux()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync(
            new Dictionary<string, string> { ["log.segment.bytes"] = "1048576", ["num.partitions"] = "2" }, Create);
        await using KafkaProducer<string, byte[]> producer = new(new ProducerOptions
        {
            BootstrapServers = kafka.BootstrapServers,
            Compression = CompressionType.Lz4,
        });
        await FillAsync(producer, 0);
        await kafka.StopAsync();
        // Otherwise its directory could not be deleted.
        Assert.Empty(_disk.OpenFiles);
        await kafka.StartAgainAsync();
        await FillAsync(producer, 20);
        Assert.Equal(40, await CountAsync(kafka));

        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = kafka.BootstrapServers });
        (await admin.DeleteTopicsAsync(["parcels"]))[0].ThrowIfFailed();
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(20));
        while (_disk.DirectoriesRenamed < 2 && kafka.Problems.Count == 0)
        {
            await Task.Delay(20, limit.Token);
        }

        Assert.True(kafka.Problems.Count == 0, string.Join('\n', kafka.Problems));
    }

    [Fact]
    public async Task A_topic_that_differs_only_in_case_is_refused()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync(new Dictionary<string, string>(), Create);
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = kafka.BootstrapServers });
        var together = await admin.CreateTopicsAsync([new NewTopic("parcels"), new NewTopic("Parcels")]);
        var later = await admin.CreateTopicsAsync([new NewTopic("PARCELS"), new NewTopic("__Cluster_metadata")]);

        together[0].ThrowIfFailed();
        Assert.All(together.Skip(1).Concat(later), static result => Assert.Contains(
            "ignores case",
            Assert.ThrowsAny<KafkaException>(() => result.ThrowIfFailed()).Message,
            StringComparison.Ordinal));
    }

    private static async Task FillAsync(KafkaProducer<string, byte[]> producer, int first)
    {
        foreach (int number in Enumerable.Range(first, 20))
        {
            byte[] parcel = new byte[200_000];
            new Random(number).NextBytes(parcel);
            await producer.ProduceAsync("parcels", $"{number}", parcel);
        }
    }

    private static async Task<int> CountAsync(EmbeddedBroker kafka)
    {
        await using KafkaConsumer<string, byte[]> consumer = new(new ConsumerOptions
        {
            BootstrapServers = kafka.BootstrapServers,
            GroupId = "postmen",
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });
        consumer.Subscribe("parcels");
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        int count = 0;
        while (count < 40)
        {
            count += (await consumer.PollAsync(TimeSpan.FromSeconds(1), limit.Token)).Count;
        }

        return count;
    }

    private (NodeSeams Seams, IDisposable Owner) Create(TransportOptions options)
    {
        PlatformSeams platform = PlatformSeams.CreatePortable(options);
        _disk = new WindowsDisk(platform.Seams.Disk);
        return (platform.Seams with { Disk = new ReopeningDisk(_disk) }, platform);
    }
}
