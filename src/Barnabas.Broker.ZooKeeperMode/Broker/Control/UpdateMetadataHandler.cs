using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>UpdateMetadata (6): all live brokers, and the partitions that have changed.</summary>
internal sealed class UpdateMetadataHandler(ControlRequestQueue queue, CachedTopics topics)
    : ControlRequestHandler<UpdateMetadataRequest>(queue)
{
    public override ApiKey Api => ApiKey.UpdateMetadata;

    public override short LowestVersion => 7;

    protected override ControlOrigin OriginOf(UpdateMetadataRequest message) => new(
        new BrokerId(message.ControllerId), message.ControllerEpoch, message.IsKRaftController, message.BrokerEpoch);

    protected override IEnumerable<(string Name, Uuid Id)> TopicsOf(UpdateMetadataRequest message) => message
        .TopicStates
        .ExceptBy(TopicCache.DeletedTopics(message), static topic => topic.TopicName)
        .Select(static topic => (topic.TopicName, topic.TopicId));

    protected override IApiMessage Apply(UpdateMetadataRequest message) => Refuse((short)topics.Apply(message));

    protected override IApiMessage Refuse(short error) => new UpdateMetadataResponse { ErrorCode = error };
}
