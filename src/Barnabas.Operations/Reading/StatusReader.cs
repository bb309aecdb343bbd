using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Operations;

/// <summary>Sends the requests for one <see cref="ClusterStatus"/>, to all brokers at once.</summary>
internal sealed class StatusReader(NodeCalls nodes, StatusScope scope, TimeProvider time, Deadline deadline)
{
    /// <summary>Fenced brokers, and a better source of metadata, are awaited for this part of the timeout.</summary>
    private const double Grace = 0.25;

    /// <summary>An authorizer logs each topic that it denies.</summary>
    private const int UnlistedTopicsMax = 500;

    private const string WhenSilent =
        "Check whether the brokers are still starting, paused, or blocked by a disk; other brokers may answer. If "
        + "connecting and logging in are slow, use a longer --timeout";

    private const string WhenClosed =
        "Check the addresses and the network, and start the nodes that are down. A broker that runs opens its port "
        + "only when it has reached a majority of the controllers, or ZooKeeper; its log tells what it waits for";

    private static readonly TimeSpan LinkCheckMin = TimeSpan.FromSeconds(2);

    public static async Task<ClusterStatus> ReadAsync(
        NodeCalls nodes, StatusScope scope, TimeProvider time, CancellationToken cancellation)
    {
        using Deadline bootstrap = new(scope.Timeout, time, cancellation);
        (BrokerInfo, DescribeClusterResponse) seed =
            await new StatusReader(nodes, scope, time, bootstrap).BootstrapAsync().ConfigureAwait(false);

        // The brokers need logins of their own, so a slow first one must not use up their time.
        using Deadline deadline = new(scope.Timeout, time, cancellation);
        ClusterStatus status =
            await new StatusReader(nodes, scope, time, deadline).ReadAsync(seed).ConfigureAwait(false);
        return scope.ChecksLogs
            ? await new LogCheckReader(nodes, status, scope, time, cancellation).ReadAsync().ConfigureAwait(false)
            : status;
    }

    private static List<BrokerInfo> BrokersOf(DescribeClusterResponse cluster) =>
    [
        .. cluster.Brokers.Select(static broker =>
            new BrokerInfo(broker.BrokerId, new BrokerAddress(broker.Host, broker.Port), broker.Rack)
            {
                IsFenced = broker.IsFenced
            }),
    ];

    /// <summary>Brokers that have replicas and are not listed any more, although they may still run.</summary>
    private static IEnumerable<BrokerInfo> FormerOf(
        DescribeClusterResponse cluster, MetadataResponse metadata, List<BrokerInfo> listed) => cluster.FormerBrokers
        .Where(candidate => !listed.Exists(broker => broker.Id == candidate.BrokerId)
            && metadata.Topics.Any(
                topic => topic.Partitions.Any(partition => partition.ReplicaNodes.Contains(candidate.BrokerId))))
        .DistinctBy(static broker => broker.BrokerId)
        .Select(
            static broker => new BrokerInfo(broker.BrokerId, new(broker.Host, broker.Port), null) { IsFenced = true });

