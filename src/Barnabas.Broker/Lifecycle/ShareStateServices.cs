using Barnabas.Configuration;
using Barnabas.Coordination;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Assembles the share coordinator and the way to those of other brokers. Their mailboxes and connections are created
/// on first use.
/// </summary>
internal sealed class ShareStateServices
{
    /// <summary>The connections to each other broker. Each carries one request, of one group, at a time.</summary>
    private const int Connections = 4;

    public ShareStateServices(
        NodeServices node,
        ClusterView cluster,
        ReplicaServices replicas,
        TopicAutoCreation autoCreation,
        Action<DiscardedDeadLetters> onDiscarded)
    {
        // Not that of the other coordinators: acknowledgements must not delay heartbeats and commits.
        Lazy<IMailbox> mailbox = new(() => node.Seams.Scheduler.CreateMailbox("share-state"));
        Local = new LocalShareCoordinator(cluster, partitions => new ShareCoordinator(
            Options(node, partitions),
            CoordinatorLogSetup.Make(InternalTopics.ShareGroupState, node, replicas),
            new CoordinatorTopics(cluster),
            node.Events,
            node.Seams.Time,
            mailbox.Value,
            node.Seams.Scheduler.CreateBlockingMailbox("share-loader", threads: 1))
        {
            OnDiscarded = onDiscarded,
        });
        Router = new Lazy<ShareStateRouter>(() => new ShareStateRouter(
            cluster,
            Local,
            [.. Enumerable.Range(0, Connections).Select(number => Sender(node, cluster, number, mailbox.Value))],
            autoCreation.CreateShareGroupState,
            mailbox.Value,
            node.Seams.Network.Reactors));
        Persister = new ShareStatePersister(Router);
    }

    public LocalShareCoordinator Local { get; }

    public Lazy<ShareStateRouter> Router { get; }

    public IShareStatePersister Persister { get; }

    private static ShareStateSender Sender(NodeServices node, ClusterView cluster, int number, IMailbox mailbox)
    {
        InterBrokerChannels channels = new(
            $"share-state-{number}",
            cluster,
            node.Peers,
            node.Configuration.InterBrokerListenerName,
            ShareCoordinatorSettings.From(node.Configuration.Values).WriteTimeout,
            mailbox);
        return (broker, kind, entries, reply) =>
        {
            switch (kind)
            {
                case ShareStateOperationKind.Initialize:
                    new InitializeShareGroupStateApi().Send(channels, broker, entries, reply);
                    break;
                case ShareStateOperationKind.Read:
                    new ReadShareGroupStateApi().Send(channels, broker, entries, reply);
                    break;
                case ShareStateOperationKind.Write:
                    new WriteShareGroupStateApi().Send(channels, broker, entries, reply);
                    break;
                case ShareStateOperationKind.Delete:
                    new DeleteShareGroupStateApi().Send(channels, broker, entries, reply);
                    break;
                default:
                    new ReadShareGroupStateSummaryApi().Send(channels, broker, entries, reply);
                    break;
            }
        };
    }

    private static ShareCoordinatorOptions Options(NodeServices node, int partitions)
    {
        ShareCoordinatorSettings settings = ShareCoordinatorSettings.From(node.Configuration.Values);
        return new ShareCoordinatorOptions
        {
            StateTopicPartitions = partitions,
            UpdatesPerSnapshot = settings.UpdatesPerSnapshot,
            ColdSnapshotInterval = settings.ColdSnapshotInterval,
            PruneInterval = settings.PruneInterval,
            WriteTimeout = settings.WriteTimeout,
            LoadBufferBytesMax = settings.LoadBufferBytes,
            Codecs = node.Codecs,
        };
    }
}
