using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>The requests of administrators, each for the broker's and the controller's listener.</summary>
/// <param name="isReal">See <see cref="ClientCases"/>.</param>
internal sealed class AdminCases(AclCluster cluster, bool isReal)
{
    private const string OtherCluster = "AAAAAAAAAAAAAAAAAAAABw";

    public IEnumerable<ApiCase> All => Topics().Concat(Configs()).Concat(Cluster()).Concat(Security())
        .SelectMany(static apiCase => (ApiCase[])[apiCase, apiCase with { IsForController = true }])
        .Concat(OfOneListener())
        .Concat(isReal ? [] : [DeletionOfExistingTopic()]);

    /// <summary>The last case, because the topic comes and goes.</summary>
    private ApiCase DeletionOfExistingTopic() => new(
        "DeleteTopics that exist", static version => Deletion(version, "doomed"))
    {
        FirstVersion = 6,
        Prepare = () => cluster.Admin.Ask<CreateTopicsResponse>(
            new CreateTopicsRequest { Topics = [AclCluster.Topic("doomed")] }, 7),
    };

    private IEnumerable<ApiCase> Topics() =>
    [
        new("CreateTopics", _ => new CreateTopicsRequest
        {
            Topics = [AclCluster.Topic("t"), AclCluster.Topic("new")],
            ValidateOnly = !isReal,
        }),
        new("DeleteTopics", version => Deletion(version, isReal ? "victim" : "absent")),
        new("DeleteTopics by id", _ => new DeleteTopicsRequest
        {
            Topics = [new() { TopicId = isReal ? cluster.TopicId : new Uuid(7, 7) }],
            TimeoutMs = 30_000,
        })
        {
            FirstVersion = 6,
        },
        new("CreatePartitions", _ => new CreatePartitionsRequest
        {
            Topics =
                [new() { Name = "t", Count = 2, Assignments = null }, new() { Name = "absent", Assignments = null }],
            TimeoutMs = 30_000,
            ValidateOnly = !isReal,
        }),
        new("DeleteRecords", _ => new DeleteRecordsRequest
        {
            Topics =
            [
                new() { Name = "t", Partitions = [new() { Offset = isReal ? 1 : 0 }] },
                new() { Name = "absent", Partitions = [new()] },
            ],
            TimeoutMs = 30_000,
        }),
        new("DescribeTopicPartitions", static _ =>
            new DescribeTopicPartitionsRequest { Topics = [new() { Name = "t" }, new() { Name = "absent" }] }),
        new("DescribeTopicPartitions of all topics", static _ => new DescribeTopicPartitionsRequest()),
        new("ElectLeaders", static _ =>
            new ElectLeadersRequest { TopicPartitions = [new() { Topic = "t", Partitions = [0] }] }),
        new("AlterPartitionReassignments", static _ =>
            new AlterPartitionReassignmentsRequest { Topics = [new() { Name = "t", Partitions = [new()] }] }),
        new("ListPartitionReassignments", static _ => new ListPartitionReassignmentsRequest()),
        new("DescribeProducers", static _ => new DescribeProducersRequest
        {
            Topics = [new() { Name = "t", PartitionIndexes = [0] }, new() { Name = "absent", PartitionIndexes = [0] }],
        }),
        new("DescribeTransactions", static _ =>
            new DescribeTransactionsRequest { TransactionalIds = ["tx", "absent"] }),
        new("ListTransactions", static _ => new ListTransactionsRequest()),
        new("WriteTxnMarkers", _ => new WriteTxnMarkersRequest
        {
            Markers = [new() { Topics = [new() { Name = isReal ? "t" : "absent", PartitionIndexes = [0] }] }],
        }),
    ];

