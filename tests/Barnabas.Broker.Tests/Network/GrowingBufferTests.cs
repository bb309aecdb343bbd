using Barnabas.Kernel;

namespace Barnabas.Broker.Tests;

public sealed class GrowingBufferTests
{
    private readonly BufferPool _pool = new(new BufferPoolOptions { TrackLeases = true });

    [Fact]
    public void A_large_content_is_copied_in_parts_while_more_is_written_behind_it()
    {
        const int Length = (2 * GrowingBuffer.CopyBytesMax) + 1000;
        GrowingBuffer buffer = default;
        buffer.Set(Rent(Length));
        buffer.Lease.Span[..Length].Fill(1);
        BufferLease larger = Rent(2 * Length);
        larger.Span.Clear();

        buffer.MoveTo(larger, Length);
        buffer.Lease.Span[Length] = 2;
        Assert.Equal(GrowingBuffer.CopyBytesMax, buffer.Lease.Span.IndexOf((byte)0));
        Assert.True(buffer.IsCopying);
        buffer.CopyMore();
        Assert.Equal(2 * GrowingBuffer.CopyBytesMax, buffer.Lease.Span.IndexOf((byte)0));
        buffer.CopyMore();

        Assert.False(buffer.IsCopying);
        Assert.Equal(Length, buffer.Lease.Span.IndexOf((byte)2));
        Assert.Single(_pool.Outstanding());
        buffer.Return();
        Assert.Empty(_pool.Outstanding());
    }

    [Fact]
    public void Both_buffers_are_returned_if_the_request_ends_during_the_copy()
    {
        GrowingBuffer buffer = default;
        buffer.Set(Rent(2 * GrowingBuffer.CopyBytesMax));
        buffer.MoveTo(Rent(4 * GrowingBuffer.CopyBytesMax), 2 * GrowingBuffer.CopyBytesMax);
        Assert.Equal(2, _pool.Outstanding().Count);
        buffer.Return();
        Assert.Empty(_pool.Outstanding());
    }

    [Fact]
    public void A_request_whose_last_bytes_arrive_during_the_copy_is_handled_without_further_ones()
    {
        TestReactor reactor = new();
        RequestDispatcher dispatcher = new(authorizer: null);
        dispatcher.Add(new ScriptedHandler());
        ConnectionLimits limits = new();
        Acceptor acceptor = new(
            "PLAINTEXT",
            limits,
            new ConnectionQuota(limits),
            dispatcher,
            new ReactorWorkspaces([reactor], reactor),
            new PartialRequests(_pool),
            new ConnectionCounters(TimeProvider.System));
        ScriptedTransport transport = new(reactor);
        transport.Handler = acceptor.Accept(transport)!;
        // It grows from 32 to 64 MiB just before its end.
        transport.Arrive(ScriptedHandler.Ask("now:1", padding: 34 << 20));
        Assert.Empty(transport.TakeFrames());
        reactor.Run();
        Assert.Single(transport.TakeFrames());
        Assert.Empty(_pool.Outstanding());
    }

    private BufferLease Rent(int bytes)
    {
        Assert.True(_pool.TryRent(bytes, "test", out BufferLease lease));
        return lease;
    }
}
