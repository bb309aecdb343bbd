using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>The handlers of each kind of listener. Only what is listed here is served and advertised.</summary>
internal static class HandlerTable
{
    /// <summary>Listeners for clients and brokers.</summary>
    public static RequestDispatcher ForBroker(BrokerParts parts)
    {
        RequestDispatcher table = new();
        table.Add(new ProduceHandler(
            parts.Cluster, parts.Topics, parts.Appender, parts.Transactions!.Verifier, parts.Traffic));
        table.Add(new FetchHandler(
            parts.Cluster,
            parts.Topics,
            parts.FetchSessions,
            parts.FetchLimits,
            parts.IsrChanges,
            parts.Brokers,
            parts.ReplicationQuotas.Leader,
            parts.ColdReads,
            parts.Traffic));
        table.Add(new ListOffsetsHandler(parts.Cluster, parts.Topics, parts.ColdReads));
        table.Add(new OffsetForLeaderEpochHandler(parts.Cluster, parts.Topics));
        table.Add(new DeleteRecordsHandler(parts.Cluster, parts.Topics, parts.Directories, parts.ColdReads));
        table.Add(new MetadataHandler(parts.Cluster, parts.AutoCreation));
        table.Add(new DescribeClusterHandler(parts.Cluster));
        table.Add(new DescribeTopicPartitionsHandler(parts.Cluster, parts.Configs.Node.Fetch.DescribedPartitionsMax));
        table.Add(new DescribeConfigsHandler(parts.Cluster, parts.Configs, LoggersOf(parts)));
        table.Add(new ListConfigResourcesHandler(parts.Cluster));
        table.Add(new DescribeClientQuotasHandler(parts.Cluster));
        table.Add(new DescribeLogDirsHandler(parts.Directories, parts.Disk, parts.Cluster));
        table.Add(new AlterReplicaLogDirsHandler(parts.Cluster, parts.Topics, parts.Moves, parts.Quorum.Mailbox));
        table.Add(new FindCoordinatorHandler(
            parts.Cluster, parts.Groups!, parts.Transactions.Coordinator, parts.AutoCreation));
        AddGroups(table, parts.Groups!, new ConsumerGroupSupport(parts.Cluster, parts.Configs.Node.Groups));
        AddTransactions(table, parts, parts.Groups!, parts.Transactions);
        AddController(table, parts.Controller, parts, self: parts.Cluster.Self);
        AddQuestions(table, parts);
        AddSecurity(table, parts.Cluster);
        AddTelemetry(table, parts);
        table.Add(new ApiVersionsHandler(parts.Cluster, table, () => parts.Quorum.KRaftVersion));
        return table;
    }

    /// <summary>
    /// Listeners of controllers: for other nodes, and for tools that connect to the controllers directly (KIP-919).
    /// </summary>
    public static RequestDispatcher ForController(BrokerParts parts)
    {
        RequestDispatcher table = new();
        table.Add(new DescribeControllersHandler(parts.Cluster, parts.Quorum));
        table.Add(new DescribeConfigsHandler(parts.Cluster, parts.Configs, LoggersOf(parts)));
        AddController(table, parts.Quorum, parts, self: null);
        AddBrokers(table, parts);
        AddQuorum(table, parts.Quorum);
        AddSecurity(table, parts.Cluster);
        table.Add(new DescribeQuorumHandler(parts.Quorum, parts.Time));
        table.Add(new AddRaftVoterHandler(parts.Quorum));
        table.Add(new RemoveRaftVoterHandler(parts.Quorum));
        table.Add(new EnvelopeHandler(parts.Quorum, parts.Cluster.Self, table));
        table.Add(new ApiVersionsHandler(parts.Cluster, table, () => parts.Quorum.KRaftVersion));
        return table;
    }

