using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>The calls of <see cref="KafkaAdmin"/>, so that unit tests can replace it.</summary>
public interface IKafkaAdmin : IAsyncDisposable, IDisposable
{
    /// <inheritdoc cref="KafkaAdmin.DescribeClusterAsync"/>
    Task<ClusterDescription> DescribeClusterAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeClusterWithFencedAsync"/>
    Task<ClusterDescription> DescribeClusterWithFencedAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeClusterWithOperationsAsync"/>
    Task<ClusterDescription> DescribeClusterWithOperationsAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeFeaturesAsync"/>
    Task<IReadOnlyList<FeatureDescription>> DescribeFeaturesAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.UpdateFeaturesAsync"/>
    Task UpdateFeaturesAsync(
        IReadOnlyDictionary<string, short> levels,
        FeatureUpgrade upgrade = FeatureUpgrade.Upgrade,
        bool validateOnly = false,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeMetadataQuorumAsync"/>
    Task<QuorumDescription> DescribeMetadataQuorumAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.UnregisterBrokerAsync"/>
    Task UnregisterBrokerAsync(int broker, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.UnregisterControllerAsync"/>
    Task UnregisterControllerAsync(int controller, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.AddRaftVoterAsync"/>
    Task AddRaftVoterAsync(RaftVoter voter, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.RemoveRaftVoterAsync"/>
    Task RemoveRaftVoterAsync(RaftVoter voter, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.CreateTopicsAsync"/>
    Task<IReadOnlyList<AdminResult>> CreateTopicsAsync(
        IReadOnlyCollection<NewTopic> topics, bool validateOnly = false, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DeleteTopicsAsync"/>
    Task<IReadOnlyList<AdminResult>> DeleteTopicsAsync(
        IReadOnlyCollection<string> topics, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.CreatePartitionsAsync"/>
    Task<AdminResult> CreatePartitionsAsync(
        string topic,
        int count,
        IReadOnlyList<IReadOnlyList<int>>? assignment = null,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.ListTopicsAsync"/>
    Task<IReadOnlyList<TopicDescription>> ListTopicsAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeTopicsAsync"/>
    Task<IReadOnlyList<TopicDescription>> DescribeTopicsAsync(
        IReadOnlyCollection<string> topics,
        int? partitionsPerResponse = null,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.ListOffsetsAsync"/>
    Task<IReadOnlyDictionary<TopicPartition, ListedOffset>> ListOffsetsAsync(
        IReadOnlyDictionary<TopicPartition, OffsetSpec> wanted,
        IsolationLevel isolation = IsolationLevel.ReadUncommitted,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DeleteRecordsAsync"/>
    Task<IReadOnlyList<DeletedRecords>> DeleteRecordsAsync(
        IReadOnlyDictionary<TopicPartition, Offset> before, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.ElectLeadersAsync"/>
    Task<IReadOnlyList<PartitionResult>> ElectLeadersAsync(
        ElectionType type,
        IReadOnlyCollection<TopicPartition>? partitions = null,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.AlterPartitionReassignmentsAsync"/>
    Task<IReadOnlyList<PartitionResult>> AlterPartitionReassignmentsAsync(
        IReadOnlyDictionary<TopicPartition, IReadOnlyList<int>?> replicas, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.ListPartitionReassignmentsAsync"/>
    Task<IReadOnlyList<PartitionReassignment>> ListPartitionReassignmentsAsync(
        IReadOnlyCollection<TopicPartition>? partitions = null, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeLogDirsAsync"/>
    Task<IReadOnlyList<LogDirDescription>> DescribeLogDirsAsync(
        IReadOnlyCollection<int>? brokers = null, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.AlterReplicaLogDirsAsync"/>
    Task<IReadOnlyList<PartitionResult>> AlterReplicaLogDirsAsync(
        int broker,
        IReadOnlyDictionary<TopicPartition, string> directories,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeConfigsAsync(ConfigResource, CancellationToken)"/>
    Task<IReadOnlyList<ConfigEntry>> DescribeConfigsAsync(
        ConfigResource resource, CancellationToken cancellation = default);

    /// <inheritdoc
    /// cref="KafkaAdmin.DescribeConfigsAsync(IReadOnlyCollection{ConfigResource}, bool, CancellationToken)"/>
    Task<IReadOnlyDictionary<ConfigResource, IReadOnlyList<ConfigEntry>>> DescribeConfigsAsync(
        IReadOnlyCollection<ConfigResource> resources,
        bool withDocumentation = false,
        CancellationToken cancellation = default);

    /// <summary>Changes configs of one resource.</summary>
    Task<AdminResult> AlterConfigsAsync(
        ConfigResource resource,
        IReadOnlyCollection<ConfigAlteration> changes,
        bool validateOnly = false,
        CancellationToken cancellation = default);

    /// <summary>Changes configs of several resources.</summary>
    Task<IReadOnlyDictionary<ConfigResource, AdminResult>> AlterConfigsAsync(
        IReadOnlyDictionary<ConfigResource, IReadOnlyCollection<ConfigAlteration>> changes,
        bool validateOnly = false,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.ListConfigResourcesAsync"/>
    Task<IReadOnlyList<ConfigResource>> ListConfigResourcesAsync(
        IReadOnlyCollection<ConfigResourceType>? types = null, CancellationToken cancellation = default);

    /// <summary>Lists the groups of these types and states; null or empty for all.</summary>
    Task<IReadOnlyList<GroupListing>> ListGroupsAsync(
        IReadOnlyCollection<string>? types = null,
        IReadOnlyCollection<string>? states = null,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeGroupAsync"/>
    Task<GroupDescription> DescribeGroupAsync(string groupId, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeGroupsAsync"/>
    Task<IReadOnlyDictionary<string, GroupDescription>> DescribeGroupsAsync(
        IReadOnlyCollection<string> groupIds, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DeleteGroupsAsync"/>
    Task<IReadOnlyList<AdminResult>> DeleteGroupsAsync(
        IReadOnlyCollection<string> groupIds, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.RemoveMembersFromGroupAsync"/>
    Task<IReadOnlyList<AdminResult>> RemoveMembersFromGroupAsync(
        string groupId,
        IReadOnlyCollection<GroupMemberDescription> members,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.ListGroupOffsetsAsync(string, CancellationToken)"/>
    Task<IReadOnlyList<GroupOffsetListing>> ListGroupOffsetsAsync(
        string groupId, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.ListGroupOffsetsAsync(string, bool, CancellationToken)"/>
    Task<IReadOnlyList<GroupOffsetListing>> ListGroupOffsetsAsync(
        string groupId, bool requireStable, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.AlterGroupOffsetsAsync"/>
    Task<IReadOnlyList<PartitionResult>> AlterGroupOffsetsAsync(
        string groupId,
        IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DeleteGroupOffsetsAsync"/>
    Task<IReadOnlyList<PartitionResult>> DeleteGroupOffsetsAsync(
        string groupId, IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.ListShareGroupOffsetsAsync"/>
    Task<IReadOnlyList<ShareGroupOffset>> ListShareGroupOffsetsAsync(
        string groupId, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.AlterShareGroupOffsetsAsync"/>
    Task<IReadOnlyList<PartitionResult>> AlterShareGroupOffsetsAsync(
        string groupId,
        IReadOnlyDictionary<TopicPartition, Offset> offsets,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DeleteShareGroupOffsetsAsync"/>
    Task<IReadOnlyList<AdminResult>> DeleteShareGroupOffsetsAsync(
        string groupId, IReadOnlyCollection<string> topics, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.ListTransactionsAsync"/>
    Task<IReadOnlyList<TransactionListing>> ListTransactionsAsync(
        TransactionFilter? filter = null, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeTransactionAsync"/>
    Task<TransactionDescription> DescribeTransactionAsync(
        string transactionalId, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeProducersAsync"/>
    Task<IReadOnlyList<ProducerDescription>> DescribeProducersAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.AbortTransactionAsync"/>
    Task AbortTransactionAsync(ProducerDescription producer, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.FenceProducerAsync"/>
    Task FenceProducerAsync(string transactionalId, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeAclsAsync"/>
    Task<IReadOnlyList<AclBinding>> DescribeAclsAsync(
        AclFilter? filter = null, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.CreateAclsAsync"/>
    Task<IReadOnlyList<AdminResult>> CreateAclsAsync(
        IReadOnlyCollection<AclBinding> bindings, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DeleteAclsAsync"/>
    Task<IReadOnlyList<AclBinding>> DeleteAclsAsync(
        IReadOnlyCollection<AclFilter> filters, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeUserScramCredentialsAsync"/>
    Task<IReadOnlyList<ScramCredential>> DescribeUserScramCredentialsAsync(
        IReadOnlyCollection<string>? users = null, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.SetPasswordAsync"/>
    Task<AdminResult> SetPasswordAsync(
        ScramCredential credential, string password, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DeletePasswordAsync"/>
    Task<AdminResult> DeletePasswordAsync(
        string user, ScramMechanism mechanism, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeClientQuotasAsync"/>
    Task<IReadOnlyList<ClientQuota>> DescribeClientQuotasAsync(
        IReadOnlyDictionary<string, string?>? entity = null,
        bool withOthers = true,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.AlterClientQuotasAsync"/>
    Task<AdminResult> AlterClientQuotasAsync(
        IReadOnlyDictionary<string, string?> entity,
        IReadOnlyDictionary<string, double?> limits,
        bool validateOnly = false,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.CreateDelegationTokenAsync"/>
    Task<DelegationToken> CreateDelegationTokenAsync(
        TimeSpan? lifetime = null,
        IReadOnlyCollection<string>? renewers = null,
        string? owner = null,
        CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.RenewDelegationTokenAsync"/>
    Task<DateTimeOffset> RenewDelegationTokenAsync(
        ReadOnlyMemory<byte> hmac, TimeSpan? period = null, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.ExpireDelegationTokenAsync"/>
    Task<DateTimeOffset> ExpireDelegationTokenAsync(
        ReadOnlyMemory<byte> hmac, TimeSpan? after = null, CancellationToken cancellation = default);

    /// <inheritdoc cref="KafkaAdmin.DescribeDelegationTokensAsync"/>
    Task<IReadOnlyList<DelegationToken>> DescribeDelegationTokensAsync(
        IReadOnlyCollection<string>? owners = null, CancellationToken cancellation = default);
}