    private async Task<ClusterStatus> ReadAsync((BrokerInfo Node, DescribeClusterResponse State) seed)
    {
        using Deadline grace = new(scope.Timeout * Grace, time, deadline.Cancellation);
        Dictionary<BrokerInfo, Task<NodeResult<DescribeClusterResponse>>> probes = BrokersOf(seed.State).ToDictionary(
            static broker => broker, broker => ProbeAsync(broker, broker.IsFenced ? grace : deadline));
        await ((Task)Task.WhenAll(probes.Values)).WaitAsync(grace.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A broker that is cut off from the controller, or still starting, has outdated metadata.
        (BrokerInfo source, DescribeClusterResponse state) = probes
            .Where(static probe => probe.Value is { IsCompletedSuccessfully: true, Result.Response.ErrorCode: 0 })
            .Select(static probe => (Node: probe.Key, State: probe.Value.Result.Response!))
            .Where(probe => probe.State.ClusterId == seed.State.ClusterId)
            .Append(seed)
            .OrderBy(static probe => probe.State.IsStalled)
            .ThenBy(static probe => probe.State.ControllerProblem is not null)
            .ThenByDescending(static probe => probe.State.MetadataOffset)
            .ThenBy(static probe => probe.Node.IsFenced)
            .First();
        List<BrokerInfo> brokers = BrokersOf(state);
        nodes.Remember(brokers.FindAll(static broker => !broker.IsFenced));

        BrokerInfo? active = brokers.Find(broker => broker.Id == state.ControllerId);
        Task<ClusterResponses> controller = SendToControllerAsync(source, state, active);
        NodeResult<MetadataResponse> result = await nodes
            .SendAsync<MetadataResponse>(source, StatusRequests.Metadata(scope), deadline).ConfigureAwait(false);
        MetadataResponse metadata = result.Response ?? throw result.Failure!;
        Task<NodeResult<DescribeConfigsResponse>> configs =
            nodes.SendAsync<DescribeConfigsResponse>(source, StatusRequests.TopicConfigs(metadata), deadline);
        using Deadline lateGrace = new(scope.Timeout * Grace, time, deadline.Cancellation);
        BrokerResponses[] responses = await Task.WhenAll(brokers
            .Concat(FormerOf(state, metadata, brokers))
            .Select(broker => ReadBrokerAsync(
                broker,
                probes.GetValueOrDefault(broker) ?? ProbeAsync(broker, broker.IsFenced ? lateGrace : deadline),
                metadata))).ConfigureAwait(false);
        ClusterResponses cluster = await controller.ConfigureAwait(false) with
        {
            Metadata = metadata,
            TopicConfigs = await configs.ConfigureAwait(false),
            ChangingTopics = await FindChangingTopicsAsync(source, metadata, responses).ConfigureAwait(false),
        };
        if (!scope.ConfirmsReplicas)
        {
            return Build();
        }

        using Deadline limit = new(scope.Timeout * Grace, time, deadline.Cancellation);
        ReplicaConfirmation confirmation = new(nodes, source, cluster.UsesZooKeeper ? active ?? source : source, time);
        return await confirmation.ReadAsync(cluster, Build, limit).ConfigureAwait(false);

        ClusterStatus Build() =>
            new StatusBuilder(cluster, responses, hasAllTopics: scope.Topics is null).Build(time.GetUtcNow());
    }

    /// <summary>
    /// Topics are listed before their logs, and without those that the user may not see. A request by name
    /// distinguishes these from the ones that were created or deleted in between.
    /// </summary>
    private async Task<string[]> FindChangingTopicsAsync(
        BrokerInfo source, MetadataResponse metadata, BrokerResponses[] responses)
    {
        string[] unlisted = scope is not { ChecksLogs: true, Topics: null } ? [] :
        [
            .. responses.SelectMany(static candidate => candidate.Directories?.Results ?? [])
                .SelectMany(static result => result.Topics)
                .Select(static topic => topic.Name).Except(metadata.Topics.Select(static topic => topic.Name!)),
        ];
        if (unlisted.Length is 0 or > UnlistedTopicsMax)
        {
            return [];
        }

        using Deadline limit = new(scope.Timeout * Grace, time, deadline.Cancellation);
        NodeResult<MetadataResponse> named = await nodes
            .SendAsync<MetadataResponse>(source, StatusRequests.Metadata(scope with { Topics = unlisted }), limit)
            .ConfigureAwait(false);
        return
        [
            .. (named.Response?.Topics ?? [])
                .Where(static topic => topic.ErrorCode != (short)ErrorCode.TopicAuthorizationFailed)
                .Select(static topic => topic.Name!),
        ];
    }

    /// <summary>Asks all seeds at once, so that one that hangs does not hide the others.</summary>
    private async Task<(BrokerInfo Node, DescribeClusterResponse State)> BootstrapAsync()
    {
        Dictionary<Task<NodeResult<DescribeClusterResponse>>, BrokerInfo> seeds =
            nodes.Seeds.ToDictionary(seed => ProbeAsync(seed, deadline));
        List<KafkaException> failures = [];
        bool isAnyOpen = false;
        while (seeds.Count > 0)
        {
            Task<NodeResult<DescribeClusterResponse>> probe = await Task.WhenAny(seeds.Keys).ConfigureAwait(false);
            BrokerInfo seed = seeds[probe];
            seeds.Remove(probe);
            (DescribeClusterResponse? state, KafkaException? failure) = await probe.ConfigureAwait(false);
            if (state is { ErrorCode: 0 })
            {
                return (seed, state);
            }

            isAnyOpen |= failure is null || nodes.PortOf(seed, failure) == PortState.Open;
            failures.Add(failure ?? new KafkaException(
                (ErrorCode)state!.ErrorCode,
                $"{seed.Address}: {state.ErrorMessage ?? ((ErrorCode)state.ErrorCode).ToString()}"));
        }

        throw failures.Find(static failure => !failure.IsRetriable) ?? new KafkaException(
            failures[0].ErrorCode,
            $"no broker answers: {string.Join("; ", failures.Select(static failure => failure.Message))}. "
            + (isAnyOpen ? WhenSilent : WhenClosed));
    }

    /// <summary>With ZooKeeper only the controller lists reassignments; with KRaft every broker forwards.</summary>
    /// <returns>Without the metadata and the configurations of topics.</returns>
    private async Task<ClusterResponses> SendToControllerAsync(
        BrokerInfo source, DescribeClusterResponse state, BrokerInfo? controller)
    {
        Func<Deadline, Task<NodeResult<DescribeQuorumResponse>>> describe =
            until => nodes.SendToControllerAsync<DescribeQuorumResponse>(source, StatusRequests.Quorum(), until);
        NodeResult<DescribeQuorumResponse> quorum = await describe(deadline).ConfigureAwait(false);
        bool usesZooKeeper = quorum.Failure?.ErrorCode == ErrorCode.UnsupportedVersion;
        if (usesZooKeeper)
        {
            describe = until => DescribeMigrationQuorumAsync(source, until);
            quorum = await describe(deadline).ConfigureAwait(false);
        }

        NodeResult<ListPartitionReassignmentsResponse> reassignments = await nodes
            .SendToControllerAsync<ListPartitionReassignmentsResponse>(
                usesZooKeeper ? controller ?? source : source, StatusRequests.Reassignments(scope), deadline)
            .ConfigureAwait(false);
        ClusterResponses responses =
            new(state, new MetadataResponse(), default, quorum, reassignments) { UsesZooKeeper = usesZooKeeper };
        if (!scope.ConfirmsVoters || quorum.Response is not { } first)
        {
            return responses;
        }

        using Deadline limit = new(VoterConfirmation.Timeout, time, deadline.Cancellation);
        return responses with
        {
            ConfirmedVoters = await VoterConfirmation.AwaitAsync(describe, first, time, limit).ConfigureAwait(false),
        };
    }

    /// <returns>Neither a response nor a failure if the broker knows no quorum, or does not forward to it.</returns>
    private async Task<NodeResult<DescribeQuorumResponse>> DescribeMigrationQuorumAsync(
        BrokerInfo source, Deadline limit)
    {
        (DescribeClusterResponse? response, KafkaException? failure) = await nodes
            .SendToControllerAsync<DescribeClusterResponse>(
                source, new DescribeClusterRequest { IncludeQuorum = true }, limit).ConfigureAwait(false);
        return response is { Quorum.Length: > 0 }
            && MessageBytes.TryRead(response.Quorum, 1, out DescribeQuorumResponse? quorum)
                ? new(quorum, null)
                : new(null, failure);
    }

    /// <summary>Has its own deadline, so that a broker which waits for another is not called unreachable.</summary>
    private async Task<NodeResult<DescribeClusterResponse>> CheckLinksAsync(BrokerInfo broker)
    {
        TimeSpan timeout = scope.Timeout > LinkCheckMin ? scope.Timeout : LinkCheckMin;
        using Deadline limit = new(timeout, time, deadline.Cancellation);
        return await nodes.SendAsync<DescribeClusterResponse>(broker, StatusRequests.Links(scope, timeout / 2), limit)
            .ConfigureAwait(false);
    }

    private Task<NodeResult<DescribeClusterResponse>> ProbeAsync(BrokerInfo node, Deadline limit) =>
        nodes.SendAsync<DescribeClusterResponse>(node, StatusRequests.Node, ConnectionPurpose.Data, limit);

    private async Task<BrokerResponses> ReadBrokerAsync(
        BrokerInfo broker, Task<NodeResult<DescribeClusterResponse>> probe, MetadataResponse metadata)
    {
        (DescribeClusterResponse? node, KafkaException? failure) = await probe.ConfigureAwait(false);
        if (node is null || node.ClusterId != metadata.ClusterId || (node.NodeId >= 0 && node.NodeId != broker.Id))
        {
            return new BrokerResponses(broker, failure ?? new KafkaException(
                ErrorCode.InconsistentClusterId,
                $"{(node!.NodeId < 0 ? "a node" : $"node {node.NodeId}")} of the cluster {node.ClusterId} answers at "
                + broker.Address))
            {
                Port = failure is null ? PortState.Unknown : nodes.PortOf(broker, failure),
            };
        }

        DescribeClusterResponse? reasons =
            await SendAsync<DescribeClusterResponse>(StatusRequests.Reasons(scope)).ConfigureAwait(false);
        DescribeConfigsResponse? configs =
            await SendAsync<DescribeConfigsResponse>(StatusRequests.BrokerConfigs(broker.Id)).ConfigureAwait(false);
        DescribeLogDirsResponse? directories = await SendAsync<DescribeLogDirsResponse>(
            StatusRequests.Directories(scope.Topics is null ? null : metadata)).ConfigureAwait(false);
        ListOffsetsResponse? marks = null;
        ListOffsetsResponse? ends = null;
        if (scope.WithOffsets)
        {
            // In this order, no log end is below the high watermark of the same broker.
            marks = await SendAsync<ListOffsetsResponse>(StatusRequests.HighWatermarks(metadata, broker.Id))
                .ConfigureAwait(false);
            ends = await SendAsync<ListOffsetsResponse>(StatusRequests.LogEnds(metadata, broker.Id))
                .ConfigureAwait(false);
        }

        NodeResult<DescribeClusterResponse>? links = scope.ChecksLinks && failure is null && !broker.IsFenced
            ? await CheckLinksAsync(broker).ConfigureAwait(false)
            : null;
        return new BrokerResponses(broker, failure)
        {
            Node = node,
            Port = failure is null ? null : nodes.PortOf(broker, failure),
            Reasons = links?.Response ?? reasons,
            Links = links,
            Configs = configs,
            Directories = directories,
            HighWatermarks = marks,
            LogEnds = ends,
        };

        async Task<T?> SendAsync<T>(IApiMessage request)
            where T : class, IMessage<T>, new()
        {
            NodeResult<T> result = await nodes.SendAsync<T>(broker, request, deadline).ConfigureAwait(false);
            failure ??= result.Failure;
            return result.Response;
        }
    }
}