    /// <summary>Requests that brokers send to the controller.</summary>
    private static void AddBrokers(RequestDispatcher table, BrokerParts parts)
    {
        MetadataQuorum quorum = parts.Quorum;
        table.Add(new BrokerHeartbeatHandler(quorum, parts.Watch));
        table.Add(new BrokerRegistrationHandler(quorum, parts.Refused));
        table.Add(new CommandHandler<ControllerRegistrationRequest>(
            ApiKey.ControllerRegistration, quorum, static asked => new RegisterControllerCommand(asked)));
        table.Add(new CommandHandler<AlterPartitionRequest>(
            ApiKey.AlterPartition, quorum, static asked => new AlterPartitionCommand(asked)));
        table.Add(new CommandHandler<AllocateProducerIdsRequest>(
            ApiKey.AllocateProducerIds, quorum, static asked => new AllocateProducerIdsCommand(asked)));
        table.Add(new CommandHandler<AssignReplicasToDirsRequest>(
            ApiKey.AssignReplicasToDirs, quorum, static asked => new AssignReplicasToDirsCommand(asked)));
    }

    /// <summary>Requests that only the active controller's node can answer; other nodes forward them.</summary>
    private static void AddQuestions(RequestDispatcher table, BrokerParts parts)
    {
        BrokerId self = parts.Cluster.Self;
        table.Add(new LeaderHandler<DescribeQuorumRequest, DescribeQuorumResponse>(
            new DescribeQuorumHandler(parts.Quorum, parts.Time),
            parts.Controller,
            self,
            static (answer, error, text) => (answer.ErrorCode, answer.ErrorMessage) = ((short)error, text)));
        table.Add(new LeaderHandler<AddRaftVoterRequest, AddRaftVoterResponse>(
            new AddRaftVoterHandler(parts.Quorum),
            parts.Controller,
            self,
            static (answer, error, text) => (answer.ErrorCode, answer.ErrorMessage) = ((short)error, text)));
        table.Add(new LeaderHandler<RemoveRaftVoterRequest, RemoveRaftVoterResponse>(
            new RemoveRaftVoterHandler(parts.Quorum),
            parts.Controller,
            self,
            static (answer, error, text) => (answer.ErrorCode, answer.ErrorMessage) = ((short)error, text)));
    }

    private static void AddSecurity(RequestDispatcher table, ClusterView cluster)
    {
        table.Add(new DescribeUserScramCredentialsHandler(cluster));
        table.Add(new NoSaslHandler<SaslHandshakeRequest>(
            ApiKey.SaslHandshake, static error => new SaslHandshakeResponse { ErrorCode = (short)error }));
        table.Add(new NoSaslHandler<SaslAuthenticateRequest>(
            ApiKey.SaslAuthenticate,
            static error => new SaslAuthenticateResponse
            {
                ErrorCode = (short)error,
                ErrorMessage = "This listener has no authentication.",
            }));
        table.Add(new NoAuthorizerHandler<DescribeAclsRequest>(
            ApiKey.DescribeAcls,
            static (_, error, text) => new DescribeAclsResponse { ErrorCode = (short)error, ErrorMessage = text }));
        table.Add(new NoAuthorizerHandler<CreateAclsRequest>(
            ApiKey.CreateAcls,
            static (asked, error, text) => new CreateAclsResponse
            {
                Results = asked.Creations.ConvertAll(
                    _ => new CreateAclsResponse.AclCreationResult { ErrorCode = (short)error, ErrorMessage = text }),
            }));
        table.Add(new NoAuthorizerHandler<DeleteAclsRequest>(
            ApiKey.DeleteAcls,
            static (asked, error, text) => new DeleteAclsResponse
            {
                FilterResults = asked.Filters.ConvertAll(_ => new DeleteAclsResponse.DeleteAclsFilterResult
                {
                    ErrorCode = (short)error,
                    ErrorMessage = text,
                }),
            }));
    }

    /// <summary>Requests between controllers and observers.</summary>
    private static void AddQuorum(RequestDispatcher table, MetadataQuorum quorum)
    {
        table.Add(new VoteHandler(quorum));
        table.Add(new BeginQuorumEpochHandler(quorum));
        table.Add(new EndQuorumEpochHandler(quorum));
        table.Add(new MetadataFetchHandler(quorum));
        table.Add(new FetchSnapshotHandler(quorum));
        table.Add(new UpdateRaftVoterHandler(quorum));
    }