    private IEnumerable<ApiCase> Configs()
    {
        (ConfigResourceType Type, string Name, string Key, string Value)[] resources =
        [
            (ConfigResourceType.Topic, "t", "retention.ms", "900000000"),
            (ConfigResourceType.Topic, "absent", "retention.ms", "900000000"),
            (ConfigResourceType.Group, "g", "consumer.heartbeat.interval.ms", "6000"),
            (ConfigResourceType.Broker, "1", "log.retention.ms", "900000000"),
            (ConfigResourceType.ClientMetrics, "m", "interval.ms", "60000"),
            (ConfigResourceType.BrokerLogger, "1", "no.such.logger", "INFO"),
        ];
        return resources.SelectMany(resource => (ApiCase[])
        [
            new($"DescribeConfigs of {resource.Type} {resource.Name}", _ => new DescribeConfigsRequest
            {
                Resources =
                    [
                        new()
                        {
                            ResourceType = (sbyte)resource.Type,
                            ResourceName = resource.Name,
                            ConfigurationKeys = ["x"],
                        },
                    ],
            }),
            new($"IncrementalAlterConfigs of {resource.Type} {resource.Name}", _ => new IncrementalAlterConfigsRequest
            {
                Resources =
                [
                    new()
                    {
                        ResourceType = (sbyte)resource.Type,
                        ResourceName = resource.Name,
                        Configs = [new() { Name = resource.Key, Value = resource.Value }],
                    },
                ],
                ValidateOnly = !isReal,
            }),
            new($"AlterConfigs of {resource.Type} {resource.Name}", _ => new AlterConfigsRequest
            {
                Resources =
                [
                    new()
                    {
                        ResourceType = (sbyte)resource.Type,
                        ResourceName = resource.Name,
                        Configs = [new() { Name = resource.Key, Value = resource.Value }],
                    },
                ],
                ValidateOnly = !isReal,
            }),
        ]).Where(static apiCase => apiCase.Name != "AlterConfigs of BrokerLogger 1");
    }

