using System.CommandLine;
using System.Runtime.ExceptionServices;
using Barnabas.Broker;
using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Platform;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Storage;
using Barnabas.Tiering;
using Barnabas.Tiering.S3;

namespace Barnabas.Cli;

/// <summary><c>barnabas restore</c>: formats a node of a new cluster from a backup.</summary>
internal sealed class RestoreCommand
{
    private const int Threads = 16;

    private readonly Option<FileInfo> _config = StorageCommand.Config();
    private readonly VoterOptions _quorum = new();
    private readonly Option<string[]> _scram = StorageCommand.Scram();

    private readonly Option<string> _from = new("--from")
    {
        Description = "The barnabas.backup.name of the lost cluster.",
        Required = true,
    };

    private readonly Option<bool> _execute = new("--execute")
    {
        Description = "Write the data directories. Without it, only print what would be restored.",
    };

    private readonly Option<bool> _withoutSecrets = new("--without-secrets")
    {
        Description = "Leave out SCRAM credentials, delegation tokens and passwords.",
    };

    private readonly Option<bool> _widerAccess = new("--allow-wider-access")
    {
        Description = "Accept a configuration that permits more than that of the lost cluster.",
    };

    public static Command Create() => new RestoreCommand().Build();

    private static void Repeat(int count, Action<int> action)
    {
        try
        {
            // The calls block, and the pool would add threads only slowly.
            ThreadPool.SetMinThreads(2 * Threads, 2 * Threads);
            Parallel.For(0, count, new ParallelOptions { MaxDegreeOfParallelism = Threads }, action);
        }
        catch (AggregateException failures)
        {
            ExceptionDispatchInfo.Throw(failures.InnerExceptions[0]);
        }
    }

    private static List<string> FeaturesOf(RestorePlan plan) =>
    [
        // Those without a record were off. Of two entries the later counts.
        .. Feature.All.Where(static one => one.Name != Feature.KRaftVersionName).Select(static one => $"{one.Name}=0"),
        .. plan.All<FeatureLevelRecord>().Select(static one => $"{one.Name}={one.FeatureLevel}"),
    ];

    private static void WriteReplicas(RestorePlan plan, NodeConfiguration node, IDisk disk)
    {
        if (node.Roles.HasFlag(ProcessRoles.Broker))
        {
            (CompressionCodecs codecs, RecordScratchPool scratch) = (SystemCodecs.Create(), new(Threads));
            LogServices services = new(disk, new SystemEntropy(), new(codecs, scratch), codecs, scratch)
            {
                OpenSegments = new(disk.OpenFilesMax / 2),
            };
            new NodeRestore(plan, services, Repeat).Run(node.NodeId, [.. node.LogDirectories.Select(Path.GetFullPath)]);
        }
    }

    /// <summary>With another count, brokers would look for records in the wrong partitions.</summary>
    private static void RequirePartitionCount(RestorePlan plan, string topic, int configured, string key)
    {
        int saved = plan.Logs.Count(log => log.Topic == topic);
        if (saved > 0 && configured != saved)
        {
            throw new StorageFormatException($"The backup of {topic} needs {key}={saved}.");
        }
    }

    private Command Build()
    {
        Command command = new("restore", "Create this node of a new cluster from a backup in the remote store.")
        {
            _config, _from, _execute, _withoutSecrets, _widerAccess, _scram,
        };
        _quorum.AddTo(command);
        command.SetAction(parsed => StorageCommand.Run(parsed, _config, node =>
        {
            try
            {
                return Run(parsed, node);
            }
            catch (Exception failure) when (failure is StoreException or LogDirectoryException)
            {
                throw new StorageFormatException(failure.Message);
            }
        }));
        return command;
    }

