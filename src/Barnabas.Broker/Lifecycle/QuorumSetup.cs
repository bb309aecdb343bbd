using System.Net;

using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Raft;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>The options of the metadata quorum from the node's configuration.</summary>
internal static class QuorumSetup
{
    public static MetadataQuorumOptions From(NodeServices node, string clusterId)
    {
        NodeConfiguration configuration = node.Configuration;
        QuorumSettings quorum = configuration.Quorum;
        return new MetadataQuorumOptions
        {
            Controller = OfController(node, clusterId),
            StaticVoters = configuration.Voters.Count == 0 ? null : VotersFrom(configuration),
            AbsentVoters = [.. quorum.AbsentVoters.Select(static id => new BrokerId(id))],
            OwnEndpoints = OwnEndpoints(configuration),
            ListenerName = configuration.ControllerListenerNames[0],
            BootstrapServers = BootstrapServers(configuration),
            JoinsVoters = quorum.JoinsVoters,
            IsOnlyBroker = !configuration.Roles.HasFlag(ProcessRoles.Controller),
            ElectionTimeout = quorum.ElectionTimeout,
            DeathDetectionEnabled = quorum.DeathDetectionEnabled,
            ElectionBackoffMax = quorum.ElectionBackoffMax,
            RequestTimeout = quorum.RequestTimeout,
            RetryBackoff = quorum.RetryBackoff,
            FetchBytesMax = quorum.FetchBytesMax,
            FetchSnapshotBytesMax = quorum.FetchSnapshotBytesMax,
            SegmentAge = quorum.SegmentAgeMax,
            Retention = new MetadataRetention(quorum.RetentionBytes, quorum.RetentionAge),
            FetchTimeout = quorum.FetchTimeout,
            SegmentBytes = quorum.SegmentBytesMax,
            SnapshotAfterBytes = quorum.SnapshotAfterBytes,
            SnapshotAfter = quorum.SnapshotAfter,
        };
    }

    public static ControllerOptions OfController(NodeServices node, string clusterId)
    {
        NodeConfiguration configuration = node.Configuration;
        QuorumSettings quorum = configuration.Quorum;
        TopicCreationSettings topics = configuration.TopicCreation;
        bool migrates = !configuration.IsZooKeeperMode && configuration.ZooKeeper is { IsMigrationEnabled: true };
        return new ControllerOptions
        {
            ClusterId = clusterId,
            NodeId = new BrokerId(configuration.NodeId),
            BrokerIncarnation = node.Incarnation,
            FileNamesIgnoreCase =
                FileNameCase.IsIgnored(node.Seams.Disk, Path.GetFullPath(configuration.MetadataLogDirectory)),
            MigratesFromZooKeeper = migrates,
            TreeLimits = migrates ? node.ZooKeeper?.CreateTreeLimits(node) : null,
            PartitionsDefault = topics.PartitionCountDefault,
            ReplicationFactorDefault = (short)topics.ReplicationFactorDefault,
            BrokerSessionTimeout = quorum.BrokerSessionTimeout,
            DelaysUnstableBrokers = quorum.DeathDetectionEnabled,
            DetectsSilence = quorum.SilenceTimeout > TimeSpan.Zero,
            IdleIntervalMax = quorum.IdleRecordInterval ?? TimeSpan.Zero,
            LeaderImbalanceCheckInterval = quorum.LeaderImbalanceCheckInterval,
            UncleanElectionCheckInterval = quorum.UncleanElectionCheckInterval,
        };
    }

    /// <summary>A port of 0, which only tests use, cannot be announced.</summary>
    private static IReadOnlyList<VoterEndpoint> OwnEndpoints(NodeConfiguration configuration) =>
        configuration.AdvertisedControllerListeners.All(static listener => listener.Port != 0)
            ?
            [
                .. configuration.AdvertisedControllerListeners.Select(static listener => new VoterEndpoint(
                    listener.Name, listener.Host ?? Dns.GetHostName(), (ushort)listener.Port)),
            ]
            : [];

    private static List<VoterEndpoint> BootstrapServers(NodeConfiguration configuration)
    {
        List<VoterEndpoint> servers = [];
        foreach (string server in QuorumKeys.ControllerQuorumBootstrapServers.In(configuration.Values))
        {
            if (HostAndPort.TryParse(server, out HostAndPort address))
            {
                servers.Add(new VoterEndpoint(
                    configuration.ControllerListenerNames[0], address.Host, (ushort)address.Port));
            }
        }

        return servers;
    }

    private static VoterSet VotersFrom(NodeConfiguration configuration) =>
        VoterSet.ParseStatic(string.Join(',', configuration.Voters), configuration.ControllerListenerNames[0]);
}
