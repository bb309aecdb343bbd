using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Broker.Tests;

/// <summary>The requests of producers and consumers.</summary>
/// <param name="isReal">
/// They would change the node if they were allowed. Otherwise they can be repeated with the same result.
/// </param>
internal sealed class ClientCases(AclCluster cluster, bool isReal)
{
    private static readonly Uuid UnknownId = new(7, 7);

    private long ProducerId => isReal ? cluster.Producer.ProducerId : 999_999;

    private short Epoch => cluster.Producer.Epoch;

    /// <summary>A topic that exists and one that does not.</summary>
    private (string Name, Uuid Id)[] Topics => [("t", cluster.TopicId), ("absent", UnknownId)];

    public IEnumerable<ApiCase> All => [.. Records(), .. Groups(), .. Offsets(), .. Transactions()];

    private List<T> Each<T>(Func<string, Uuid, T> make) => [.. Topics.Select(topic => make(topic.Name, topic.Id))];

    private IEnumerable<ApiCase> Records() =>
    [
        new("Produce", _ => Produce(null, TestBatch.Of("a"))),
        new("Produce in a transaction", _ => Produce("tx", Transactional())),
        new("Produce in a transaction without its id", _ => Produce(null, Transactional())),
        new("Fetch", version => Fetch(version, -1)),
        new("Fetch as a replica", version => Fetch(version, 77)),
        new("ListOffsets", _ => new ListOffsetsRequest
        {
            ReplicaId = -1,
            Topics = Each(static (name, _) =>
                new ListOffsetsRequest.ListOffsetsTopic { Name = name, Partitions = [new() { Timestamp = -1 }] }),
        }),
        new("OffsetForLeaderEpoch", _ => new OffsetForLeaderEpochRequest
        {
            Topics = Each(static (name, _) =>
                new OffsetForLeaderEpochRequest.OffsetForLeaderTopic { Topic = name, Partitions = [new()] }),
        }),
        new("Metadata of all topics", static version => new MetadataRequest
        {
            Topics = version == 0 ? [] : null,
            IncludeTopicAuthorizedOperations = version >= 8,
        }),
        new("Metadata with the cluster's operations", static _ =>
            new MetadataRequest { Topics = [], IncludeClusterAuthorizedOperations = true })
        {
            FirstVersion = 8,
            LastVersion = 10,
        },
        new("Metadata by name", version => new MetadataRequest
        {
            // Whether a topic may be created is checked before its name.
            Topics = [new() { Name = "t" }, new() { Name = isReal ? "new" : "bad name" }],
            IncludeTopicAuthorizedOperations = version >= 8,
        }),
        new("Metadata by id", _ => new MetadataRequest
        {
            Topics = Each(static (_, id) => new MetadataRequest.MetadataRequestTopic { Name = null, TopicId = id }),
        })
        {
            FirstVersion = 12,
        },
    ];

    private IEnumerable<ApiCase> Groups() =>
    [
        new("FindCoordinator of a group", static version => Coordinator(version, "g", 0)),
        new("FindCoordinator of a transaction", static version => Coordinator(version, "tx", 1)) { FirstVersion = 1 },
        new("JoinGroup", _ => new JoinGroupRequest
        {
            GroupId = "joined",
            SessionTimeoutMs = isReal ? 10_000 : 1,
            ProtocolType = "consumer",
            Protocols = [new() { Name = "range" }],
        }),
        new("SyncGroup", static _ =>
            new SyncGroupRequest { GroupId = "g", MemberId = "m", ProtocolType = "consumer", ProtocolName = "range" }),
        new("Heartbeat", static _ => new HeartbeatRequest { GroupId = "g", MemberId = "m" }),
        new("LeaveGroup", static version => version < 3
            ? new LeaveGroupRequest { GroupId = "g", MemberId = "m" }
            : new LeaveGroupRequest { GroupId = "g", Members = [new() { MemberId = "m" }] }),
        new("ListGroups", static _ => new ListGroupsRequest()),
        new("DescribeGroups", static version =>
            new DescribeGroupsRequest { Groups = ["g", "absent"], IncludeAuthorizedOperations = version >= 3 }),
        new("DeleteGroups", _ => new DeleteGroupsRequest { GroupsNames = [isReal ? "g" : "cg", "absent"] }),
        new("ConsumerGroupHeartbeat", _ =>
        {
            ConsumerGroupHeartbeatRequest request = AclCluster.Joining("cg", "t");
            (request.MemberId, request.MemberEpoch) = ("other", isReal ? 0 : 5);
            return request;
        }),
        new("ConsumerGroupDescribe", static _ =>
            new ConsumerGroupDescribeRequest { GroupIds = ["cg", "absent"], IncludeAuthorizedOperations = true }),
    ];

