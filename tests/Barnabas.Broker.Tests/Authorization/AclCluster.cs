using System.Diagnostics;
using System.Text;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using static Barnabas.Metadata.AccessOperation;

namespace Barnabas.Broker.Tests;

/// <summary>
/// A node with an authorizer, ours or Apache Kafka. Its listeners without authentication serve a super user; users log
/// in on a second listener of the broker, and of the controller.
/// </summary>
internal sealed class AclCluster(int adminPort, int userPort, int controllerPort) : IDisposable
{
    /// <summary>Has no ACLs.</summary>
    public const string Nobody = "nobody";

    /// <summary>May do everything, by ACLs.</summary>
    public const string Allowed = "allowed";

    /// <summary>Has the ACLs of <see cref="Allowed"/>, and others that deny everything.</summary>
    public const string Denied = "denied";

    /// <summary>Gets its ACLs from each test.</summary>
    public const string Alice = "alice";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    private readonly Dictionary<(string User, bool IsController), RawConnection> _connections = [];

    /// <summary>Each has two users: <see cref="Only"/> and <see cref="AllBut"/>.</summary>
    public static Permission[] Permissions { get; } =
    [
        .. On(ResourceType.Topic, Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs),
        .. On(ResourceType.Group, Read, Delete, Describe, DescribeConfigs, AlterConfigs),
        .. On(ResourceType.Cluster, Create, Delete, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs),
        .. On(ResourceType.Cluster, IdempotentWrite),
        .. On(ResourceType.TransactionalId, Write, Describe),
        .. On(ResourceType.DelegationToken, Describe),
        .. On(ResourceType.User, CreateTokens, DescribeTokens),
    ];

    /// <summary>These can depend on Describe on topics. Each has a third user: <see cref="WithDescribe"/>.</summary>
    public static Permission[] Dependent { get; } =
        [Permission.Topic(Create), Permission.Cluster(Create), Permission.Topic(Delete)];

    public static string[] Users { get; } =
    [
        Nobody, Allowed, Denied, Alice, .. Permissions.Select(Only), .. Permissions.Select(AllBut),
        .. Dependent.Select(WithDescribe),
    ];

    public RawConnection Admin { get; } = RawConnection.To(adminPort);

    /// <summary>The id of the topic <c>t</c>.</summary>
    public Uuid TopicId { get; private set; }

    /// <summary>The producer with an open transaction on <c>t</c>, with the transactional id <c>tx</c>.</summary>
    public ProducerIdAndEpoch Producer { get; private set; }

    /// <summary>A user with this permission, and not even those that it implies.</summary>
    public static string Only(Permission permission) => $"only{permission.Resource}{permission.Operation}";

    public static string AllBut(Permission permission) => $"but{permission.Resource}{permission.Operation}";

    public static string WithDescribe(Permission permission) => $"with{permission.Resource}{permission.Operation}";

    /// <param name="ports">Of PLAINTEXT, CONTROLLER, USERS and OPERATORS.</param>
    public static string Properties(params int[] ports)
    {
        string jaas = "org.apache.kafka.common.security.plain.PlainLoginModule required "
            + string.Join(' ', Users.Select(static user => $"user_{user}=\"secret\"")) + ";";
        return $"""
            listeners=PLAINTEXT://127.0.0.1:{ports[0]},CONTROLLER://127.0.0.1:{ports[1]},\
              USERS://127.0.0.1:{ports[2]},OPERATORS://127.0.0.1:{ports[3]}
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,USERS:SASL_PLAINTEXT,\
              OPERATORS:SASL_PLAINTEXT
            controller.listener.names=CONTROLLER,OPERATORS
            sasl.enabled.mechanisms=PLAIN
            listener.name.users.plain.sasl.jaas.config={jaas}
            listener.name.operators.plain.sasl.jaas.config={jaas}
            authorizer.class.name={AuthorizerKeys.StandardAuthorizer}
            super.users=User:ANONYMOUS
            delegation.token.secret.key=secret
            auto.create.topics.enable=true
            transaction.state.log.min.isr=1
            group.consumer.session.timeout.ms=900000
            group.consumer.max.session.timeout.ms=900000
            share.coordinator.state.topic.replication.factor=1
            share.coordinator.state.topic.min.isr=1
            group.share.session.timeout.ms=900000
            group.share.max.session.timeout.ms=900000
            group.share.assignment.interval.ms=0
            group.streams.session.timeout.ms=900000
            group.streams.max.session.timeout.ms=900000
            group.streams.initial.rebalance.delay.ms=0
            group.streams.assignment.interval.ms=0
            metadata.max.idle.interval.ms=0
            """;
    }