    private int Run(ParseResult parsed, NodeConfiguration node)
    {
        TextWriter output = parsed.InvocationConfiguration.Output;
        (string from, string name) = (parsed.GetRequiredValue(_from), BackupKeys.Name.In(node.Values));
        if (node.IsZooKeeperMode || !TieringKeys.Enable.In(node.Values)
            || TieringKeys.StorageClassName.In(node.Values) is not { } storeClass)
        {
            throw new StorageFormatException("The configuration needs the tiered storage keys of the lost cluster.");
        }

        IDisk disk = HostSystem.CreateDisk();
        StoreSettings settings = new(storeClass, TieringSettings.StoreOptionsOf(node));
        using ISegmentStore store =
            SegmentStores.OpenUncached(settings, disk, new SystemEntropy(), static bucket => new S3Store(bucket));
        RestorePlan plan = BackupKeys.IsName(from)
            ? new(new BackupFolder(store.Objects, settings, from), store, name, Repeat)
            : throw new StorageFormatException("--from must be the name of a backup, not a path.");
        RestorePrinter.Print(plan, output);
        if (!parsed.GetValue(_execute))
        {
            output.WriteLine("Nothing was written. To restore this node, add --execute.");
            return ExitCodes.Success;
        }

        if (name.Length > 0 && (name == from || new BackupFolder(store.Objects, settings, name).ReadOwner() != null))
        {
            throw new StorageFormatException(
                $"The backup {name} exists. Give all nodes of the new cluster a new {BackupKeys.Name.Name}.");
        }

        Check(parsed, plan, node);
        DirectoryAccess.DirectoriesOf(node).ToList().ForEach(path => NodeRestore.RequireEmpty(disk, path));
        StorageCommand.Format(
            node,
            $"{plan.ClusterId}",
            _quorum.VotersOf(parsed, node),
            options => options with
            {
                NoInitialControllers = _quorum.HasNoVoters(parsed),
                Features = FeaturesOf(plan),
                ScramCredentials = parsed.GetValue(_scram) ?? [],
                Records = options.IsController ? [.. plan.ListRecords(), .. Secrets(parsed, plan.Source, node)] : [],
                WriteLogs = () => WriteReplicas(plan, node, disk),
            },
            TextWriter.Null);
        output.WriteLine($"Restored node {node.NodeId} of cluster {plan.ClusterId}. Start when all are restored.");
        return StorageCommand.WarnOfOtherOwners(node, parsed.InvocationConfiguration.Error);
    }

    private void Check(ParseResult parsed, RestorePlan plan, NodeConfiguration node)
    {
        if (!parsed.GetValue(_widerAccess) && OpenAccess.Beyond(node, plan.AccessOf(node.NodeId)) is [_, ..] wider)
        {
            throw new StorageFormatException(
                $"This node would be more open than the lost cluster: {string.Join("; ", wider)}. "
                + $"Correct its configuration, or add {_widerAccess.Name}.");
        }

        if (TieringSettings.From(node) is { } tiering)
        {
            string key = $"{TieringKeys.MetadataPrefix.In(node.Values)}remote.log.metadata.topic.num.partitions";
            RequirePartitionCount(plan, RemoteLogRecords.Topic, tiering.TopicPartitionCount, key);
            ConfigKey<int> offsets = GroupKeys.OffsetsTopicNumPartitions;
            RequirePartitionCount(plan, "__consumer_offsets", offsets.In(node.Values), offsets.Name);
        }
    }

    private IReadOnlyList<MessageAndVersion> Secrets(ParseResult parsed, SavedBroker source, NodeConfiguration node) =>
        source.SecretCount == 0 || parsed.GetValue(_withoutSecrets)
            ? []
            : new BackupCipher(BackupKeys.SecretKey.In(node.Values) ?? "", new SystemEntropy())
                .Decrypt(source.Secrets.Span)
                ?? throw new StorageFormatException(
                    (source.Secrets.IsEmpty
                        ? $"The lost cluster had no {BackupKeys.SecretKey.Name}, so its secrets were not saved."
                        : $"{BackupKeys.SecretKey.Name} does not decrypt the secrets.")
                    + $" To restore the rest, add {_withoutSecrets.Name}.");
}
