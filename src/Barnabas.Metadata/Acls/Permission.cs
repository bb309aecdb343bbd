using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>An operation on a kind of resource.</summary>
public readonly record struct Permission(ResourceType Resource, AccessOperation Operation)
{
    /// <summary>The name of the only resource of the type <see cref="ResourceType.Cluster"/>.</summary>
    public const string ClusterName = "kafka-cluster";

    /// <summary>The error of a request that lacks this permission.</summary>
    public ErrorCode Error => Resource switch
    {
        ResourceType.Topic => ErrorCode.TopicAuthorizationFailed,
        ResourceType.Group => ErrorCode.GroupAuthorizationFailed,
        ResourceType.TransactionalId => ErrorCode.TransactionalIdAuthorizationFailed,
        ResourceType.DelegationToken or ResourceType.User => ErrorCode.DelegationTokenAuthorizationFailed,
        _ => ErrorCode.ClusterAuthorizationFailed,
    };

    public static Permission Topic(AccessOperation operation) => new(ResourceType.Topic, operation);

    public static Permission Group(AccessOperation operation) => new(ResourceType.Group, operation);

    public static Permission Cluster(AccessOperation operation) => new(ResourceType.Cluster, operation);

    public static Permission TransactionalId(AccessOperation operation) => new(ResourceType.TransactionalId, operation);

    public static Permission Token(AccessOperation operation) => new(ResourceType.DelegationToken, operation);

    public static Permission User(AccessOperation operation) => new(ResourceType.User, operation);
}
