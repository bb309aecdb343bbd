using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Protocol;

namespace Barnabas.Operations.Tests;

public sealed class SlowLoginTests
{
    [Fact]
    public async Task A_first_answer_at_the_end_of_the_timeout_does_not_make_brokers_unreachable()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new() { Nodes = 1 });
        AdminOptions options = AdminOptions.From(cluster.ClientProperties);
        await using NodeLink connections = new(options);
        await using SlowLink link = new(connections);
        await using NodeCalls nodes = new(options, link);
        ClusterStatus status =
            await StatusReader.ReadAsync(nodes, new() { Timeout = TimeSpan.FromMinutes(2) }, link, default);
        Assert.Equal(BrokerState.Up, Assert.Single(status.Brokers).State);
    }

    /// <summary>Lets the first timer expire with the answer of the bootstrap address.</summary>
    private sealed class SlowLink(INodeLink link) : TimeProvider, INodeLink
    {
        private Action? _expire;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _expire ??= () => callback(state);
            return base.CreateTimer(callback, state, dueTime, period);
        }

        public async Task<T> SendAsync<T>(
            BrokerInfo node,
            Func<BrokerVersions, IApiMessage> request,
            ConnectionPurpose purpose,
            CancellationToken cancellation)
            where T : class, IMessage<T>, new()
        {
            T response = await link.SendAsync<T>(node, request, purpose, cancellation);
            if (node.Id < 0)
            {
                _expire!();
            }

            return response;
        }

        public PortState PortAt(BrokerAddress address) => link.PortAt(address);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
