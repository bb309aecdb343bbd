using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>When a request in slices ends early, over a scripted transport; the test is the coordinator.</summary>
public sealed class SlicedRequestTests
{
    private readonly TestReactor _reactor = new();
    private readonly TestReactor _longRequests = new();
    private readonly SlicingHandler _handler = new();
    private readonly ScriptedTransport _transport;
    private readonly Connection _connection;

    public SlicedRequestTests()
    {
        RequestDispatcher dispatcher = new(authorizer: null);
        dispatcher.Add(_handler);
        ConnectionLimits limits = new();
        Acceptor acceptor = new(
            "PLAINTEXT",
            limits,
            new ConnectionQuota(limits),
            dispatcher,
            new ReactorWorkspaces([_reactor], _longRequests),
            new PartialRequests(new BufferPool(new BufferPoolOptions())),
            new ConnectionCounters(new ReactorTime(_reactor)));
        _transport = new ScriptedTransport(_reactor);
        _connection = (Connection)acceptor.Accept(_transport)!;
        _transport.Handler = _connection;
        _transport.Arrive(ScriptedHandler.Ask("any"));
        Run();
    }

    [Fact]
    public void Its_slices_follow_one_another()
    {
        for (int i = 0; i < 3; i++)
        {
            Assert.Empty(_transport.TakeFrames());
            Answer(ErrorCode.None);
        }

        Assert.Equal(["submit 1", "submit 2", "submit 3"], _handler.Calls);
        Assert.Single(_transport.TakeFrames());
    }

    [Fact]
    public void After_a_slice_that_failed_the_others_are_refused()
    {
        Answer(ErrorCode.UnknownMemberId);
        Assert.Equal(["submit 1", "refuse 2 UnknownMemberId", "refuse 3 UnknownMemberId"], _handler.Calls);
        Assert.Single(_transport.TakeFrames());
    }

    [Fact]
    public void The_time_for_all_of_them_is_that_for_one()
    {
        _reactor.Advance(SlicingHandler.Timeout / 2);
        Answer(ErrorCode.None);
        _reactor.Advance(SlicingHandler.Timeout / 2);
        Answer(ErrorCode.None);
        Assert.Equal(["submit 1", "submit 2", "refuse 3 CoordinatorNotAvailable"], _handler.Calls);
        Assert.All(_handler.Slices!.Deadlines, deadline => Assert.Equal(_reactor.Now, deadline));
        Assert.Single(_transport.TakeFrames());
    }

    [Fact]
    public void It_ends_with_its_connection()
    {
        _connection.Close();
        _transport.Settle();
        Answer(ErrorCode.None);
        Assert.Equal(["submit 1"], _handler.Calls);
    }

    private void Answer(ErrorCode error)
    {
        _handler.Slices!.Reply(error);
        Run();
    }

    private void Run()
    {
        while (_longRequests.Drain() + _reactor.Drain() > 0)
        {
        }
    }

    private sealed class SlicingHandler : MessageHandler<ListGroupsRequest>
    {
        public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

        public List<string> Calls { get; } = [];

        public Slices? Slices { get; private set; }

        public override ApiKey Api => ApiKey.ListGroups;

        protected override AccessRule<ListGroupsRequest> Requires => Nothing;

        protected override bool IsLong(short version, ListGroupsRequest message) => true;

        protected override void Handle(Request request, ListGroupsRequest message)
        {
            Slices = new Slices(Calls, request);
            Slices.Start();
        }
    }

    private sealed class Slices(List<string> calls, Request request)
        : SlicedRequest<int, ErrorCode>(request, new Queue<int>([1, 2, 3]), SlicingHandler.Timeout)
    {
        protected override IApiMessage Response { get; } = new ListGroupsResponse();

        public List<MonotonicTime> Deadlines { get; } = [];

        protected override void Submit(int slice)
        {
            calls.Add($"submit {slice}");
            Deadlines.Add(Deadline);
        }

        protected override ErrorCode Add(ErrorCode answer) => answer;

        protected override void Refuse(int slice, ErrorCode error) => calls.Add($"refuse {slice} {error}");
    }
}
