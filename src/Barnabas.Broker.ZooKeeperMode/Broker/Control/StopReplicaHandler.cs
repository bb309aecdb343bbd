using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>StopReplica (5): replicas of this broker are to stop, and perhaps to be deleted.</summary>
internal sealed class StopReplicaHandler(ControlRequestQueue queue, OrderedReplicas replicas, CachedTopics topics)
    : ControlRequestHandler<StopReplicaRequest>(queue)
{
    public override ApiKey Api => ApiKey.StopReplica;

    public override short LowestVersion => 3;

    protected override ControlOrigin OriginOf(StopReplicaRequest message) => new(
        new BrokerId(message.ControllerId), message.ControllerEpoch, message.IsKRaftController, message.BrokerEpoch);

    protected override IEnumerable<(string Name, Uuid Id)> TopicsOf(StopReplicaRequest message) => [];

    protected override IApiMessage Apply(StopReplicaRequest message)
    {
        StopReplicaResponse response = replicas.Apply(message);
        topics.ForgetUnused(message.TopicStates.Select(static topic => topic.TopicName));
        return response;
    }

    protected override IApiMessage Refuse(short error) => new StopReplicaResponse { ErrorCode = error };
}