    public static TestNode StartNode(string more = "") => TestNode.Start($"{Properties(0, 0, 0, 0)}\n{more}");

    public static AclCluster Of(TestNode node)
    {
        return new AclCluster(node.Port, PortOf("USERS"), PortOf("OPERATORS"));

        int PortOf(string listener) => node.Broker.Endpoints.Single(open => open.Listener == listener).Address.Port;
    }

    /// <param name="name">Null for all resources of the type.</param>
    public static AccessControlEntry Acl(
        string user, Permission permission, string? name = null, bool denies = false) => new(
            permission.Resource,
            name ?? (permission.Resource == ResourceType.Cluster ? Permission.ClusterName : "*"),
            PatternType.Literal,
            $"User:{user}",
            "*",
            permission.Operation,
            denies ? AclPermissionType.Deny : AclPermissionType.Allow);

    public static CreateAclsRequest Creation(params IEnumerable<AccessControlEntry> acls) => new()
    {
        Creations =
        [
            .. acls.Select(static acl => new CreateAclsRequest.AclCreation
            {
                ResourceType = (sbyte)acl.ResourceType,
                ResourceName = acl.ResourceName,
                ResourcePatternType = (sbyte)acl.PatternType,
                Principal = acl.Principal,
                Host = acl.Host,
                Operation = (sbyte)acl.Operation,
                PermissionType = (sbyte)acl.PermissionType,
            }),
        ],
    };

    public static void Await(Func<bool> condition)
    {
        var clock = Stopwatch.StartNew();
        while (!condition())
        {
            Assert.True(clock.Elapsed < Patience, "The node did not get there in time.");
            Thread.Sleep(20);
        }
    }

    public RawConnection As(string user, bool isController = false)
    {
        if (!_connections.TryGetValue((user, isController), out RawConnection? connection)
            || !connection.Socket.Connected)
        {
            connection = RawConnection.To(isController ? controllerPort : userPort);
            _connections[(user, isController)] = connection;
            connection.Ask<SaslHandshakeResponse>(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1);
            SaslAuthenticateRequest login = new() { AuthBytes = Encoding.UTF8.GetBytes($"\0{user}\0secret") };
            Assert.Equal(0, connection.Ask<SaslAuthenticateResponse>(login, 2).ErrorCode);
        }

        return connection;
    }

    /// <summary>Creates ACLs, and waits until the broker has them.</summary>
    public void Add(params IEnumerable<AccessControlEntry> acls)
    {
        CreateAclsRequest request = Creation(acls);
        int expected = CountAcls() + request.Creations.Count;
        Assert.All(
            Admin.Ask<CreateAclsResponse>(request, 3).Results, static result => Assert.Equal(0, result.ErrorCode));
        Await(() => CountAcls() == expected);
    }