    private IEnumerable<ApiCase> Cluster() =>
    [
        new("ListConfigResources", static _ => new ListConfigResourcesRequest()),
        new("DescribeClientQuotas", static _ => new DescribeClientQuotasRequest()),
        new("AlterClientQuotas", _ => new AlterClientQuotasRequest
        {
            Entries =
            [
                new()
                {
                    Entity = [new() { EntityType = "user", EntityName = "x" }],
                    Ops = [new() { Key = "producer_byte_rate", Value = 1000 }],
                },
            ],
            ValidateOnly = !isReal,
        }),
        new("DescribeLogDirs", static _ => new DescribeLogDirsRequest { Topics = null }),
        new("AlterReplicaLogDirs", static _ => new AlterReplicaLogDirsRequest
        {
            Dirs = [new() { Path = "/absent", Topics = [new() { Name = "t", Partitions = [0] }] }],
        }),
        new("UpdateFeatures", static _ =>
            new UpdateFeaturesRequest { FeatureUpdates = [new() { Feature = "absent", MaxVersionLevel = 1 }] }),
        new("UnregisterBroker", _ => new UnregisterBrokerRequest { BrokerId = isReal ? 1 : 77 }),
        new("UnregisterController", static _ => new UnregisterControllerRequest { ControllerId = 77 }),
        new("DescribeQuorum", static _ =>
            new DescribeQuorumRequest { Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new()] }] }),
        new("AddRaftVoter", static _ => new AddRaftVoterRequest { ClusterId = OtherCluster }),
        new("RemoveRaftVoter", static _ => new RemoveRaftVoterRequest { ClusterId = OtherCluster }),
    ];

    private IEnumerable<ApiCase> Security() =>
    [
        new("DescribeAcls", static _ =>
        {
            DescribeAclsRequest request = AclCluster.AllAcls();
            request.PrincipalFilter = $"User:{AclCluster.Allowed}";
            return request;
        }),
        new("CreateAcls", _ => AclCluster.Creation(
            AclCluster.Acl("x", Permission.Topic(AccessOperation.Read), isReal ? "t" : ""))),
        new("DeleteAcls", _ => new DeleteAclsRequest
        {
            Filters =
            [
                new()
                {
                    ResourceTypeFilter = (sbyte)ResourceType.Topic,
                    ResourceNameFilter = isReal ? "*" : "absent",
                    PrincipalFilter = null,
                    HostFilter = null,
                    Operation = (sbyte)AccessOperation.Any,
                    PermissionType = (sbyte)AclPermissionType.Any,
                },
            ],
        }),
        new("DescribeUserScramCredentials", static _ =>
            new DescribeUserScramCredentialsRequest { Users = [new() { Name = "x" }] }),
        new("AlterUserScramCredentials", _ => new AlterUserScramCredentialsRequest
        {
            Upsertions =
            [
                new()
                {
                    Name = "x",
                    Mechanism = 1,
                    Iterations = isReal ? 4096 : 1,
                    Salt = [1],
                    SaltedPassword = new byte[32],
                },
            ],
        }),
        new("CreateDelegationToken for another user", _ => new CreateDelegationTokenRequest
        {
            OwnerPrincipalType = "User",
            OwnerPrincipalName = "x",
            Renewers = [new() { PrincipalType = "User", PrincipalName = "x" }],
            MaxLifetimeMs = -1,
        })
        {
            FirstVersion = 3,
        },
        new("DescribeDelegationToken", static _ => new DescribeDelegationTokenRequest
        {
            Owners = [new() { PrincipalType = "User", PrincipalName = AclCluster.Alice }],
        }),
        new("RenewDelegationToken", static _ => new RenewDelegationTokenRequest { Hmac = [1] }),
        new("ExpireDelegationToken", static _ => new ExpireDelegationTokenRequest { Hmac = [1] }),
    ];

    /// <summary>Those for the controller come from a node that is not in the cluster.</summary>
    private IEnumerable<ApiCase> OfOneListener() =>
    [
        new("DescribeCluster", static _ => new DescribeClusterRequest { IncludeClusterAuthorizedOperations = true }),
        .. ((ApiCase[])
        [
            new("DescribeCluster of controllers", static _ => new DescribeClusterRequest { EndpointType = 2 })
            {
                FirstVersion = 1,
            },
            new("Vote", static _ => new VoteRequest { ClusterId = OtherCluster }),
            new("BeginQuorumEpoch", static _ => new BeginQuorumEpochRequest { ClusterId = OtherCluster }),
            new("EndQuorumEpoch", static _ => new EndQuorumEpochRequest { ClusterId = OtherCluster }),
            new("Fetch of metadata", static _ => new FetchRequest { ClusterId = OtherCluster }) { FirstVersion = 12 },
            new("FetchSnapshot", static _ => new FetchSnapshotRequest { ClusterId = OtherCluster }),
            new("UpdateRaftVoter", static _ => new UpdateRaftVoterRequest { ClusterId = OtherCluster }),
            new("BrokerRegistration", static _ =>
                new BrokerRegistrationRequest { BrokerId = 77, ClusterId = OtherCluster }),
            new("BrokerHeartbeat", static _ => new BrokerHeartbeatRequest { BrokerId = 77 }),
            new("ControllerRegistration", _ => new ControllerRegistrationRequest { ControllerId = 77 }),
            new("AlterPartition", static _ => new AlterPartitionRequest { BrokerId = 77, Topics = [new()] }),
            new("AllocateProducerIds", static _ => new AllocateProducerIdsRequest { BrokerId = 77 }),
            new("AssignReplicasToDirs", static _ => new AssignReplicasToDirsRequest { BrokerId = 77 }),
            new("Envelope", _ => new EnvelopeRequest
            {
                RequestData = Wire.Frame(Deletion(6, isReal ? "victim" : "absent"), 6)[sizeof(int)..],
                RequestPrincipal = KafkaPrincipal.Anonymous.Serialize(),
                ClientHostAddress = [127, 0, 0, 1],
            }),
        ]).Select(static apiCase => apiCase with { IsForController = true }),
    ];

    private static DeleteTopicsRequest Deletion(short version, string name) => version < 6
        ? new DeleteTopicsRequest { TopicNames = [name], TimeoutMs = 30_000 }
        : new DeleteTopicsRequest { Topics = [new() { Name = name }], TimeoutMs = 30_000 };
}
