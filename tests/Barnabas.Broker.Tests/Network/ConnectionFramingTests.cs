using System.Buffers.Binary;
using Barnabas.Kernel;

namespace Barnabas.Broker.Tests;

/// <summary>Requests that arrive in pieces, and the memory for them.</summary>
public sealed class ConnectionFramingTests : ScriptedConnection
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(7)]
    [InlineData(100)]
    public void Frames_split_into_pieces_of_any_size_are_the_same_frames(int piece)
    {
        Open();
        byte[] stream = [.. Enumerable.Range(0, 5).SelectMany(static n => Request($"now:{n * 10}", n))];
        foreach (byte[] bytes in stream.Chunk(piece))
        {
            Transport.Arrive(bytes);
        }

        AssertReplies(0, 1, 2, 3, 4);
    }

    [Fact]
    public void Two_frames_split_at_every_byte()
    {
        byte[] stream = [.. Request("now:1", 1), .. Request("now:2", 2)];
        for (int at = 1; at < stream.Length; at++)
        {
            Open();
            Transport.Arrive(stream.AsSpan(0, at));
            Transport.Arrive(stream.AsSpan(at));
            AssertReplies(1, 2);
            Connection.Close();
            Transport.Settle();
        }
    }

    [Theory]
    [InlineData(200_000)]
    [InlineData(262_000)]
    [InlineData(300_000)]
    [InlineData(3_000_000)]
    public void Large_frames_between_small_ones(int padding)
    {
        Open();
        byte[] stream =
        [
            .. Request("now:1", 1), .. Request("now:1", 2, padding),
            .. Request("now:1", 3), .. Request("now:1", 4, padding),
        ];
        foreach (byte[] bytes in stream.Chunk(10_007))
        {
            Transport.Arrive(bytes);
        }

        AssertReplies(1, 2, 3, 4);
    }

    [Fact]
    public void A_frame_that_trickles_in_is_not_copied_for_each_byte()
    {
        Open();
        byte[] frame = Request("now:1", 1, padding: 100_000);
        foreach (byte[] bytes in frame.AsSpan(0, 20_000).ToArray().Chunk(1))
        {
            Transport.Arrive(bytes);
        }

        // One buffer that doubles: what is held never exceeds twice what came.
        Assert.InRange(Pool.RentedBytes, 20_000, 40_000);
        Transport.Arrive(frame.AsSpan(20_000));
        AssertReplies(1);
    }

    [Theory]
    [InlineData(300_000, 300_000, 512 << 10)]
    [InlineData(300_000, 3_000_000, 512 << 10)]
    [InlineData(300_000, 1000, BufferPool.BufferBytesMin)]
    [InlineData(5_000_000, 5_000_000, BufferPool.BufferBytesMin)]
    public void A_frame_gets_as_much_room_as_an_earlier_one_while_memory_is_plentiful(int first, int second, int room)
    {
        Open();
        Transport.Arrive(Request("now:1", 1, first));
        byte[] frame = Request("now:2", 2, second);
        Transport.Arrive(frame.AsSpan(0, 100));
        Assert.Equal(room, Pool.RentedBytes);
        Transport.Arrive([.. frame.AsSpan(100), .. Request("now:3", 3)]);
        AssertReplies(1, 2, 3);
    }

    [Fact]
    public void M2_an_announced_length_costs_nothing()
    {
        Open();
        byte[] announced = new byte[8];
        BinaryPrimitives.WriteInt32BigEndian(announced, 100 << 20);
        Transport.Arrive(announced);
        Assert.Equal(BufferPool.BufferBytesMin, Pool.RentedBytes);
    }

    [Fact]
    public void Without_memory_for_a_frame_the_connection_waits_and_ends_if_nobody_gives_any()
    {
        Open();
        Announce(megabytes: 15);
        Assert.False(Connection.IsClosed);
        Assert.False(Transport.WantsReadable);

        Pass(PartialRequests.StalledAfter - TimeSpan.FromMilliseconds(100));
        Assert.False(Connection.IsClosed);
        Pass(TimeSpan.FromMilliseconds(200));

        Assert.True(Connection.IsClosed);
        Assert.Equal(1, Counters.OutOfMemory.Value);
        Assert.Equal(0, Pool.RentedBytes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Who_needs_memory_gets_that_of_a_silent_connection(bool trickles)
    {
        Open();
        Announce(megabytes: 6);
        (Connection silent, ScriptedTransport silentTransport) = (Connection, Transport);
        for (int second = 0; second < 3; second++)
        {
            Reactor.Advance(TimeSpan.FromSeconds(1));
            silentTransport.Arrive(trickles ? [1] : []);
        }

        Open();
        Transport.Arrive(Request("now:1", 1, padding: 6 << 20));
        Assert.Empty(Transport.TakeFrames());
        Pass(TimeSpan.FromMilliseconds(100));

        Assert.True(silent.IsClosed);
        silentTransport.Settle();
        AssertReplies(1);
    }
}
