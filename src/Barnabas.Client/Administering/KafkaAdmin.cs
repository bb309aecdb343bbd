using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// Administrative client: topics, partitions, configs, groups, transactions, ACLs, quotas and the cluster itself.
/// Thread-safe.
/// </summary>
/// <remarks>
/// Calls are retried for up to <see cref="AdminOptions.CallTimeout"/> while brokers are unavailable. Creating and
/// deleting topics, adding partitions and creating delegation tokens are not retried once the request has been sent,
/// because the broker may already have carried it out; these calls throw the connection error. Calls about several
/// items return one result per item; a failed item does not undo the others. Every other failure throws a
/// <see cref="KafkaException"/>; <see cref="ErrorCode.UnsupportedVersion"/> means that the broker is too old.
/// Cancellation stops the wait, not what the cluster has begun.
/// </remarks>
public sealed partial class KafkaAdmin : IKafkaAdmin
{
    private readonly AdminOptions _options;
    private readonly BrokerConnections _connections;
    private readonly ClusterMetadata _metadata;
    private readonly AdminTopics _topics;
    private readonly AdminPartitions _partitions;
    private readonly AdminConfigs _configs;
    private readonly AdminGroups _groups;
    private readonly AdminGroupOffsets _groupOffsets;
    private readonly AdminTransactions _transactions;
    private readonly AdminCluster _cluster;
    private readonly AdminAcls _acls;
    private readonly AdminUsers _users;

    /// <summary>Creates the client; it connects on the first call.</summary>
    public KafkaAdmin(AdminOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Begin();
        _options = options;
        _connections = new BrokerConnections(options);
        _metadata = new ClusterMetadata(options, _connections, mayCreateTopics: false);
        AdminCalls calls = new(options, _connections, _metadata);
        _topics = new AdminTopics(options, calls);
        _partitions = new AdminPartitions(calls, new OffsetQuery(options, _connections, _metadata));
        _configs = new AdminConfigs(calls);
        _groups = new AdminGroups(calls);
        _groupOffsets = new AdminGroupOffsets(calls);
        _transactions = new AdminTransactions(calls);
        _cluster = new AdminCluster(calls);
        _acls = new AdminAcls(calls);
        _users = new AdminUsers(options, calls);
    }

    /// <summary>Returns the cluster id, the controller and the live brokers.</summary>
    public async Task<ClusterDescription> DescribeClusterAsync(CancellationToken cancellation = default)
    {
        ClusterSnapshot cluster = await _metadata.RefreshAsync(_options.CallTimeout, cancellation)
            .ConfigureAwait(false);
        List<BrokerInfo> brokers = [.. cluster.Brokers.Values];
        brokers.Sort(static (left, right) => left.Id.CompareTo(right.Id));
        return new ClusterDescription(cluster.ClusterId ?? "", cluster.ControllerId, brokers);
    }

    /// <summary>
    /// Like <see cref="DescribeClusterAsync"/>, but includes fenced brokers: those that are registered and offline or
    /// not ready (KIP-1073, Kafka 4.0).
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// <see cref="AdminOptions.UsesControllers"/> is true: only brokers return fenced ones.
    /// </exception>
    public Task<ClusterDescription> DescribeClusterWithFencedAsync(CancellationToken cancellation = default) =>
        _cluster.DescribeAsync(withFenced: true, withOperations: false, cancellation);

    /// <summary>
    /// Like <see cref="DescribeClusterAsync"/>, but includes the operations on the cluster that this client is
    /// authorized for (Kafka 2.8).
    /// </summary>
    public Task<ClusterDescription> DescribeClusterWithOperationsAsync(CancellationToken cancellation = default) =>
        _cluster.DescribeAsync(withFenced: false, withOperations: true, cancellation);

    /// <summary>Returns the features that the broker supports and their finalized levels.</summary>
    public Task<IReadOnlyList<FeatureDescription>> DescribeFeaturesAsync(CancellationToken cancellation = default) =>
        _cluster.DescribeFeaturesAsync(cancellation);

    /// <summary>Changes the finalized levels of features. Either all changes are applied or none.</summary>
    /// <param name="levels">The new levels by feature name; 0 disables a feature.</param>
    /// <param name="upgrade">Whether levels may be lowered.</param>
    /// <param name="validateOnly">True to validate the request without changing anything.</param>
    /// <param name="cancellation">Stops waiting; the cluster may still carry out the request.</param>
    public Task UpdateFeaturesAsync(
        IReadOnlyDictionary<string, short> levels,
        FeatureUpgrade upgrade = FeatureUpgrade.Upgrade,
        bool validateOnly = false,
        CancellationToken cancellation = default) =>
        _cluster.UpdateFeaturesAsync(levels, upgrade, validateOnly, cancellation);

    /// <summary>
    /// Returns the state of the KRaft metadata quorum: leader, voters and observers with their log end offsets.
    /// </summary>
    public Task<QuorumDescription> DescribeMetadataQuorumAsync(CancellationToken cancellation = default) =>
        _cluster.DescribeQuorumAsync(cancellation);

    /// <summary>Removes the registration of a broker that has been shut down permanently.</summary>
    public Task UnregisterBrokerAsync(int broker, CancellationToken cancellation = default) =>
        _cluster.UnregisterBrokerAsync(broker, cancellation);

    /// <summary>Removes the registration of a controller that has been shut down permanently (Kafka 4.4).</summary>
    public Task UnregisterControllerAsync(int controller, CancellationToken cancellation = default) =>
        _cluster.UnregisterControllerAsync(controller, cancellation);

    /// <summary>
    /// Adds a controller to the voters of the metadata quorum (KIP-853). It must already run as an observer.
    /// </summary>
    public Task AddRaftVoterAsync(RaftVoter voter, CancellationToken cancellation = default) =>
        _cluster.AddVoterAsync(voter, cancellation);

    /// <summary>Removes a controller from the voters of the metadata quorum (KIP-853).</summary>
    public Task RemoveRaftVoterAsync(RaftVoter voter, CancellationToken cancellation = default) =>
        _cluster.RemoveVoterAsync(voter, cancellation);

    /// <summary>Closes the connections.</summary>
    public async ValueTask DisposeAsync()
    {
        await _metadata.DisposeAsync().ConfigureAwait(false);
        await _connections.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Like <see cref="DisposeAsync"/>, but blocks the thread.</summary>
    public void Dispose() => BlockingDisposal.Of(this);
}
