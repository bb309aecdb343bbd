using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>Consumers that are closed or cancelled at an awkward moment, with both group protocols.</summary>
[Trait("Category", "Peer")]
[Collection(PeerCollection.Name)]
public sealed class ConsumerLifeTests(PeerBroker broker)
{
    private readonly string _topic = $"life-{Guid.NewGuid():N}";

    [PeerTheory]
    [GroupProtocols]
    public async Task Disposing_during_a_poll_ends_it_and_leaves_the_group_at_once(GroupProtocol protocol)
    {
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = broker.Address });
        await admin.CreateTopicsAsync([new NewTopic(_topic) { Partitions = 2 }]);
        ConsumerOptions options = Options(protocol);
        KafkaConsumer first = new(options);
        first.Subscribe(_topic);
        await UntilAsync(async () =>
        {
            await first.PollAsync(TimeSpan.FromMilliseconds(50));
            return first.Assignment.Count == 2;
        });

        Task<IReadOnlyList<ConsumeResult>> poll = first.PollAsync(TimeSpan.FromMinutes(1)).AsTask();
        await Task.WhenAll(first.DisposeAsync().AsTask(), first.DisposeAsync().AsTask());
        await Assert.ThrowsAsync<ObjectDisposedException>(() => poll);
        await Assert.ThrowsAsync<ObjectDisposedException>(async () => await first.PollAsync(TimeSpan.Zero));

        // Were the first still a member, its session would hold the partitions for 45 s.
        await using KafkaConsumer second = new(options);
        second.Subscribe(_topic);
        await UntilAsync(async () =>
        {
            await second.PollAsync(TimeSpan.FromMilliseconds(50));
            return second.Assignment.Count == 2;
        });
    }

    [PeerTheory]
    [GroupProtocols]
    public async Task Members_share_a_topic_and_nothing_is_lost_when_they_come_and_go(GroupProtocol protocol)
    {
        const int Count = 600;
        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = broker.Address });
        await admin.CreateTopicsAsync([new NewTopic(_topic) { Partitions = 6 }]);
        await using KafkaProducer<int, int> producer = new(new ProducerOptions { BootstrapServers = broker.Address });
        List<int> seen = [];
        List<KafkaConsumer<int, int>> members = [NewMember(protocol)];
        for (int i = 0; i < Count; i++)
        {
            await producer.EnqueueAsync(_topic, i, i);
            if (i % 100 == 50)
            {
                members.Add(NewMember(protocol));
            }

            if (i % 200 == 150)
            {
                await members[0].DisposeAsync();
                members.RemoveAt(0);
            }

            foreach (KafkaConsumer<int, int> member in i % 10 == 0 ? members : [])
            {
                await PollAsync(member);
            }
        }

        await producer.FlushAsync();
        await UntilAsync(async () =>
        {
            foreach (KafkaConsumer<int, int> member in members)
            {
                await PollAsync(member);
            }

            return seen.Distinct().Count() == Count && members.Sum(member => member.Assignment.Count) == 6;
        });
        foreach (KafkaConsumer<int, int> member in members)
        {
            await member.CloseAsync();
        }

        async Task PollAsync(KafkaConsumer<int, int> member) => seen.AddRange(
            (await member.PollAsync(TimeSpan.FromMilliseconds(10))).Select(record => record.Value));
    }

    [PeerFact]
    public async Task A_deserialization_error_names_the_record_which_can_be_skipped()
    {
        ProducerOptions options = new() { BootstrapServers = broker.Address };
        await using (KafkaProducer<int, string> producer = new(options))
        {
            foreach (string value in (string[])["0001", "long", "longer", "0002"])
            {
                await producer.ProduceAsync(new ProducerRecord<int, string>(_topic, 1, value) { Partition = 0 });
            }
        }

        await using KafkaConsumer<int, int> consumer = new(Options(GroupProtocol.Classic));
        TopicPartition partition = new(_topic, 0);
        consumer.Assign([partition]);
        consumer.Seek(partition, Offset.Zero);
        List<Offset> read = [];
        RecordDeserializationException error = await Assert.ThrowsAsync<RecordDeserializationException>(async () =>
        {
            while (true)
            {
                read.AddRange((await consumer.PollAsync(TimeSpan.FromSeconds(5))).Select(record => record.Offset));
            }
        });
        Assert.Equal([new Offset(0), new Offset(1)], read);
        Assert.Equal((partition, new Offset(2), false), (error.Partition, error.Offset, error.IsKey));
        consumer.Seek(error.Partition, error.Offset + 1);
        Assert.Equal(new Offset(3), Assert.Single(await consumer.PollAsync(TimeSpan.FromSeconds(5))).Offset);
    }

    [PeerFact]
    public async Task Reading_can_begin_at_a_time()
    {
        await using (KafkaProducer<int, int> producer = new(new ProducerOptions { BootstrapServers = broker.Address }))
        {
            for (int i = 0; i < 10; i++)
            {
                await producer.ProduceAsync(
                    new ProducerRecord<int, int>(_topic, i, i) { Partition = 0, TimestampMs = 1_000_000 + i });
            }
        }

        await using KafkaConsumer<int, int> consumer = new(Options(GroupProtocol.Classic));
        consumer.Assign([new TopicPartition(_topic, 0)]);
        await consumer.SeekAsync(DateTimeOffset.FromUnixTimeMilliseconds(1_000_007));
        Assert.Equal([7, 8, 9], (await consumer.PollAsync(TimeSpan.FromSeconds(5))).Select(record => record.Value));
        await consumer.SeekAsync(DateTimeOffset.FromUnixTimeMilliseconds(2_000_000));
        Assert.Empty(await consumer.PollAsync(TimeSpan.FromMilliseconds(300)));
        Assert.Equal(new Offset(10), consumer.Position(new TopicPartition(_topic, 0)));
    }

    [PeerFact]
    public async Task Closing_commits_the_position_of_the_last_seek()
    {
        await using (KafkaProducer<int, int> producer = new(new ProducerOptions { BootstrapServers = broker.Address }))
        {
            for (int i = 0; i < 3; i++)
            {
                await producer.ProduceAsync(new ProducerRecord<int, int>(_topic, i, i) { Partition = 0 });
            }
        }

        TopicPartition partition = new(_topic, 0);
        await using (KafkaConsumer consumer = new(Options(GroupProtocol.Classic) with { PollRecordsMax = 1 }))
        {
            consumer.Assign([partition]);
            for (int i = 0; i < 3; i++)
            {
                Assert.Single(await consumer.PollAsync(TimeSpan.FromSeconds(5)));
            }

            consumer.Seek(partition, new Offset(1));
        }

        await using KafkaConsumer next = new(Options(GroupProtocol.Classic));
        Assert.Equal(new Offset(1), (await next.CommittedAsync([partition]))[partition].Offset);
    }

    private static async Task UntilAsync(Func<Task<bool>> isDone)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        while (!await isDone())
        {
            limit.Token.ThrowIfCancellationRequested();
        }
    }

    private KafkaConsumer<int, int> NewMember(GroupProtocol protocol)
    {
        KafkaConsumer<int, int> member = new(Options(protocol));
        member.Subscribe(_topic);
        return member;
    }

    private ConsumerOptions Options(GroupProtocol protocol)
    {
        ConsumerOptions options = new()
        {
            BootstrapServers = broker.Address,
            GroupId = $"{_topic}-group",
            GroupProtocol = protocol,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            RetryBackoff = TimeSpan.FromMilliseconds(20),
        };
        return protocol == GroupProtocol.Classic
            ? options with { HeartbeatInterval = TimeSpan.FromMilliseconds(500) }
            : options;
    }
}
