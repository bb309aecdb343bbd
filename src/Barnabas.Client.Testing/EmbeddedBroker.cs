using Barnabas.Platform;

namespace Barnabas.Client.Testing;

/// <summary>
/// A complete broker inside the test process, for any Kafka client. It listens on a free loopback port and stores its
/// data in a temporary directory, which is deleted on dispose. Several brokers can run at the same time. Not
/// thread-safe. <see cref="EmbeddedCluster"/> has more nodes, options and faults.
/// </summary>
public sealed class EmbeddedBroker : IAsyncDisposable
{
    private readonly EmbeddedCluster _cluster;

    private EmbeddedBroker(EmbeddedCluster cluster) => _cluster = cluster;

    /// <summary>
    /// The address as <c>host:port</c>, for <c>bootstrap.servers</c>. It does not change when the broker is restarted.
    /// </summary>
    public string BootstrapServers => _cluster.BootstrapServers;

    /// <inheritdoc cref="EmbeddedCluster.ClientProperties"/>
    public IReadOnlyDictionary<string, string> ClientProperties => _cluster.ClientProperties;

    /// <summary>Errors inside the broker since it was started, at most 1000. Useful when a test fails.</summary>
    public IReadOnlyList<string> Problems => _cluster.Problems;

    /// <summary>Starts a broker. The task completes when it accepts clients.</summary>
    /// <param name="properties">
    /// Settings as in <c>server.properties</c>, such as <c>num.partitions</c>; null for none. These are fixed:
    /// <c>process.roles</c>, <c>node.id</c>, <c>listeners</c>, <c>controller.listener.names</c>,
    /// <c>controller.quorum.voters</c>, <c>log.dirs</c>, and a replication factor of 1 for internal topics.
    /// </param>
    /// <exception cref="ArgumentException">A property is invalid; the message names it.</exception>
    /// <exception cref="InvalidOperationException">
    /// The broker did not start; the message contains the reason.
    /// </exception>
    public static Task<EmbeddedBroker> StartAsync(IReadOnlyDictionary<string, string>? properties = null) =>
        StartAsync(properties, new EmbeddedClusterOptions().CreatePlatform);

    /// <summary>
    /// Starts a broker that requires TLS and a password, and has ACLs. <see cref="ClientProperties"/> has what the
    /// super user <c>admin</c> needs.
    /// </summary>
    /// <inheritdoc cref="StartAsync(IReadOnlyDictionary{string, string})"/>
    public static Task<EmbeddedBroker> StartSecureAsync(IReadOnlyDictionary<string, string>? properties = null) =>
        StartAsync(properties, new EmbeddedClusterOptions().CreatePlatform, isSecure: true);

    /// <summary>Starts a broker on another platform than that of this system.</summary>
    internal static async Task<EmbeddedBroker> StartAsync(
        IReadOnlyDictionary<string, string>? properties,
        Func<TransportOptions, (NodeSeams Seams, IDisposable Owner)> createPlatform,
        bool isSecure = false) =>
        new(await EmbeddedCluster.StartAsync(new EmbeddedClusterOptions
        {
            Nodes = 1,
            Properties = properties ?? new Dictionary<string, string>(),
            Timeout = Timeout.InfiniteTimeSpan,
            IsLenient = true,
            IsSecure = isSecure,
            CreatePlatform = createPlatform,
        }).ConfigureAwait(false));

    /// <summary>
    /// Shuts the broker down, as in a rolling restart; clients lose their connections. <see cref="StartAgainAsync"/>
    /// restarts it with all its data.
    /// </summary>
    public Task StopAsync() => _cluster.Nodes[0].StopAsync();

    /// <summary>Restarts the broker after <see cref="StopAsync"/>, at the same address.</summary>
    /// <exception cref="InvalidOperationException">
    /// The broker is already running, or did not start; the message contains the reason.
    /// </exception>
    public Task StartAgainAsync() => _cluster.Nodes[0].StartAsync();

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();
}
