using Barnabas.Broker;

namespace Barnabas.Client.Testing;

/// <summary>
/// A node of an <see cref="EmbeddedCluster"/>: broker and controller. It keeps its address and its data when it is
/// stopped or killed. Different nodes can be controlled at the same time; calls for one node must not overlap.
/// </summary>
public sealed class EmbeddedNode
{
    private readonly ClusterLayout _layout;
    private readonly NetworkCuts _cuts;
    private readonly ClusterLog _log;
    private volatile NodeProcess? _process;
    private volatile bool _isDisposed;

    internal EmbeddedNode(int id, ClusterLayout layout, NetworkCuts cuts, ClusterLog log)
    {
        Id = id;
        _layout = layout;
        _cuts = cuts;
        _log = log;
    }

    /// <summary>The <c>node.id</c>, which is the broker id that clients see. The first node has 1.</summary>
    public int Id { get; }

    /// <summary>The address for clients, as <c>host:port</c>.</summary>
    public string Address => _layout.AddressOf(Id);

    /// <summary>True unless the node was stopped or killed; also while it is paused.</summary>
    public bool IsRunning => _process is not null;

    /// <summary>Null unless the node is running, and neither paused nor disconnected.</summary>
    internal BrokerNode? Reachable => _process is { IsReachable: true } process ? process.Broker : null;

    /// <summary>
    /// Starts the node after it was stopped or killed. The task completes when it accepts clients, which takes a
    /// majority of the nodes: start several with <see cref="Task.WhenAll(Task[])"/> if more are down.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The node is already running, or did not start; the message contains the reason.
    /// </exception>
    public async Task StartAsync(CancellationToken cancellation = default)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, typeof(EmbeddedCluster));
        if (IsRunning)
        {
            throw new InvalidOperationException($"Node {Id} is already running.");
        }

        NodeProcess process = _process = new NodeProcess(Id, _layout, _cuts, _log);
        try
        {
            // Opening reads and writes files, so it does not run on the caller's thread. It cannot be interrupted.
            Task ready = await Task.Factory.StartNew(
                () => process.OpenAsync(Id, _layout.DirectoryOf(Id)),
                CancellationToken.None,
                TaskCreationOptions.DenyChildAttach,
                TaskScheduler.Default).ConfigureAwait(false);
            await WaitAsync(ready, "start", process, cancellation).ConfigureAwait(false);
            await process.ServeRegistryAsync().ConfigureAwait(false);
            Report($"started at {Address}");
        }
        catch
        {
            await EndAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Shuts the node down, as in a rolling restart: other nodes take over its partitions first. Does nothing if it is
    /// not running.
    /// </summary>
    public async Task StopAsync(CancellationToken cancellation = default)
    {
        if (_process is not { } process)
        {
            return;
        }

        try
        {
            Report("stopping");
            await WaitAsync(process.CloseAsync(), "stop", process, cancellation).ConfigureAwait(false);
        }
        finally
        {
            await EndAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Ends the node at once, like <c>kill -9</c>: its connections close, and what it has written stays on the disk.
    /// Does nothing if it is not running.
    /// </summary>
    public Task KillAsync()
    {
        if (IsRunning)
        {
            Report("killed");
        }

        return EndAsync();
    }

    /// <summary>Shuts the node down if it is running, and starts it again.</summary>
    public async Task RestartAsync(CancellationToken cancellation = default)
    {
        await StopAsync(cancellation).ConfigureAwait(false);
        await StartAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Freezes the node, like SIGSTOP or a long garbage collection: connections stay open and nothing is answered.
    /// </summary>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public Task PauseAsync()
    {
        NodeProcess process = _process ?? throw new InvalidOperationException($"Node {Id} is not running.");
        Report("paused");
        return process.PauseAsync();
    }

    /// <summary>Lets the node continue after <see cref="PauseAsync"/>. Does nothing if it is not paused.</summary>
    public void Resume()
    {
        if (_process is { IsPaused: true } process)
        {
            Report("resumed");
            process.Resume();
        }
    }

    /// <summary>
    /// Cuts the node off from all other nodes and from clients, like a pulled cable, until <see cref="Reconnect"/>.
    /// </summary>
    public void Disconnect()
    {
        Report("disconnected");
        _cuts.Cut(Id, NetworkCuts.Anybody);
    }

    /// <summary>
    /// Cuts the network between this node and others, until <see cref="Reconnect"/>. Clients still reach all of them.
    /// </summary>
    public void CutOffFrom(params IEnumerable<EmbeddedNode> others)
    {
        ArgumentNullException.ThrowIfNull(others);
        foreach (EmbeddedNode other in others.Where(other => other != this))
        {
            if (other._cuts != _cuts)
            {
                throw new ArgumentException($"The node at {other.Address} is of another cluster.", nameof(others));
            }

            Report($"cut off from node {other.Id}");
            _cuts.Cut(Id, other.Id);
        }
    }

    /// <summary>Ends the effect of <see cref="Disconnect"/> and <see cref="CutOffFrom"/> on this node.</summary>
    public void Reconnect()
    {
        Report("reconnected");
        _cuts.Heal(Id);
    }

    public override string ToString() => $"node {Id}";

    internal bool Reaches(EmbeddedNode other) => !_cuts.IsCut(Id, other.Id);

    /// <summary>Stops the node permanently.</summary>
    internal Task DisposeAsync()
    {
        _isDisposed = true;
        return EndAsync();
    }

    private Task EndAsync() => Interlocked.Exchange(ref _process, null)?.KillAsync() ?? Task.CompletedTask;

    private async Task WaitAsync(Task task, string verb, NodeProcess process, CancellationToken cancellation)
    {
        try
        {
            await task.WaitAsync(_layout.Options.Timeout, cancellation).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException(
                $"Node {Id} did not {verb} within {_layout.Options.Timeout.TotalSeconds} s. "
                + (process.Broker.QuorumProblem ?? "A majority of the nodes must be running and connected."));
        }
    }

    private void Report(string action) => _log.Write(Id, "TEST", action);
}
