using System.Collections.Concurrent;
using Barnabas.Client.Testing;
using Barnabas.Kernel;

namespace Barnabas.Client.Hosting.Tests;

/// <summary>A worker on three brokers, which is started again whenever a job has ended it.</summary>
public sealed class ShareCrashTests
{
    private const int Jobs = 12;
    private const int Partitions = 3;

    [Theory]
    [InlineData(4)]
    [InlineData(0, 4, 11)]
    public async Task Jobs_that_end_their_worker_take_no_others_with_them(params int[] fatal)
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new EmbeddedClusterOptions
        {
            Properties = new Dictionary<string, string>
            {
                ["group.share.min.heartbeat.interval.ms"] = "100",
                ["group.share.heartbeat.interval.ms"] = "100",
            },
        });
        await CreateJobsAsync(cluster);
        ConcurrentDictionary<int, bool> done = new();
        using CancellationTokenSource stop = new(TimeSpan.FromMinutes(2));
        while (!stop.IsCancellationRequested)
        {
            await using KafkaShareConsumer<Null, int> worker =
                new(new ShareConsumerOptions { BootstrapServers = cluster.BootstrapServers, GroupId = "g" });
            worker.Subscribe("t");
            await worker.ForEachAsync(HandleAsync, Jobs, stop.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing
                    | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        Assert.Equal(Enumerable.Range(0, Jobs).Except(fatal), done.Keys.Order());

        async ValueTask HandleAsync(SharedRecord<Null, int> job, CancellationToken cancellation)
        {
            await Task.Delay(100, cancellation);
            if (fatal.Contains(job.Record.Value))
            {
                throw new InvalidOperationException();
            }

            await Task.Delay(300, cancellation);
            done[job.Record.Value] = true;
            if (done.Count == Jobs - fatal.Length)
            {
                await stop.CancelAsync();
            }
        }
    }

    private static async Task CreateJobsAsync(EmbeddedCluster cluster)
    {
        await cluster.CreateTopicAsync("t", Partitions);
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = cluster.BootstrapServers });
        (await admin.AlterConfigsAsync(
            new ConfigResource(ConfigResourceType.Group, "g"),
            [new ConfigAlteration("share.auto.offset.reset", ConfigOperation.Set, "earliest")])).ThrowIfFailed();
        await using KafkaProducer<Null, int> producer =
            new(new ProducerOptions { BootstrapServers = cluster.BootstrapServers });
        for (int job = 0; job < Jobs; job++)
        {
            await producer.ProduceAsync(
                new ProducerRecord<Null, int>("t", default, job) { Partition = job % Partitions });
        }
    }
}
