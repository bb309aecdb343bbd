using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Replication;

namespace Barnabas.Broker;

/// <summary>Assembles the delivery to share groups, when the first request needs it.</summary>
internal sealed class ShareDeliverySetup
{
    private readonly GroupSupport _support;
    private readonly Lazy<ShareServices> _services;

    /// <param name="coldReads">A mailbox that may wait for the device.</param>
    public ShareDeliverySetup(
        NodeServices node,
        SharedState shared,
        LocalTopics topics,
        IShareStatePersister persister,
        TopicAutoCreation autoCreation,
        IMailbox coldReads)
    {
        (NodeConfiguration configuration, ClusterView cluster) = (node.Configuration, shared.Cluster);
        _support = new GroupSupport(cluster, configuration.Groups);
        _services = new Lazy<ShareServices>(() =>
        {
            TimeProvider time = node.Seams.Time;
            ShareDeliveryLog log = new(node.Events, time);
            InterBrokerChannels channels = new(
                "dead-letters",
                cluster,
                node.Peers,
                configuration.InterBrokerListenerName,
                configuration.Network.RequestTimeout,
                coldReads);
            ShareCounters counters = new();
            DeadLetterWriter deadLetters = new(
                cluster, shared.Configs, autoCreation, channels, node.Codecs, counters, log, time, coldReads);
            ShareDeliveryConfigs configs = new(cluster, shared.Configs, _support);
            SharePartitionContext context = new(persister, configs, deadLetters, counters, log, time, coldReads);
            ShareDelivery delivery = new(context, ShareKeys.MaxShareSessions.In(configuration.Values));
            return new ShareServices(delivery, cluster, topics, node.Traffic, configuration.Fetch.ResponseBytesMax);
        });
    }

    /// <summary>Null until a share consumer has come.</summary>
    public ShareDelivery? Delivery => _services.IsValueCreated ? _services.Value.Delivery : null;

    public void AddHandlers(RequestDispatcher table)
    {
        table.Add(new ShareFetchHandler(_support, _services));
        table.Add(new ShareAcknowledgeHandler(_support, _services));
    }
}
