using System.Buffers.Binary;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>Requests that are handled away from the reactor, over a scripted transport.</summary>
public sealed class LongRequestTests : IDisposable
{
    private readonly TestReactor _reactor = new();
    private readonly TestReactor _longRequests = new();
    private readonly LongHandler _handler = new();
    private readonly BufferPool _partials = new(new BufferPoolOptions { TrackLeases = true });
    private readonly ConnectionCounters _counters = new(TimeProvider.System);
    private readonly ScriptedTransport _transport;
    private readonly Connection _connection;

    public LongRequestTests()
    {
        RequestDispatcher dispatcher = new(authorizer: null);
        dispatcher.Add(_handler);
        dispatcher.Add(new BrokenBulkHandler());
        ConnectionLimits limits = new();
        Acceptor acceptor = new(
            "PLAINTEXT",
            limits,
            new ConnectionQuota(limits),
            dispatcher,
            new ReactorWorkspaces([_reactor], _longRequests, _ => _longRequests),
            new PartialRequests(_partials),
            _counters);
        _transport = new ScriptedTransport(_reactor);
        _connection = (Connection)acceptor.Accept(_transport)!;
        _transport.Handler = _connection;
    }

    public void Dispose()
    {
        _connection.Close();
        _transport.Settle();
        Run();
        Assert.Empty(_partials.Outstanding());
    }

    [Fact]
    public void The_reactor_neither_handles_nor_encodes_it_and_reads_no_further()
    {
        _transport.Arrive([.. Ask("long:1", 1), .. Ask("short", 2), .. Ask("long:1", 3)]);
        _reactor.Run();
        Assert.Equal(0, _handler.Handled);
        Assert.False(_transport.WantsReadable);

        _longRequests.Run();
        Assert.Equal(1, _handler.Handled);
        Run();
        AssertReplies(1, 2, 3);
        Assert.True(_transport.WantsReadable);
    }

    [Theory]
    [InlineData(20_000)]
    [InlineData(250_000)]
    [InlineData(3_000_000)]
    public void A_large_request_is_decoded_elsewhere_whatever_it_asks(int padding)
    {
        byte[] stream = [.. Ask("short", 1), .. Ask("short", 2, padding), .. Ask("short", 3)];
        foreach (byte[] bytes in stream.Chunk(100_000))
        {
            _transport.Arrive(bytes);
        }

        Assert.Equal(1, _handler.Handled);
        Run();
        AssertReplies(1, 2, 3);
        Assert.Empty(_partials.Outstanding());
    }

    [Fact]
    public void Its_reply_waits_for_those_before_it()
    {
        _transport.Arrive([.. Ask("park", 1), .. Ask("long:1", 2)]);
        Run();
        Assert.Empty(_transport.TakeFrames());
        _handler.Parked!.Reply(new ListGroupsResponse());
        Run();
        AssertReplies(1, 2);
    }

    /// <summary>Two replies behind a long one held more than a turn may, and it waited for them for ever.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_reply_in_pieces_is_followed_by_others(bool isSlow)
    {
        _transport.Window = isSlow ? 100_000 : long.MaxValue;
        _transport.Arrive([.. Ask("pieces:1000", 1), .. Ask("now:60000", 2), .. Ask("now:60000", 3)]);
        for (int turn = 0; turn < 100; turn++)
        {
            Run();
            _transport.Take(isSlow ? 20_000 : 0);
        }

        List<byte[]> replies = _transport.TakeFrames();
        Assert.Equal([1, 2, 3], replies.ConvertAll(static frame => BinaryPrimitives.ReadInt32BigEndian(frame)));
        Assert.Equal(5 + (1000 * LongHandler.PieceBytes), replies[0].Length);
    }

    [Fact]
    public void While_its_peer_takes_nothing_little_of_it_is_in_memory()
    {
        _transport.Window = 0;
        _transport.Arrive(Ask("pieces:100000", 1));
        Run();
        Assert.InRange(_handler.PiecesWritten, 100_000, 100_000 + (8 * LongReply.TurnBytes / LongHandler.PieceBytes));
    }

