using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// FindCoordinator (10): the broker that coordinates a group, a transactional id or, from version 6, a share
/// partition. From version 4 several keys per request (KIP-699). The first request creates the coordinator's topic.
/// </summary>
/// <param name="shares">Null in ZooKeeper mode.</param>
internal sealed class FindCoordinatorHandler(
    ClusterView cluster,
    GroupCoordinator groups,
    TransactionCoordinator transactions,
    LocalShareCoordinator? shares,
    TopicAutoCreation autoCreation) : MessageHandler<FindCoordinatorRequest>
{
    private const short FirstBatched = 4;
    private const short FirstWithShareKeys = 6;
    private const sbyte GroupKey = 0;
    private const sbyte TransactionKey = 1;
    private const sbyte ShareKey = 2;

    public override ApiKey Api => ApiKey.FindCoordinator;

    protected override AccessRule<FindCoordinatorRequest> Requires => InHandler(
        Permission.Group(AccessOperation.Describe),
        Permission.TransactionalId(AccessOperation.Describe),
        Permission.Cluster(AccessOperation.ClusterAction));

    protected override void Handle(Request request, FindCoordinatorRequest message)
    {
        if (!cluster.TryAdmit(request.Connection.Id))
        {
            request.Abort();
            return;
        }

        MetadataImage image = cluster.Image;
        FindCoordinatorResponse response = new();
        if (request.Version < FirstBatched)
        {
            FindCoordinatorResponse.Coordinator found = Find(request, image, message.KeyType, message.Key);
            response.ErrorCode = found.ErrorCode;
            response.ErrorMessage = found.ErrorMessage;
            response.NodeId = found.NodeId;
            response.Host = found.Host;
            response.Port = found.Port;
        }
        else
        {
            foreach (string key in message.CoordinatorKeys)
            {
                response.Coordinators.Add(Find(request, image, message.KeyType, key));
            }
        }

        request.Reply(response);
    }

    private FindCoordinatorResponse.Coordinator Find(Request request, MetadataImage image, sbyte keyType, string key)
    {
        if (keyType == ShareKey && shares is not null && request.Version >= FirstWithShareKeys)
        {
            if (!request.AllowsOnCluster(AccessOperation.ClusterAction))
            {
                return Refuse(key, ErrorCode.ClusterAuthorizationFailed, Needs(AccessOperation.ClusterAction));
            }

            return SharePartitionKey.TryParse(key, out SharePartitionKey parsed)
                ? Locate(request, image, key, InternalTopics.ShareGroupState, shares.PartitionFor(parsed))
                : Refuse(key, ErrorCode.InvalidRequest, "The key of a share partition is group:topicId:partition.");
        }

        if (keyType is not (GroupKey or TransactionKey))
        {
            return Refuse(key, ErrorCode.InvalidRequest, $"Key type {keyType} is not served in this request.");
        }

        bool isGroup = keyType == GroupKey;
        Permission describe =
            new(isGroup ? ResourceType.Group : ResourceType.TransactionalId, AccessOperation.Describe);
        if (!request.Allows(describe, key))
        {
            return Refuse(key, describe.Error, DeniedItems.MessageOf((short)describe.Error));
        }

        return isGroup
            ? Locate(request, image, key, InternalTopics.ConsumerOffsets, groups.PartitionFor(key))
            : Locate(request, image, key, InternalTopics.TransactionState, transactions.PartitionFor(key));
    }

    private FindCoordinatorResponse.Coordinator Locate(
        Request request, MetadataImage image, string key, string name, int place)
    {
        if (!image.Topics.TryGet(name, out TopicImage? topic))
        {
            autoCreation.TryCreate(name);
            return Refuse(key, ErrorCode.CoordinatorNotAvailable, null);
        }

        if (!topic.TryGetPartition(place, out PartitionImage? partition)
            || ClusterView.AliveEndpoint(image, partition.Leader, request.Context.ListenerName) is not { } endpoint)
        {
            return Refuse(key, ErrorCode.CoordinatorNotAvailable, null);
        }

        return new FindCoordinatorResponse.Coordinator
        {
            Key = key,
            NodeId = partition.Leader.Value,
            Host = endpoint.Host,
            Port = endpoint.Port,
            ErrorMessage = request.Version < FirstBatched ? "NONE" : string.Empty,
        };
    }

    private static FindCoordinatorResponse.Coordinator Refuse(string key, ErrorCode error, string? message) => new()
    {
        Key = key,
        NodeId = -1,
        Host = string.Empty,
        Port = -1,
        ErrorCode = (short)error,
        ErrorMessage = message,
    };
}
