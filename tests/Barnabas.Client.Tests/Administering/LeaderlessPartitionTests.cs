using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

/// <summary>A topic with two partitions, of which the second has no leader.</summary>
public sealed class LeaderlessPartitionTests
{
    private static readonly TopicPartition Led = new("t", 0);
    private static readonly TopicPartition Leaderless = new("t", 1);

    private static readonly Dictionary<TopicPartition, OffsetSpec> Ends =
        new() { [Leaderless] = OffsetSpec.Latest, [Led] = OffsetSpec.Latest };

    [Fact]
    public Task It_does_not_hide_the_offsets_of_the_others() => RunAsync(async admin =>
    {
        OffsetLookup lookup = await admin.LookUpOffsetsAsync(Ends, default);
        Assert.Equal((Led, 7L), (lookup.Found.Single().Key, lookup.Found.Single().Value.Offset?.Value ?? -1));
        Assert.Equal(
            (Leaderless, ErrorCode.LeaderNotAvailable),
            (lookup.Failed.Single().Key, lookup.Failed.Single().Value.ErrorCode));
    });

    [Fact]
    public Task Who_needs_all_offsets_gets_its_error() => RunAsync(async admin =>
    {
        KafkaException error = await Assert.ThrowsAsync<KafkaException>(() => admin.ListOffsetsAsync(Ends));
        Assert.Equal(ErrorCode.RequestTimedOut, error.ErrorCode);
        Assert.Contains("t-1 has no known leader", error.Message, StringComparison.Ordinal);
    });

    [Fact]
    public Task It_does_not_hide_that_records_of_the_others_are_deleted() => RunAsync(async admin =>
    {
        IReadOnlyList<DeletedRecords> deleted = await admin.DeleteRecordsAsync(
            new Dictionary<TopicPartition, Offset> { [Leaderless] = new(5), [Led] = new(5) });
        Assert.Equal(
            [
                new DeletedRecords(Led, new Offset(5), ErrorCode.None),
                new DeletedRecords(Leaderless, Offset.None, ErrorCode.LeaderNotAvailable),
            ],
            deleted.OrderBy(static records => records.Partition.Partition));
    });

    private static async Task RunAsync(Func<KafkaAdmin, Task> test)
    {
        await using FakePeer peer = new();
        HastyClock clock = new();
        Task serving = ServeAsync(peer, clock);
        await using (KafkaAdmin admin = new(new AdminOptions(peer.Options)
        {
            Time = clock,
            CallTimeout = TimeSpan.FromMinutes(1),
            RequestTimeout = TimeSpan.FromHours(1),
        }))
        {
            await test(admin);
        }

        await serving;
    }

    /// <summary>
    /// Answers until the client closes its connection to the broker. The call times out once the partition with a
    /// leader was asked for.
    /// </summary>
    private static async Task ServeAsync(FakePeer peer, HastyClock clock)
    {
        // The first connection is to an address, the second to the broker whose id is then known.
        await peer.AcceptAsync();
        await peer.AnswerAsync(await peer.ReceiveAsync(), Metadata(peer));
        await peer.AcceptAsync();
        bool isAsked = false;
        try
        {
            while (true)
            {
                FakePeer.Request request = await peer.ReceiveAsync();
                await peer.AnswerAsync(request, request.Key switch
                {
                    ApiKey.ListOffsets => Offsets(),
                    ApiKey.DeleteRecords => Deleted(),
                    _ => Metadata(peer),
                });
                isAsked |= request.Key != ApiKey.Metadata;
                if (isAsked)
                {
                    clock.Skip(TimeSpan.FromMinutes(2));
                }
            }
        }
        catch (IOException)
        {
            // The test is over.
        }
    }

    private static MetadataResponse Metadata(FakePeer peer)
    {
        MetadataResponse response = new() { ControllerId = 1 };
        response.Brokers.Add(new MetadataResponse.MetadataResponseBroker
        {
            NodeId = 1,
            Host = peer.Address.Host,
            Port = peer.Address.Port,
        });
        MetadataResponse.MetadataResponseTopic topic = new() { Name = Led.Topic };
        topic.Partitions.Add(new MetadataResponse.MetadataResponsePartition { PartitionIndex = 0, LeaderId = 1 });
        topic.Partitions.Add(new MetadataResponse.MetadataResponsePartition
        {
            PartitionIndex = 1,
            LeaderId = -1,
            ErrorCode = (short)ErrorCode.LeaderNotAvailable,
        });
        response.Topics.Add(topic);
        return response;
    }

    private static ListOffsetsResponse Offsets()
    {
        ListOffsetsResponse.ListOffsetsTopicResponse topic = new() { Name = Led.Topic };
        topic.Partitions.Add(new ListOffsetsResponse.ListOffsetsPartitionResponse { PartitionIndex = 0, Offset = 7 });
        ListOffsetsResponse response = new();
        response.Topics.Add(topic);
        return response;
    }

    private static DeleteRecordsResponse Deleted()
    {
        DeleteRecordsResponse.DeleteRecordsTopicResult topic = new() { Name = Led.Topic };
        topic.Partitions.Add(new DeleteRecordsResponse.DeleteRecordsPartitionResult
        {
            PartitionIndex = 0,
            LowWatermark = 5,
        });
        DeleteRecordsResponse response = new();
        response.Topics.Add(topic);
        return response;
    }

    /// <summary>The system's clock, which the test moves on.</summary>
    private sealed class HastyClock : TimeProvider
    {
        private long _skipped;

        public void Skip(TimeSpan time) =>
            Interlocked.Add(ref _skipped, (long)(time.TotalSeconds * TimestampFrequency));

        public override long GetTimestamp() => System.GetTimestamp() + Interlocked.Read(ref _skipped);
    }
}
