using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// DescribeCluster (60): the cluster's id and brokers. Version 1 distinguishes brokers from controllers (KIP-919),
/// version 2 shows fenced brokers (KIP-1073). Our own tools also ask for a <see cref="NodeReport"/>, a
/// <see cref="ReasonReport"/>, and the checks of <see cref="LogChecker"/>.
/// </summary>
internal sealed class DescribeClusterHandler(
    ClusterView cluster,
    IMetadataSource source,
    NodeReport report,
    LoadReport load,
    NodeReasons reasons,
    LogChecker logs)
    : MessageHandler<DescribeClusterRequest>
{
    public override ApiKey Api => ApiKey.DescribeCluster;

    /// <summary>Null in KRaft mode, where a registration stays until the operator removes it.</summary>
    public FormerBrokers? Former { get; init; }

    /// <summary>Whether the controller of this broker is a node of a quorum. Null in KRaft mode.</summary>
    public Func<bool>? IsMigrating { get; init; }

    /// <summary>Answers the pings of other brokers. Null if this one does not detect silence.</summary>
    public Witness? Witness { get; init; }

    /// <summary>In ZooKeeper mode: replies to the report of a witness.</summary>
    public Action<Request, DescribeClusterRequest>? SilenceReported { get; init; }

    /// <summary>The tiered partitions that this broker leads.</summary>
    public Func<IEnumerable<RemoteLogFigures>> RemoteLogs { get; init; } = static () => [];

    /// <summary>Null if this broker keeps no backup.</summary>
    public ClusterBackup? Backup { get; init; }

    protected override AccessRule<DescribeClusterRequest> Requires =>
        InHandler(Permission.Cluster(AccessOperation.Describe), Permission.Cluster(AccessOperation.ClusterAction));

    protected override bool IsLong(short version, DescribeClusterRequest message) =>
        message.RecentEventsMax > 0 || message.IncludeReasons || message.IncludeTraffic || message.LogTimeoutMs > 0;

    protected override void Handle(Request request, DescribeClusterRequest message)
    {
        if (message.PingBrokerId >= 0)
        {
            HandlePing(request, message);
            return;
        }

        if (EndpointTypes.Refuse(EndpointTypes.Brokers, message.EndpointType, request.Version) is { } refusal)
        {
            request.Reply(refusal);
            return;
        }

        bool isOfTool = NodeReport.IsRequested(message) || message.IncludeReasons || message.LogTimeoutMs > 0;
        if (cluster.IsStalled && !isOfTool)
        {
            request.Abort();
            return;
        }

        MetadataImage image = cluster.Image;
        DescribeClusterResponse response = new()
        {
            ClusterId = cluster.ClusterId,
            EndpointType = EndpointTypes.Brokers,
            ControllerId = cluster.ForwarderIn(image),
        };
        response.Brokers.AddRange(BrokersOn(request.Context.ListenerName, image, message.IncludeFencedBrokers));
        if (message.IncludeClusterAuthorizedOperations)
        {
            response.ClusterAuthorizedOperations = AuthorizedOperations.OnCluster(request);
        }

        if (message.IncludeLogin)
        {
            AddLogin(response, request, image);
        }

        if (NodeReport.IsRequested(message)
            && request.Sees(Permission.Cluster(AccessOperation.Describe), Permission.ClusterName))
        {
            response.MetadataOffset = image.Offset;
            response.NodeId = cluster.Self.Value;
            response.FormerBrokers.AddRange(FormerOn(request.Context.ListenerName));
            report.AddTo(response, request, message);
            load.AddTo(response, request, message);
        }

        if (message.IncludeReasons)
        {
            AddRemoteStore(response, request, message);
            new ReasonReport(request).Reply(reasons, message, response);
        }
        else if (message.LogTimeoutMs > 0)
        {
            logs.Reply(request, message, response);
        }
        else if (message.IncludeQuorum && IsMigrating?.Invoke() == true)
        {
            ReplyWithQuorum(request, response);
        }
        else
        {
            request.Reply(response);
        }
    }

    private void AddRemoteStore(DescribeClusterResponse response, Request request, DescribeClusterRequest message)
    {
        response.RemoteTopics.AddRange(RemoteTopics(request, message.EventsOfTopic));
        if (Backup is not null && request.Sees(Permission.Cluster(AccessOperation.Describe), Permission.ClusterName))
        {
            response.BackupCompleteMs = Backup.CompleteAtMs;
        }
    }

    private void AddLogin(DescribeClusterResponse response, Request request, MetadataImage image)
    {
        response.User = request.Context.Principal.Name;
        response.UserGroups = [.. request.Context.Principal.Groups];
        response.ClientAddress = request.Context.Address.ToString();
        response.CredentialFreshness = (sbyte)(image.ScramCredentials == source.CommittedImage.ScramCredentials
            ? source.Freshness
            : MetadataFreshness.Stale);
    }

    private void HandlePing(Request request, DescribeClusterRequest ping)
    {
        if (!request.AllowsOnCluster(AccessOperation.ClusterAction))
        {
            request.Reply(new DescribeClusterResponse { ErrorCode = (short)ErrorCode.ClusterAuthorizationFailed });
            return;
        }

        // A throttled broker would seem silent.
        request.IsExemptFromQuotas = true;
        if (ping.SilenceVersion >= 0 && SilenceReported is not null)
        {
            SilenceReported(request, ping);
            return;
        }

        request.Reply(Witness?.OnPing(new BrokerId(ping.PingBrokerId), ping.PingBrokerEpoch) ?? new());
    }

    private void ReplyWithQuorum(Request request, DescribeClusterResponse response)
    {
        const short Version = 1;
        ControllerQuery<DescribeQuorumRequest, DescribeQuorumResponse> query = new(
            new() { Topics = [new() { TopicName = InternalTopics.ClusterMetadata, Partitions = [new()] }] },
            static (result, error, _) => result.ErrorCode = (short)error);
        if (request.Sees(Permission.Cluster(AccessOperation.Describe), Permission.ClusterName))
        {
            source.Controller.Submit(
                query, new ActionItem(Reply), request.Mailbox, new(Version, request.ClientId, request.Context));
            return;
        }

        query.Fail(ErrorCode.ClusterAuthorizationFailed, null);
        Reply();

        void Reply()
        {
            response.Quorum = query.ResponseMessage.ToBytes(Version);
            request.Reply(response);
        }
    }

    private static IEnumerable<DescribeClusterResponse.DescribeClusterBroker> BrokersOn(
        string listener, MetadataImage image, bool includesFenced)
    {
        foreach (BrokerRegistration broker in image.Brokers.Values.Where(broker => includesFenced || !broker.Fenced))
        {
            if (broker.FindEndpoint(listener) is { } endpoint)
            {
                yield return new DescribeClusterResponse.DescribeClusterBroker
                {
                    BrokerId = broker.Id.Value,
                    Host = endpoint.Host,
                    Port = endpoint.Port,
                    Rack = broker.Rack,
                    IsFenced = broker.Fenced,
                };
            }
        }
    }

    private IEnumerable<DescribeClusterResponse.FormerBroker> FormerOn(string listener)
    {
        foreach (BrokerRegistration broker in Former?.All ?? [])
        {
            if (broker.FindEndpoint(listener) is { } endpoint)
            {
                yield return new() { BrokerId = broker.Id.Value, Host = endpoint.Host, Port = endpoint.Port };
            }
        }
    }

    // Sizes need Describe on the cluster, as in DescribeLogDirs.
    private IEnumerable<DescribeClusterResponse.RemoteTopic> RemoteTopics(Request request, string? only) =>
        from log in RemoteLogs()
        group log.RemoteBytes by log.Partition.Topic into topic
        where (only ?? topic.Key) == topic.Key
            && request.Sees(Permission.Cluster(AccessOperation.Describe), Permission.ClusterName)
            && request.Sees(Permission.Topic(AccessOperation.Describe), topic.Key)
        select new DescribeClusterResponse.RemoteTopic { Topic = topic.Key, Bytes = topic.Sum() };
}