    [Theory]
    [InlineData("long:1")]
    [InlineData("pieces:1000")]
    [InlineData("throw")]
    public void Its_connection_may_end_at_any_step(string what)
    {
        _transport.Window = 70_000;
        _transport.Arrive(Ask(what, 1));
        for (int step = 0; step < 3 && what != "throw"; step++)
        {
            _longRequests.Drain();
            _reactor.Drain();
        }

        _connection.Close();
        _transport.Settle();
        if (what == "throw")
        {
            Assert.Throws<InvalidOperationException>(_longRequests.Run);
        }

        Run();
        Assert.True(_connection.IsClosed);
    }

    [Fact]
    public void A_handler_that_throws_ends_the_connection()
    {
        _transport.Arrive(Ask("throw", 1));
        Assert.Throws<InvalidOperationException>(_longRequests.Run);
        _reactor.Run();
        Assert.True(_transport.IsClosed);
    }

    [Fact]
    public void A_bulk_handler_that_throws_ends_the_connection_although_its_job_waits_on()
    {
        _transport.Arrive(Wire.Frame(new DescribeGroupsRequest(), 4));
        Assert.Throws<InvalidOperationException>(_longRequests.Run);
        _reactor.Run();
        Assert.True(_transport.IsClosed);
    }

    [Fact]
    public void A_large_body_that_cannot_be_read_ends_the_connection()
    {
        byte[] frame = Ask("short", 1, padding: 20_000);
        // The length of the first filter.
        frame.AsSpan(frame.Length - 20_000).Fill(0xff);
        _transport.Arrive(frame);
        Run();
        Assert.True(_transport.IsClosed);
        Assert.Equal(1, _counters.BadFrames.Value);
    }

    private static byte[] Ask(string what, int correlationId, int padding = 0) =>
        ScriptedHandler.Ask(what, correlationId, padding);

    private void Run()
    {
        while (_longRequests.Drain() + _reactor.Drain() > 0)
        {
        }
    }

    private void AssertReplies(params int[] correlationIds) => Assert.Equal(
        correlationIds,
        _transport.TakeFrames().Select(static frame => BinaryPrimitives.ReadInt32BigEndian(frame)));

    /// <summary>The first filter of a ListGroups says what it shall do.</summary>
    private sealed class LongHandler : MessageHandler<ListGroupsRequest>
    {
        public const int PieceBytes = 1000;

        public int Handled { get; private set; }

        public int PiecesWritten { get; set; }

        public Request? Parked { get; private set; }

        public override ApiKey Api => ApiKey.ListGroups;

        protected override AccessRule<ListGroupsRequest> Requires => Nothing;

        protected override bool IsLong(short version, ListGroupsRequest message) =>
            message.StatesFilter[0].Split(':')[0] is "long" or "pieces" or "throw";

        protected override void Handle(Request request, ListGroupsRequest message)
        {
            Handled++;
            string[] what = message.StatesFilter[0].Split(':');
            switch (what[0])
            {
                case "throw":
                    throw new InvalidOperationException("as asked");
                case "park":
                    Parked = request;
                    break;
                case "pieces":
                    new Pieces(this, request, int.Parse(what[1])).Start();
                    break;
                case "now":
                    ScriptedHandler.Answer(request, int.Parse(what[1]));
                    break;
                default:
                    request.Reply(new ListGroupsResponse());
                    break;
            }
        }
    }

    /// <summary>Parks a job that can only end when another one answers, and then fails to ask that one.</summary>
    private sealed class BrokenBulkHandler : RequestHandler, IParkedRequest
    {
        public override ApiKey Api => ApiKey.DescribeGroups;

        public override AccessRule Access => AccessRule.Open;

        public override bool Handle(Request request, Span<byte> frame, int bodyStart)
        {
            if (!request.IsLong)
            {
                HandleInBulk(request, frame.Length, bodyStart);
                return true;
            }

            request.Parked = this;
            throw new InvalidOperationException("as asked");
        }

        public void Cancel()
        {
        }
    }

    private sealed class Pieces(LongHandler handler, Request request, int count) : LongReply(request, count)
    {
        protected override void Write(ref KafkaWriter writer, int piece)
        {
            handler.PiecesWritten++;
            writer.WriteRaw(new byte[LongHandler.PieceBytes]);
        }
    }
}
