using System.CommandLine;
using Barnabas.Host;

namespace Barnabas.Cli;

internal static class Program
{
    private static int Main(string[] args)
    {
        using Utf8Console? console = OperatingSystem.IsWindows() ? new() : null;
        RootCommand root = Root();
        ParseResult parsed = root.Parse(KafkaCommandLine.Translate(KafkaCommandLine.Program(), args, root));
        if (parsed.CommandResult.Command is { Name: "start" or "server-start" or "container-start" } command
            && root.Subcommands.Contains(command))
        {
            YoungGeneration.FitToMachine();
        }

        MoveCommand.AllowCleanup(parsed);
        return UsageErrors.Report(parsed) ?? parsed.Invoke();
    }

    /// <summary>All commands.</summary>
    internal static RootCommand Root()
    {
        RootCommand root = new("Barnabas: an event streaming platform that speaks Apache Kafka's protocol.")
        {
            StartCommand.Create(),
            ServerStartCommand.Create(),
            ContainerStartCommand.Create(),
            KubernetesCommand.Create(),
            ConsoleCommand.Create(),
            StorageCommand.Create(),
            RestoreCommand.Create(),
            TopicsCommand.Create(),
            ReassignPartitionsCommand.Create(),
            LeaderElectionCommand.Create(),
            ReplicaVerificationCommand.Create(),
            MetadataQuorumCommand.Create(),
            MetadataShellCommand.Create(),
            MigrationCommand.Create(),
            ZooKeeperCommand.Create(),
            ConsoleProducerCommand.Create(),
            ConsoleConsumerCommand.Create(),
            ConsoleShareConsumerCommand.Create(),
            DumpLogCommand.Create(),
            FsckCommand.Create(),
            ConfigsCommand.Create(),
            AclsCommand.Create(),
            SchemasCommand.Create(),
            ClientMetricsCommand.Create(),
            DelegationTokensCommand.Create(),
            GetOffsetsCommand.Create(),
            DeleteRecordsCommand.Create(),
            GroupsCommand.Create(),
            ConsumerGroupsCommand.Create(),
            ShareGroupsCommand.Create(),
            StreamsGroupsCommand.Create(),
            StreamsApplicationResetCommand.Create(),
            TransactionsCommand.Create(),
            LogDirsCommand.Create(),
            ClusterCommand.Create(),
            WhyCommand.Create(),
            DebugCommand.Create(),
            ProfileCommand.Create(),
            FeaturesCommand.Create(),
            BrokerApiVersionsCommand.Create(),
            ProducerPerfTestCommand.Create(),
            ConsumerPerfTestCommand.Create(),
            ShareConsumerPerfTestCommand.Create(),
            EndToEndLatencyCommand.Create(),
            VerifiableProducerCommand.Create(),
            VerifiableConsumerCommand.Create(),
            VerifiableShareConsumerCommand.Create(),
            CompletionCommand.Create(),
            ManPageCommand.Create(),
            VersionCommand.Create(),
        };
        root.Options.Remove(root.Options.OfType<System.CommandLine.VersionOption>().Single());
        root.Options.Add(VersionOption.Create());
        ProfileOption.AddTo(root);
        return root;
    }
}