    /// <summary>
    /// Only with a receiver: clients push metrics to every broker that advertises these APIs (KIP-714).
    /// </summary>
    private static void AddTelemetry(RequestDispatcher table, BrokerParts parts)
    {
        if (parts.Telemetry is { } receiver)
        {
            ClientTelemetry telemetry = new(parts.Cluster, parts.Entropy);
            int bytesMax = parts.Configs.Node.TelemetryBytesMax;
            table.Add(new GetTelemetrySubscriptionsHandler(telemetry, bytesMax));
            table.Add(new PushTelemetryHandler(telemetry, receiver, parts.Codecs, bytesMax, parts.ColdReads));
        }
    }

    private static void AddGroups(
        RequestDispatcher table, GroupCoordinator groups, ConsumerGroupSupport consumerGroups)
    {
        table.Add(new JoinGroupHandler(groups));
        table.Add(new SyncGroupHandler(groups));
        table.Add(new HeartbeatHandler(groups));
        table.Add(new LeaveGroupHandler(groups));
        table.Add(new OffsetCommitHandler(groups));
        table.Add(new OffsetFetchHandler(groups));
        table.Add(new OffsetDeleteHandler(groups));
        table.Add(new ListGroupsHandler(groups));
        table.Add(new DescribeGroupsHandler(groups));
        table.Add(new DeleteGroupsHandler(groups));
        table.Add(new ConsumerGroupHeartbeatHandler(groups, consumerGroups));
        table.Add(new ConsumerGroupDescribeHandler(groups, consumerGroups));
    }

    private static void AddTransactions(
        RequestDispatcher table, BrokerParts parts, GroupCoordinator groups, TransactionParts transactions)
    {
        TransactionCoordinator coordinator = transactions.Coordinator;
        table.Add(new InitProducerIdHandler(
            parts.ProducerIds, coordinator, parts.Configs.Node.ServesUnstableApis));
        table.Add(new AddPartitionsToTxnHandler(coordinator));
        table.Add(new AddOffsetsToTxnHandler(coordinator, groups));
        table.Add(new TxnOffsetCommitHandler(parts.Topics, transactions.Verifier, groups));
        table.Add(new EndTxnHandler(coordinator));
        table.Add(new WriteTxnMarkersHandler(transactions.Markers));
        table.Add(new DescribeTransactionsHandler(coordinator));
        table.Add(new ListTransactionsHandler(coordinator));
        table.Add(new DescribeProducersHandler(parts.Cluster, parts.Topics));
    }

    private static void AddController(
        RequestDispatcher table, IControllerChannel controller, BrokerParts parts, BrokerId? self)
    {
        table.Add(new CreateTopicsHandler(controller, parts.Configs, parts.Quotas, parts.Time));
        table.Add(new DeleteTopicsHandler(controller, parts.Configs, parts.Quotas, parts.Time));
        table.Add(new CreatePartitionsHandler(controller, parts.Quotas, parts.Time));
        table.Add(new AlterPartitionReassignmentsHandler(controller));
        table.Add(new ListPartitionReassignmentsHandler(controller));
        table.Add(new ElectLeadersHandler(controller));
        BrokerConfigCheck? brokers = self is { } broker ? new BrokerConfigCheck(broker, parts.Configs) : null;
        table.Add(new AlterConfigsHandler(controller, brokers));
        table.Add(new IncrementalAlterConfigsHandler(
            controller, brokers, LoggersOf(parts), new ConfigValidation(parts.Configs.Node)));
        table.Add(new UpdateFeaturesHandler(controller));
        table.Add(new UnregisterBrokerHandler(controller));
        table.Add(new UnregisterControllerHandler(controller));
        table.Add(new AlterClientQuotasHandler(controller));
    }

    private static BrokerLoggerConfigs LoggersOf(BrokerParts parts) => new(parts.Cluster.Self, parts.Loggers);
}
