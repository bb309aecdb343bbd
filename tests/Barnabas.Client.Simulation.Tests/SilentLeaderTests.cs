using Barnabas.Kernel;
using Barnabas.Simulation;
using Barnabas.Simulation.Tests;

namespace Barnabas.Client.Simulation.Tests;

/// <summary>Clients with default options while the machine of a leader hangs. Times are virtual.</summary>
[Collection(nameof(ClientMachine))]
public sealed class SilentLeaderTests
{
    private const string Topic = "orders";

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true, 0)]
    [InlineData(true, true, 0)]
    public Task Clients_follow_the_cluster_to_the_new_leader(bool isController, bool isDetected, int voters = 3) =>
        // Not a thread of the pool: that belongs to the client.
        Task.Factory.StartNew(
            () => Run(isController, isDetected, voters),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

    private static void Run(bool isController, bool isDetected, int voters)
    {
        SimulatedWorld world = new(1);
        ClusterLayout layout = new(voters, 0, 3 - voters)
        {
            ZooKeepers = voters == 0 ? 1 : 0,
            Properties = $"barnabas.death.detection.enable={isDetected}",
        };
        SimulatedCluster cluster = new(world, layout, new Findings(world));
        ClientMachine machine = new(world);
        cluster.Revive();
        Assert.True(cluster.Settle(cluster.IsWhole, "start"));
        SimulatedBroker leader = cluster.Nodes.First(node => node.Gauges.IsActiveController == isController);

        Task<(TimeSpan Written, TimeSpan Read)> clients = null!;
        machine.Run(() => clients = UseAsync(machine, machine.Options(cluster), leader));
        Assert.True(cluster.Settle(() => clients.IsCompleted, "serve"));

        // Without the detection the broker is fenced after 9 s. The request timeout is 30 s.
        (TimeSpan written, TimeSpan read) = clients.Result;
        Assert.InRange(written.TotalSeconds, 0.4, isDetected ? 1 : 13);
        Assert.InRange(read.TotalSeconds, 0.4, isDetected ? 1.3 : 13);
    }

    private static async Task<(TimeSpan, TimeSpan)> UseAsync(
        ClientMachine machine, ClientOptions options, SimulatedBroker leader)
    {
        await using KafkaAdmin admin = new(new AdminOptions(options));
        int[] replicas = [.. Enumerable.Range(1, 3).OrderBy(id => id != leader.Id)];
        await admin.CreateTopicsAsync([new NewTopic(Topic) { Assignment = [replicas] }]);
        await Task.Delay(TimeSpan.FromSeconds(7), machine.Time);

        await using KafkaProducer<Null, long> producer = new(new ProducerOptions(options));
        await using KafkaConsumer<Null, long> consumer =
            new(new ConsumerOptions(options) { AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Assign([new TopicPartition(Topic, 0)]);
        await producer.ProduceAsync(new ProducerRecord<Null, long>(Topic, default, 1));
        Assert.Equal(1, Assert.Single(await consumer.PollAsync(TimeSpan.FromMinutes(1))).Value);

        machine.Call(leader.Node.Pause);
        long start = machine.Time.GetTimestamp();
        var polled = consumer.PollAsync(TimeSpan.FromMinutes(1));
        await producer.ProduceAsync(new ProducerRecord<Null, long>(Topic, default, 2));
        TimeSpan written = machine.Time.GetElapsedTime(start);
        Assert.Equal(2, Assert.Single(await polled).Value);
        machine.Call(leader.Node.Resume);
        return (written, machine.Time.GetElapsedTime(start));
    }
}
