using System.Diagnostics;

namespace Barnabas.Client.Tests;

/// <summary>
/// Groups whose members are of different makes: whichever leads, both go by the same assignment, and each record is
/// read by one of them.
/// </summary>
[Trait("Category", "Peer")]
[Collection(PeerCollection.Name)]
[Trait("Suite", "Interop")]
public sealed class MixedGroupTests(PeerBroker broker)
{
    private const int Records = 400;
    private readonly string _topic = $"mixed-{Guid.NewGuid():N}";

    [ForeignTheory("java")]
    [InlineData("RangeAssignor", true)]
    [InlineData("RangeAssignor", false)]
    [InlineData("CooperativeStickyAssignor", true)]
    [InlineData("CooperativeStickyAssignor", false)]
    public Task With_Java(string strategy, bool weLead) => ShareAsync(
        "java", strategy, strategy == "RangeAssignor" ? new RangeAssignor() : new CooperativeStickyAssignor(), weLead);

    [ForeignTheory("librdkafka")]
    [InlineData("range", true)]
    [InlineData("range", false)]
    [InlineData("cooperative-sticky", true)]
    [InlineData("cooperative-sticky", false)]
    public Task With_librdkafka(string strategy, bool weLead) => ShareAsync(
        "librdkafka", strategy, strategy == "range" ? new RangeAssignor() : new CooperativeStickyAssignor(), weLead);

    [ForeignTheory("kafkajs")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task With_kafkajs(bool weLead)
    {
        await KafkaJs.InstallAsync();
        await ShareAsync("kafkajs", "", new RoundRobinAssignor { Name = "RoundRobinAssigner" }, weLead);
    }

    private async Task ShareAsync(string kind, string strategy, IGroupAssignor assignor, bool weLead)
    {
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = broker.Address });
        (await admin.CreateTopicsAsync([new NewTopic(_topic) { Partitions = 4 }]))[0].ThrowIfFailed();
        await ProduceAsync("early");
        HashSet<string> ours = [];
        await using KafkaConsumer<string, string> consumer = new(new ConsumerOptions
        {
            BootstrapServers = broker.Address,
            GroupId = _topic,
            Assignors = [assignor],
            AutoOffsetReset = AutoOffsetReset.Earliest,
            HeartbeatInterval = TimeSpan.FromMilliseconds(500),
        });
        bool isMember = weLead;
        if (weLead)
        {
            consumer.Subscribe(_topic);
            await UntilAsync(() => consumer.Assignment.Count == 4);
        }

        await using ForeignMember theirs = ForeignMember.Start(kind, broker.Address, _topic, _topic, strategy);
        if (!weLead)
        {
            await UntilAsync(() => theirs.Values.Any());
            consumer.Subscribe(_topic);
            isMember = true;
        }

        await UntilAsync(() => consumer.Assignment.Count == 2);
        // Both are reading now: what comes from here on goes to one of them alone.
        await ProduceAsync("late");
        await UntilAsync(() => ours.Union(theirs.Values).Count() == 2 * Records);
        Assert.DoesNotContain(theirs.Values, value => value.StartsWith("late") && ours.Contains(value));
        Assert.Contains(theirs.Values, static value => value.StartsWith("late"));
        Assert.Contains(ours, static value => value.StartsWith("late"));

        async Task UntilAsync(Func<bool> isSo)
        {
            Stopwatch watch = Stopwatch.StartNew();
            while (!isSo())
            {
                Assert.True(
                    watch.Elapsed < TimeSpan.FromSeconds(60),
                    $"not within a minute; we have {string.Join(',', consumer.Assignment)}, {ours.Count} records");
                if (isMember)
                {
                    ours.UnionWith((await consumer.PollAsync(TimeSpan.FromMilliseconds(50))).Select(r => r.Value!));
                }
                else
                {
                    await Task.Delay(50);
                }
            }
        }
    }

    private async Task ProduceAsync(string prefix)
    {
        await using KafkaProducer<string, string> producer = new(
            new ProducerOptions { BootstrapServers = broker.Address });
        for (int i = 0; i < Records; i++)
        {
            await producer.EnqueueAsync(_topic, $"key-{i % 17}", $"{prefix}-{i}");
        }
    }
}
