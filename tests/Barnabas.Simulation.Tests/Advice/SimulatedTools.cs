using System.Net;
using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Operations;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// One run of <c>cluster health</c> or <c>why</c>, on the connections and timers of a simulated world. Their tasks
/// continue on the thread of the world, so a seed repeats exactly.
/// </summary>
internal sealed class SimulatedTools(SimulatedWorld world, NodeSeams machine, Findings findings)
    : TimeProvider, INodeLink
{
    private readonly Dictionary<(BrokerAddress, ConnectionPurpose), SimulatedClient> _clients = [];
    private readonly int _thread = Environment.CurrentManagedThreadId;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Runs the world until the command has ended. Null if no broker answers.</summary>
    public T? Run<T>(SimulatedCluster cluster, Func<Operations.ClusterClient, Task<T>> command)
        where T : class => Run(cluster.Brokers, command);

    public T? Run<T>(IEnumerable<SimulatedBroker> brokers, Func<Operations.ClusterClient, Task<T>> command)
        where T : class
    {
        AdminOptions options = new()
        {
            BootstrapServers = string.Join(',', brokers.Select(static broker => broker.Address)),
            Time = this,
        };
        SynchronizationContext? context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            Operations.ClusterClient client = new(options, this);
            Task<T> result = command(client);
            Assert.True(world.RunUntil(() => result.IsCompleted, TimeSpan.FromSeconds(60)), "a command hangs");
            client.DisposeAsync().AsTask().GetAwaiter().GetResult();
            machine.Network.Reactors[0].Post(
                new Turn(() => _clients.Values.ToList().ForEach(simulatedClient => simulatedClient.Disconnect())));
            return result.Exception?.InnerException is KafkaException ? null : result.GetAwaiter().GetResult();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    public async Task<T> SendAsync<T>(
        BrokerInfo node,
        Func<BrokerVersions, IApiMessage> request,
        ConnectionPurpose purpose,
        CancellationToken cancellation)
        where T : class, IMessage<T>, new()
    {
        if (!_clients.TryGetValue((node.Address, purpose), out SimulatedClient? client))
        {
            IPEndPoint address = new(IPAddress.Parse(node.Address.Host), node.Address.Port);
            client = _clients[(node.Address, purpose)] = new(machine.Network.Reactors[0], address, "tool", findings);
        }

        ApiVersionsRequest hello = new() { ClientSoftwareName = "tool", ClientSoftwareVersion = "1" };
        BrokerVersions versions = new(await CallAsync<ApiVersionsResponse>(client, hello, 3).WaitAsync(cancellation));
        IApiMessage message = request(versions);
        return await CallAsync<T>(client, message, versions.Pick(message.ApiKey)).WaitAsync(cancellation);
    }

    public PortState PortAt(BrokerAddress address) =>
        _clients.GetValueOrDefault((address, ConnectionPurpose.Data)) switch
        {
            { IsConnected: true } => PortState.Open,
            { WasRefused: true } => PortState.Closed,
            _ => PortState.Unknown,
        };

    public ValueTask DisposeAsync() => default;

    public override long GetTimestamp() => world.Now.Ticks;

    public override DateTimeOffset GetUtcNow() => machine.Time.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Assert.Equal(_thread, Environment.CurrentManagedThreadId);
        OneShot timer = new(world, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private Task<T> CallAsync<T>(SimulatedClient client, IApiMessage request, short version)
        where T : class, IMessage<T>, new()
    {
        Assert.Equal(_thread, Environment.CurrentManagedThreadId);
        TaskCompletionSource<T> answer = new();
        client.Reactor.Post(new Turn(() => client.Send<T>(request, version, response => _ = response is null
            ? answer.TrySetException(new KafkaException(ErrorCode.NetworkException, "no connection"))
            : answer.TrySetResult(response))));
        return answer.Task;
    }

    private sealed class OneShot(SimulatedWorld world, Action callback) : ITimer
    {
        private int _plan;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            int plan = ++_plan;
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                world.After(dueTime, () =>
                {
                    if (plan == _plan)
                    {
                        callback();
                    }
                });
            }

            return true;
        }

        public void Dispose() => _plan++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