    /// <summary>
    /// Gives the users their ACLs, and makes the topics <c>t</c> and <c>victim</c>, the group <c>g</c> with an offset,
    /// the consumer group <c>cg</c> and the streams group <c>sg</c> with a member each, two share groups, an open
    /// transaction, and a delegation token of Alice.
    /// </summary>
    public void Fill()
    {
        CreateTopicsRequest topics = new() { TimeoutMs = 30_000, Topics = [Topic("t"), Topic("victim")] };
        TopicId = Admin.Ask<CreateTopicsResponse>(topics, 7).Topics.Single(static made => made.Name == "t").TopicId;
        Add(Users.SelectMany(AclsOf));
        Await(() => Admin.Ask<ProduceResponse>(Wire.Produce("t", TestBatch.Of("a")), 9)
            .Responses[0].PartitionResponses[0].ErrorCode == 0);
        OffsetCommitRequest commit =
            new() { GroupId = "g", Topics = [new() { Name = "t", Partitions = [new() { CommittedOffset = 1 }] }] };
        Admin.Ask<FindCoordinatorResponse>(new FindCoordinatorRequest { Key = "g" }, 2);
        Await(() => Admin.Ask<OffsetCommitResponse>(commit, 8).Topics[0].Partitions[0].ErrorCode == 0);
        Await(() => Admin.Ask<ListGroupsResponse>(new ListGroupsRequest(), 4).ErrorCode == 0);
        Await(() => Admin.Ask<ConsumerGroupHeartbeatResponse>(Joining("cg", "t"), 1)
            .Assignment?.TopicPartitions.Count > 0);
        Await(() => Admin.Ask<StreamsGroupHeartbeatResponse>(StreamsGroupCases.Joining("sg", "member"), 0)
            .ActiveTasks?.Count > 0);
        ShareGroupCases.Fill(Admin);
        TransactionalClient producer = new(Admin, "tx", isOld: true);
        producer.Init(timeoutMs: 900_000);
        Assert.Equal(ErrorCode.None, producer.Add("t", 0));
        Producer = producer.Producer;
        Await(() => Admin.Ask<ListTransactionsResponse>(new ListTransactionsRequest(), 0).ErrorCode == 0);
        Await(() => Admin.Ask<InitProducerIdResponse>(new InitProducerIdRequest { TransactionalId = null }, 4)
            .ErrorCode == 0);
        As(Alice).Ask<CreateDelegationTokenResponse>(
            new CreateDelegationTokenRequest { OwnerPrincipalType = null, OwnerPrincipalName = null }, 3);
        Await(() => As(Alice)
            .Ask<DescribeDelegationTokenResponse>(new DescribeDelegationTokenRequest { Owners = null }, 3)
            .Tokens.Count > 0);
    }

    public static CreateTopicsRequest.CreatableTopic Topic(string name) =>
        new() { Name = name, NumPartitions = 1, ReplicationFactor = 1 };

    public static ConsumerGroupHeartbeatRequest Joining(string group, params string[] topics) => new()
    {
        GroupId = group,
        MemberId = "member",
        RebalanceTimeoutMs = 900_000,
        SubscribedTopicNames = [.. topics],
        TopicPartitions = [],
    };

    public static DescribeAclsRequest AllAcls() => new()
    {
        ResourceTypeFilter = (sbyte)ResourceType.Any,
        ResourceNameFilter = null,
        PatternTypeFilter = (sbyte)PatternType.Any,
        PrincipalFilter = null,
        HostFilter = null,
        Operation = (sbyte)Any,
        PermissionType = (sbyte)AclPermissionType.Any,
    };

    public void Dispose()
    {
        Admin.Dispose();
        foreach (RawConnection connection in _connections.Values)
        {
            connection.Dispose();
        }
    }

    private static IEnumerable<Permission> On(ResourceType type, params AccessOperation[] operations) =>
        operations.Select(operation => new Permission(type, operation));

    private static IEnumerable<AccessControlEntry> AclsOf(string user)
    {
        Permission[] all = [.. Permissions.Select(static permission => permission with { Operation = All }).Distinct()];
        IEnumerable<Permission> allowed = user is Allowed or Denied || user.StartsWith("but", StringComparison.Ordinal)
            ? all
            : user.StartsWith("with", StringComparison.Ordinal)
                ? [Permission.Topic(Describe), Dependent.Single(permission => WithDescribe(permission) == user)]
            : Permissions.Where(permission => Only(permission) == user);
        IEnumerable<Permission> denied = user == Denied ? all
            : user.StartsWith("only", StringComparison.Ordinal)
                ? Permissions.Where(
                    permission => Only(permission) != user && permission.Operation is Describe or DescribeConfigs)
            : Permissions.Where(permission => AllBut(permission) == user);

        // Apache Kafka must read the range of hosts as we do.
        return allowed.Select(permission => Acl(user, permission) with { Host = "127.0.0.0/8" })
            .Concat(denied.Select(permission => Acl(user, permission, denies: true)));
    }

    private int CountAcls() =>
        Admin.Ask<DescribeAclsResponse>(AllAcls(), 3).Resources.Sum(static resource => resource.Acls.Count);
}
