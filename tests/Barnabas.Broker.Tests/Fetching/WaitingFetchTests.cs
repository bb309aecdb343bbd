using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>A fetch that waits counts what arrives, and reads when that may be enough.</summary>
public sealed class WaitingFetchTests
{
    private const int MinBytes = 20_000;

    [Fact]
    public void A_waiting_fetch_reads_no_file_before_enough_has_arrived()
    {
        FaultyDisk disk = null!;
        using TestNode node = TestNode.Start(disk: real => disk = new FaultyDisk(real));
        node.CreateTopic("a");
        using RawConnection producer = node.Connect();
        using RawConnection consumer = node.Connect();
        Produce(producer, "first");
        long start = disk.SegmentReads;
        consumer.Send(Wire.Frame(Wire.Fetch("a", 0, maxWaitMs: 60_000, minBytes: MinBytes), 12));
        Assert.True(SpinWait.SpinUntil(() => disk.SegmentReads > start, TimeSpan.FromSeconds(30)), "it never looked");
        long before = disk.SegmentReads;
        for (int i = 0; i < 20; i++)
        {
            Produce(producer, "a little");
        }

        Assert.Equal(before, disk.SegmentReads);
        Produce(producer, new string('x', MinBytes));
        FetchResponse answer = Wire.Decode<FetchResponse>(consumer.Receive()!, 12);
        Assert.True(answer.Responses[0].Partitions[0].Records!.Value.Length >= MinBytes);
        Assert.True(disk.SegmentReads > before);
    }

    /// <summary>A client that saw the end of a log go back would compute a negative lag.</summary>
    [Fact]
    public void A_request_behind_a_waiting_fetch_sees_what_the_fetch_saw()
    {
        using TestNode node = TestNode.Start(reactors: 1);
        node.CreateTopic("a");
        using RawConnection producer = node.Connect();
        using RawConnection consumer = node.Connect();
        ListOffsetsRequest latest = new() { ReplicaId = -1 };
        latest.Topics.Add(new() { Name = "a", Partitions = [new() { Timestamp = -1, CurrentLeaderEpoch = -1 }] });
        consumer.Send([.. Wire.Frame(Wire.Fetch("a", 0, maxWaitMs: 60_000), 12), .. Wire.Frame(latest, 7)]);
        Assert.True(SpinWait.SpinUntil(() => node.Broker.Traffic.FetchesParked.Value > 0, TimeSpan.FromSeconds(30)));

        Produce(producer, "first");

        Assert.Equal(1, Wire.Decode<FetchResponse>(consumer.Receive()!, 12).Responses[0].Partitions[0].HighWatermark);
        Assert.Equal(1, Wire.Decode<ListOffsetsResponse>(consumer.Receive()!, 7).Topics[0].Partitions[0].Offset);
    }

    /// <summary>Requests of a session are short, but each waits for all its partitions.</summary>
    [Fact]
    public void A_connection_is_not_read_from_while_its_fetches_hold_much_memory()
    {
        const int partitions = 200;
        using TestNode node = TestNode.Start("barnabas.connection.in.flight.max.bytes=65536", reactors: 1);
        node.CreateTopic("a", partitions);
        using RawConnection consumer = node.Connect();
        FetchRequest first = Wire.Fetch("a", 0);
        first.SessionEpoch = 0;
        for (int partition = 1; partition < partitions; partition++)
        {
            first.Topics[0].Partitions.Add(Wire.Fetch("a", 0, partition: partition).Topics[0].Partitions[0]);
        }

        int session = consumer.Ask<FetchResponse>(first, 12).SessionId;
        Assert.NotEqual(0, session);
        for (int epoch = 1; epoch <= 20; epoch++)
        {
            FetchRequest next = Wire.Fetch("a", 0, maxWaitMs: 60_000);
            (next.SessionId, next.SessionEpoch) = (session, epoch);
            next.Topics.Clear();
            consumer.Send(Wire.Frame(next, 12));
        }

        Assert.True(SpinWait.SpinUntil(() => node.Broker.Traffic.FetchesParked.Value > 0, TimeSpan.FromSeconds(30)));
        using RawConnection other = node.Connect();
        for (int turn = 0; turn < 20; turn++)
        {
            other.Ask<FetchResponse>(Wire.Fetch("a", 0), 12);
        }

        Assert.InRange(node.Broker.Traffic.FetchesParked.Value, 1, 3);
    }

    private static void Produce(RawConnection connection, string value)
    {
        ProduceResponse answer = connection.Ask<ProduceResponse>(Wire.Produce("a", TestBatch.Of(value)), 9);
        Assert.Equal((short)ErrorCode.None, answer.Responses[0].PartitionResponses[0].ErrorCode);
    }
}