    private IEnumerable<ApiCase> Offsets() =>
    [
        new("OffsetCommit", _ => new OffsetCommitRequest
        {
            GroupId = "g",
            Topics = Each(static (name, id) => new OffsetCommitRequest.OffsetCommitRequestTopic
            {
                Name = name,
                TopicId = id,
                Partitions = [new() { CommittedOffset = 1 }],
            }),
        }),
        new("OffsetFetch", version => version < 8
            ? new OffsetFetchRequest
            {
                GroupId = "g",
                Topics = Each(static (name, _) =>
                    new OffsetFetchRequest.OffsetFetchRequestTopic { Name = name, PartitionIndexes = [0] }),
            }
            : OffsetsOf(Each(static (name, id) => new OffsetFetchRequest.OffsetFetchRequestTopics
            {
                Name = name,
                TopicId = id,
                PartitionIndexes = [0],
            }))),
        new("OffsetFetch of all topics", static version =>
            version < 8 ? new OffsetFetchRequest { GroupId = "g", Topics = null } : OffsetsOf(null))
        {
            FirstVersion = 2,
        },
        new("OffsetDelete", _ => new OffsetDeleteRequest
        {
            GroupId = isReal ? "g" : "cg",
            Topics = Each(static (name, _) =>
                new OffsetDeleteRequest.OffsetDeleteRequestTopic { Name = name, Partitions = [new()] }),
        }),
    ];

    private IEnumerable<ApiCase> Transactions() =>
    [
        new("InitProducerId", static _ => new InitProducerIdRequest { TransactionalId = null }),
        new("InitProducerId with a transactional id", _ =>
            new InitProducerIdRequest { TransactionalId = "tx", TransactionTimeoutMs = isReal ? 60_000 : -5 }),
        new("AddPartitionsToTxn", _ => new AddPartitionsToTxnRequest
        {
            V3AndBelowTransactionalId = "tx",
            V3AndBelowProducerId = ProducerId,
            V3AndBelowProducerEpoch = Epoch,
            V3AndBelowTopics = [new() { Name = "victim", Partitions = [0] }],
        })
        {
            LastVersion = 3,
        },
        new("AddPartitionsToTxn of a broker", _ => new AddPartitionsToTxnRequest
        {
            Transactions =
            [
                new()
                {
                    TransactionalId = "tx",
                    ProducerId = ProducerId,
                    ProducerEpoch = Epoch,
                    Topics = [new() { Name = "victim", Partitions = [0] }],
                },
            ],
        })
        {
            FirstVersion = 4,
        },
        new("AddOffsetsToTxn", _ => new AddOffsetsToTxnRequest
        {
            TransactionalId = "tx",
            ProducerId = ProducerId,
            ProducerEpoch = Epoch,
            GroupId = "g",
        }),
        new("TxnOffsetCommit", _ => new TxnOffsetCommitRequest
        {
            TransactionalId = "tx",
            GroupId = "g",
            ProducerId = ProducerId,
            ProducerEpoch = Epoch,
            Topics = Each(static (name, id) => new TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic
            {
                Name = name,
                TopicId = id,
                Partitions = [new()],
            }),
        }),
        new("EndTxn", _ =>
            new EndTxnRequest { TransactionalId = "tx", ProducerId = ProducerId, ProducerEpoch = Epoch }),
    ];

    private static FindCoordinatorRequest Coordinator(short version, string key, sbyte type) => version < 4
        ? new FindCoordinatorRequest { Key = key, KeyType = type }
        : new FindCoordinatorRequest { CoordinatorKeys = [key], KeyType = type };

    private static OffsetFetchRequest OffsetsOf(List<OffsetFetchRequest.OffsetFetchRequestTopics>? topics) =>
        new() { Groups = [new() { GroupId = "g", Topics = topics }] };

    private byte[] Transactional() => TestBatch.Of(
        new RecordBatchTemplate { Producer = new(ProducerId, Epoch), BaseSequence = 0, IsTransactional = true }, "a");

    private ProduceRequest Produce(string? transactionalId, byte[] batch) => new()
    {
        TransactionalId = transactionalId,
        Acks = -1,
        TimeoutMs = 30_000,
        TopicData = Each((name, id) => new ProduceRequest.TopicProduceData
        {
            Name = name,
            TopicId = id,
            PartitionData = [new() { Records = batch }],
        }),
    };

    private FetchRequest Fetch(short version, int replica) => new()
    {
        ReplicaId = version < 15 ? replica : -1,
        ReplicaState = new() { ReplicaId = version < 15 ? -1 : replica },
        Topics = Each(static (name, id) => new FetchRequest.FetchTopic
        {
            Topic = name,
            TopicId = id,
            Partitions = [new() { PartitionMaxBytes = 100 }],
        }),
    };
}
