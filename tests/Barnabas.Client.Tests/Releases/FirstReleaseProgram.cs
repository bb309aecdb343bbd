#pragma warning disable CS0618 // What this program uses is obsolete now, and must still work.
using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>
/// A program for the client of release bb739c8b. It compiles against that release too: never adapt it to a later one.
/// </summary>
internal static class FirstReleaseProgram
{
    public static async Task<List<string>> RunAsync(string server, CancellationToken cancellation)
    {
        List<string> output = [];
        Dictionary<string, string> properties = new()
        {
            ["bootstrap.servers"] = server,
            ["key.serializer"] = "StringSerializer",
            ["auto.offset.reset"] = "none",
        };
        await using KafkaAdmin admin = new(AdminOptions.FromProperties(properties, out _));
        (await admin.CreateTopicsAsync([new NewTopic("old") { Partitions = 1 }], false, cancellation))[0]
            .ThrowIfFailed();

        ProducerOptions producing = ProducerOptions.FromProperties(properties, out IReadOnlyList<string> ignored);
        output.Add($"ignored: {string.Join(' ', ignored)}");
        BrokerAddress[] servers = [BrokerAddress.Parse(server)];
        await using (KafkaProducer producer = new(producing with { BootstrapServers = servers }))
        {
            ProducerRecord record = new("old") { Key = null, Value = Encoding.UTF8.GetBytes("tea") };
            ReadOnlyMemory<byte>? key = record.Key;
            ReadOnlyMemory<byte>? value = record.Value;
            RecordMetadata written = await producer.ProduceAsync(record, cancellation);
            output.Add($"written: key {key.HasValue}, {value?.Length} bytes at {written.Offset.Value}");
            await producer.EnqueueAsync(record with { Value = Encoding.UTF8.GetBytes("milk") }, cancellation);
            await producer.FlushAsync(cancellation);
        }

        output.Add($"reset: {ConsumerOptions.FromProperties(properties, out _).OffsetReset}");
        List<IPartitionAssignor> assignors = [new FirstMemberAssignor(), new RangeAssignor()];
        ConsumerOptions consuming = new()
        {
            BootstrapServers = new List<BrokerAddress>(servers),
            GroupId = "readers",
            OffsetReset = OffsetReset.Earliest,
            Assignors = assignors,
        };
        GroupMember member = new() { MemberId = "m", Topics = ["old"] };
        Dictionary<string, int> counts = new() { ["old"] = 3 };
        output.Add($"assigned: {consuming.Assignors[1].Assign(counts, [member])["m"].Count}");

        await using KafkaConsumer consumer = new(consuming);
        consumer.Subscribe(["old"]);
        await foreach (ConsumeResult record in consumer.ConsumeAsync(cancellation))
        {
            output.Add($"read: {Encoding.UTF8.GetString(record.Value!.Value.Span)}");
            if (record.Offset.Value == 1)
            {
                break;
            }
        }

        await consumer.CommitAsync(cancellation);
        foreach (GroupListing group in await admin.ListGroupsAsync(cancellation))
        {
            output.Add($"{group.GroupId}: {(await admin.DescribeGroupAsync(group.GroupId, cancellation)).Protocol}");
        }

        return output;
    }

    private sealed class FirstMemberAssignor : IPartitionAssignor
    {
        public string Name => "first";

        public byte[]? DescribeMember(IReadOnlyCollection<TopicPartition> owned, int generation) => null;

        public IReadOnlyDictionary<string, IReadOnlyList<TopicPartition>> Assign(
            IReadOnlyDictionary<string, int> partitionCounts, IReadOnlyList<GroupMember> members) =>
            new Dictionary<string, IReadOnlyList<TopicPartition>>
            {
                [members[0].MemberId] = [new TopicPartition("old", 0)],
            };
    }
}
