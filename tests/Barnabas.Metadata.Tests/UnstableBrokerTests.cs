using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata.Tests;

/// <summary>A broker that is lost again and again is taken back later each time.</summary>
public sealed class UnstableBrokerTests
{
    private const int Unstable = 3;

    private readonly ControllerContext _context = new(options: new ControllerOptions
    {
        ClusterId = ControllerContext.ClusterId,
        NodeId = new BrokerId(1000),
        DelaysUnstableBrokers = true,
    });

    private long _epoch;

    public UnstableBrokerTests()
    {
        _context.AddBroker(1);
        _context.AddBroker(2);
        _epoch = _context.AddBroker(Unstable);
    }

    [Fact]
    public void Three_losses_cost_nothing_and_each_further_one_doubles_the_delay()
    {
        int[] delays = [.. Enumerable.Range(0, 10).Select(_ => SecondsUntilReturn())];

        Assert.Equal([0, 0, 0, 1, 2, 4, 8, 16, 30, 30], delays);
    }

    [Fact]
    public void The_time_that_it_needs_to_start_does_not_make_it_stable()
    {
        int[] delays = [.. Enumerable.Range(0, 5).Select(_ => SecondsUntilReturn(startup: TimeSpan.FromSeconds(70)))];

        Assert.Equal([0, 0, 0, 0, 0], delays);
        Assert.Equal(4, SecondsUntilReturn());
    }

    [Fact]
    public void A_broker_that_has_served_for_a_while_is_stable_again()
    {
        for (int loss = 0; loss < 6; loss++)
        {
            SecondsUntilReturn();
        }

        _context.Pass(TimeSpan.FromMinutes(1));

        Assert.Equal(0, SecondsUntilReturn());
    }

    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(3, 1, 8)]
    [InlineData(3, 3, 0)]
    [InlineData(2, 1, 0)]
    public void It_returns_at_once_if_a_partition_cannot_do_without_it(short replicas, int minIsr, int expected)
    {
        // One partition on each broker.
        _context.CreateTopic("orders", partitions: 3, replicas);
        _context.Run(new IncrementalAlterConfigsCommand(MinIsr("orders", minIsr)));
        for (int loss = 0; loss < 6; loss++)
        {
            SecondsUntilReturn();
        }

        Assert.Equal(expected, SecondsUntilReturn());
    }

    [Fact]
    public void It_returns_at_once_if_no_other_broker_serves()
    {
        for (int loss = 0; loss < 6; loss++)
        {
            SecondsUntilReturn();
        }

        foreach (BrokerRegistration other in _context.Image.Brokers.Values.Where(
            static broker => broker.Id.Value < Unstable))
        {
            _context.Heartbeat(other.Id.Value, other.Epoch, wantFence: true);
        }

        Assert.Equal(0, SecondsUntilReturn());
    }

    /// <summary>Because its disk is full, the controller decides the same again and again.</summary>
    [Fact]
    public void A_loss_that_could_not_be_recorded_does_not_count()
    {
        _context.Pass(TimeSpan.FromSeconds(8));
        foreach (BrokerRegistration other in _context.Image.Brokers.Values.Where(
            static broker => broker.Id.Value < Unstable))
        {
            _context.Heartbeat(other.Id.Value, other.Epoch);
        }

        _context.Pass(TimeSpan.FromSeconds(2));
        for (int attempt = 0; attempt < 10; attempt++)
        {
            Assert.NotEmpty(_context.Core.Tick(_context.Now).Records);
            _context.Core.Revert();
        }

        _context.Tick();
        Assert.True(_context.Image.Brokers[new BrokerId(Unstable)].Fenced);
        Assert.False(_context.Heartbeat(Unstable, _epoch).Response.IsFenced);
    }

    [Fact]
    public void A_controlled_shutdown_is_no_loss()
    {
        for (int restart = 0; restart < 10; restart++)
        {
            Assert.True(_context.Heartbeat(Unstable, _epoch, wantShutDown: true).Response.ShouldShutDown);
            ProcessEnds();
            _epoch = _context.Register(Unstable, previousEpoch: _epoch).Response.BrokerEpoch;
            _context.Heartbeat(Unstable, _epoch);
            Assert.False(_context.Image.Brokers[new BrokerId(Unstable)].Fenced);
        }
    }

    private static IncrementalAlterConfigsRequest MinIsr(string topic, int value)
    {
        var request = new IncrementalAlterConfigsRequest();
        var resource = new IncrementalAlterConfigsRequest.AlterConfigsResource
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = topic,
        };
        resource.Configs.Add(new() { Name = "min.insync.replicas", Value = value.ToString() });
        request.Resources.Add(resource);
        return request;
    }

    /// <summary>The process ends, is started again at once, and sends a heartbeat each second.</summary>
    private int SecondsUntilReturn(TimeSpan startup = default)
    {
        ProcessEnds();
        _context.Pass(startup);
        Assert.True(_context.Image.Brokers[new BrokerId(Unstable)].Fenced);
        _epoch = _context.Register(Unstable).Response.BrokerEpoch;
        int seconds = 0;
        while (_context.Heartbeat(Unstable, _epoch).Response.IsFenced)
        {
            _context.Pass(TimeSpan.FromSeconds(1));
            Assert.True(++seconds <= 60);
        }

        return seconds;
    }

    private void ProcessEnds() => _context.Run(new LostBrokerCommand(
        new BrokerHeartbeatRequest { BrokerId = Unstable, BrokerEpoch = _epoch }, isGone: true));
}
