using System.Collections.Immutable;
using System.Globalization;
using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>The paths of Kafka's znodes, below the chroot.</summary>
public static class ZnodePaths
{
    public const string ClusterId = "/cluster/id";
    public const string BrokerIds = "/brokers/ids";
    public const string BrokerSequenceId = "/brokers/seqid";
    public const string Topics = "/brokers/topics";
    public const string Controller = "/controller";
    public const string ControllerEpoch = "/controller_epoch";
    public const string Config = "/config";
    public const string TopicConfigs = "/config/topics";
    public const string BrokerConfigs = "/config/brokers";
    public const string UserConfigs = "/config/users";
    public const string ClientConfigs = "/config/clients";
    public const string IpConfigs = "/config/ips";
    public const string ConfigChanges = "/config/changes";
    public const string LiteralAcls = "/kafka-acl";
    public const string PrefixedAcls = "/kafka-acl-extended/prefixed";
    public const string LiteralAclChanges = "/kafka-acl-changes";
    public const string PrefixedAclChanges = "/kafka-acl-extended-changes";
    public const string Tokens = "/delegation_token/tokens";
    public const string TokenChanges = "/delegation_token/token_changes";
    public const string ProducerIdBlock = "/latest_producer_id_block";
    public const string Feature = "/feature";
    public const string DeleteTopics = "/admin/delete_topics";
    public const string ReassignPartitions = "/admin/reassign_partitions";
    public const string PreferredReplicaElection = "/admin/preferred_replica_election";
    public const string IsrChanges = "/isr_change_notification";
    public const string LogDirEvents = "/log_dir_event_notification";
    public const string Consumers = "/consumers";
    public const string Migration = "/migration";

    /// <summary>
    /// What only Barnabas stores. It is below a znode of Apache Kafka, so that its tools secure and copy it too.
    /// </summary>
    public const string Extensions = "/cluster/barnabas";

    /// <summary>See <see cref="RegistrationTrace"/>.</summary>
    public const string RegistrationTraces = Extensions + "/registrations";

    /// <summary>A quorum's first <see cref="Migration"/> in each epoch. Operators delete the original.</summary>
    public const string MigrationCopy = Extensions + "/migration";

    /// <summary>The parent of each <see cref="BrokerStamp"/>.</summary>
    public const string BrokerStamps = Extensions + "/stamps";

    /// <summary>
    /// Written by the operator, or by the first broker that notices a restore. It has data if that was running.
    /// </summary>
    public const string Restored = Extensions + "/restored";

    /// <summary>Created by the last <c>zookeeper mark-restored</c>.</summary>
    public const string MarkedRestored = Extensions + "/marked-restored";

    /// <summary>Exists while the limits of retention in the tree may be outdated. Its data mean nothing.</summary>
    public const string RetentionPaused = Extensions + "/retention-paused";

    /// <summary>The parent of each <see cref="Resumption"/>. It is written together with a new child.</summary>
    public const string Resumptions = Extensions + "/resumptions";

    /// <summary>The parent of each <see cref="RestoreReport"/>.</summary>
    public const string RestoreReports = Extensions + "/restore-reports";

    /// <summary>Exists if the last quorum has written all its metadata to the tree before it released it.</summary>
    public const string RolledBack = Extensions + "/rolled-back";

    /// <summary>The path of a new sequential node that reports a failed log directory.</summary>
    public const string NewLogDirEvent = LogDirEvents + "/log_dir_event_";

    /// <summary>The znodes whose data only a tool that loads an export writes a second time.</summary>
    public static ImmutableArray<string> WrittenOnce { get; } = [ClusterId, Topics, TopicConfigs];

    /// <summary>The nodes without data that a broker creates when it starts, parents first.</summary>
    public static ImmutableArray<string> Persistent { get; } =
    [
        Consumers, "/cluster", "/brokers", BrokerIds, Topics, BrokerSequenceId, Config, ConfigChanges, TopicConfigs,
        BrokerConfigs, UserConfigs, ClientConfigs, IpConfigs, "/admin", DeleteTopics, IsrChanges, ProducerIdBlock,
        LogDirEvents,
    ];

    /// <summary>With those of the resource types, since an open root lets anybody replace a childless znode.</summary>
    public static ImmutableArray<string> AclFolders { get; } =
    [
        LiteralAclChanges, PrefixedAclChanges,
        .. AclNames.ResourceTypes.OfType<string>()
            .SelectMany(static type => new[] { Child(LiteralAcls, type), Child(PrefixedAcls, type) }),
    ];

    public static ImmutableArray<string> TokenFolders { get; } = [Tokens, TokenChanges];

    /// <summary>Whoever creates one of these can grant access to the cluster.</summary>
    public static ImmutableArray<string> AccessFolders { get; } = [.. AclFolders, .. TokenFolders];

    public static string Broker(BrokerId id) => $"{BrokerIds}/{id}";

    /// <summary>The last epoch of a broker, as a bare number.</summary>
    public static string BrokerStamp(BrokerId id) => $"{BrokerStamps}/{id}";

    /// <summary>Where earlier releases keep the last epoch of a broker.</summary>
    public static string FormerBrokerStamp(BrokerId id) => $"/barnabas/brokers/{id}";

    public static string BrokerDirectories(BrokerId id) => $"{Extensions}/directories/{id}";

    public static string RestoreReport(BrokerId id) => $"{RestoreReports}/{id}";

    public static string Topic(string topic) => $"{Topics}/{topic}";

    public static string TopicConfig(string topic) => $"{TopicConfigs}/{topic}";

    public static string Partitions(string topic) => $"{Topics}/{topic}/partitions";

    public static string Partition(string topic, int partition) =>
        string.Create(CultureInfo.InvariantCulture, $"{Topics}/{topic}/partitions/{partition}");

    public static string PartitionState(string topic, int partition) =>
        string.Create(CultureInfo.InvariantCulture, $"{Topics}/{topic}/partitions/{partition}/state");

    public static string DeleteTopic(string topic) => $"{DeleteTopics}/{topic}";

    public static string Token(string tokenId) => $"{Tokens}/{tokenId}";

    public static string Child(string path, string name) => path == "/" ? $"/{name}" : $"{path}/{name}";

    /// <summary>The last element of a path.</summary>
    public static string NameOf(string path) => path[(path.LastIndexOf('/') + 1)..];

    public static string ParentOf(string path) => path[..Math.Max(1, path.LastIndexOf('/'))];

    /// <summary>True if the path is a descendant of the folder.</summary>
    public static bool IsBelow(string path, string folder) =>
        path.Length > folder.Length + 1
        && path[folder.Length] == '/'
        && path.StartsWith(folder, StringComparison.Ordinal);

    /// <summary>True for the nodes that only their creator may read if <c>zookeeper.set.acl</c> is set.</summary>
    public static bool IsSensitive(string path) =>
        path.StartsWith(UserConfigs, StringComparison.Ordinal)
        || path.StartsWith(BrokerConfigs, StringComparison.Ordinal)
        || path.StartsWith(Tokens, StringComparison.Ordinal);

    /// <summary>True if ZooKeeper accepts the text as one element of a path.</summary>
    public static bool IsLegalName(string name) =>
        name is not ("" or "." or "..")
        && !name.Any(static c => c
            is '/' or <= '\u001f' or (>= '\u007f' and <= '\u009f') or (>= '\ud800' and <= '\uf8ff') or >= '\ufff0');

    /// <summary>Parses the name of a znode that is a broker id or a partition number.</summary>
    public static bool TryParseNumber(string name, out int number) =>
        int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
