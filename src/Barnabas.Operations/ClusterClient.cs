using Barnabas.Client;

namespace Barnabas.Operations;

/// <summary>
/// Reads the state of a cluster of Barnabas or Apache Kafka, with the permissions of one user. Unlike
/// <see cref="KafkaAdmin"/> it asks all nodes at once and does not retry, so a node that hangs costs one timeout and
/// becomes part of the result. Thread-safe.
/// </summary>
public sealed class ClusterClient : IAsyncDisposable
{
    private readonly KafkaAdmin? _admin;
    private readonly bool _isSecure;

    /// <summary>Connects with the first call.</summary>
    public ClusterClient(AdminOptions options)
        : this(options, new NodeLink(options))
    {
        _admin = new KafkaAdmin(options);
        Changes = new AdminChanges(_admin);
    }

    /// <summary>For the balancer and for simulations, which have their own connections: no admin client.</summary>
    internal ClusterClient(AdminOptions options, INodeLink link)
    {
        if (options.UsesControllers)
        {
            throw new OperationException("Controllers do not describe brokers and partitions. Use --bootstrap-server.");
        }

        Nodes = new NodeCalls(options, link);
        Time = options.Time;
        _isSecure = options is not { Tls: null, Sasl: null };
        Changes = new NodeChanges(Nodes, Time);
    }

    /// <summary>An admin client with the same options. It is disposed with this object.</summary>
    public KafkaAdmin Admin => _admin!;

    /// <summary>For a user elsewhere: the advertised addresses of the last status, and a file to fill in.</summary>
    public CommandTarget Target => new()
    {
        Brokers = string.Join(
            ',', (Nodes.Known.Count > 0 ? Nodes.Known : Nodes.Seeds).Take(3).Select(static broker => broker.Address)),
        ConfigFile = _isSecure ? "CLIENT_PROPERTIES" : null,
    };

    internal NodeCalls Nodes { get; }

    internal IClusterChanges Changes { get; }

    internal TimeProvider Time { get; }

    /// <summary>Returns within <see cref="StatusScope.Timeout"/>, also without an active controller.</summary>
    /// <param name="scope">Null for all topics, without offsets.</param>
    /// <exception cref="KafkaException">No broker answers, or the login fails.</exception>
    public Task<ClusterStatus> ReadStatusAsync(StatusScope? scope = null, CancellationToken cancellation = default) =>
        StatusReader.ReadAsync(Nodes, scope ?? new StatusScope(), Time, cancellation);

    /// <summary>The recent events that the brokers which are up remember, the oldest first.</summary>
    /// <param name="cluster">Names the brokers.</param>
    public async Task<IReadOnlyList<NodeEvent>> ReadEventsAsync(
        ClusterStatus cluster, CancellationToken cancellation = default) =>
        NodeReports.Events(await NodeReports.ReadAsync(this, cluster, new(), cancellation).ConfigureAwait(false));

    public async ValueTask DisposeAsync()
    {
        if (_admin is not null)
        {
            await _admin.DisposeAsync().ConfigureAwait(false);
        }

        await Nodes.DisposeAsync().ConfigureAwait(false);
    }
}
