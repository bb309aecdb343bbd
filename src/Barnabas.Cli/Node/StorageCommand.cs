using System.CommandLine;
using System.Globalization;
using Barnabas.Broker;
using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Platform;
using Barnabas.Raft;
using Microsoft.Extensions.Logging;

namespace Barnabas.Cli;

/// <summary><c>barnabas storage</c>: like <c>kafka-storage</c>.</summary>
internal static class StorageCommand
{
    public static Command Create() =>
        new("storage", "Prepare and examine data directories.")
        {
            Info(),
            Format(),
            VersionMapping(),
            FeatureDependencies(),
            RandomUuid(),
        };

    private static Command Format()
    {
        Option<FileInfo> config = Config();
        Option<string> clusterId = new("--cluster-id", "-t")
        {
            Description = "The id of the cluster.",
            Required = true,
        };
        Option<string[]> scram = Scram();
        Option<bool> ignore = Flag("--ignore-formatted", "-g", "Pass over directories that are formatted.");
        Option<string?> release = new("--release-version", "-r")
        {
            Description =
                $"The release that gives the features their levels; by default {MetadataVersion.LatestProduction}.",
        };
        Option<string[]> features = new("--feature", "-f")
        {
            Description = "The level of one feature: kraft.version=1.",
        };
        Command command = new("format", "Format the data directories of this node.")
        {
            config, clusterId, scram, ignore, release, features,
        };
        VoterOptions quorum = new();
        quorum.AddTo(command);
        command.SetAction(parsed => Run(parsed, config, node =>
        {
            if (node.IsZooKeeperMode)
            {
                throw new StorageFormatException(
                    "This is the configuration of a broker in ZooKeeper mode, which formats its directories when it "
                    + "starts. For KRaft, set process.roles.");
            }

            Format(
                node,
                parsed.GetRequiredValue(clusterId),
                quorum.VotersOf(parsed, node),
                options => options with
                {
                    NoInitialControllers = quorum.HasNoVoters(parsed),
                    ReleaseVersion = parsed.GetValue(release),
                    Features = parsed.GetValue(features) ?? [],
                    ScramCredentials = parsed.GetValue(scram) ?? [],
                    IgnoreFormatted = parsed.GetValue(ignore),
                },
                parsed.InvocationConfiguration.Output);
            return WarnOfOtherOwners(node, parsed.InvocationConfiguration.Error);
        }));
        return command;
    }

    internal static int WarnOfOtherOwners(NodeConfiguration node, TextWriter error)
    {
        foreach (string warning in DirectoryAccess.FindOtherOwners(node))
        {
            error.WriteEscapedLine($"warning: {warning}");
        }

        return ExitCodes.Success;
    }

    /// <summary>Formats the directories of a configuration; throws <see cref="StorageFormatException"/>.</summary>
    internal static int Format(
        NodeConfiguration node,
        string clusterId,
        VoterSet? voters,
        Func<FormatOptions, FormatOptions> more,
        TextWriter output)
    {
        string metadata = Path.GetFullPath(node.MetadataLogDirectory);
        FormatOptions options = more(new FormatOptions
        {
            ClusterId = clusterId,
            NodeId = node.NodeId,
            Directories = [.. DirectoryAccess.DirectoriesOf(node)],
            MetadataDirectory = metadata,
            IsController = node.Roles.HasFlag(ProcessRoles.Controller),
            HasStaticVoters = node.Voters.Count > 0,
            InitialControllers = voters,
            MigratedVersion = node.IsZooKeeperMode ? null : node.ZooKeeper?.ProtocolVersion,
        });
        StorageFormatter formatter = new(HostSystem.CreateDisk(), new SystemEntropy(), TimeProvider.System);
        foreach (string line in formatter.Format(options))
        {
            output.WriteLine(line);
        }

        return ExitCodes.Success;
    }

    /// <summary>A voter set with this node only, with a new directory id.</summary>
    internal static VoterSet Alone(NodeConfiguration node)
    {
        ListenerEndpoint listener = node.AdvertisedControllerListeners[0];
        HostAndPort address = new(listener.Host ?? System.Net.Dns.GetHostName(), listener.Port);
        return VoterSet.ParseDynamic($"{node.NodeId}@{address}:{Uuid.Random(new SystemEntropy())}", listener.Name);
    }

    private static Command Info()
    {
        Option<FileInfo> config = Config();
        Command command = new(
            "info", "Tell what is in the data directories of this node, and what would keep it from starting.")
        {
            config,
        };
        command.SetAction(parsed => Run(parsed, config, node =>
        {
            StorageInfo info = StorageInfo.Read(
                HostSystem.CreateDisk(),
                DirectoryAccess.DirectoriesOf(node),
                node.IsZooKeeperMode,
                TieringKeys.Enable.In(node.Values));
            using (StreamLoggerFactory warnings =
                new(Console.OpenStandardError(), LogFormat.Text, LogLevel.Warning, TimeProvider.System))
            {
                // The start would only repeat what is wrong with directories that are not consistent.
                info = info.With(NodeCheck.FindProblems(node, warnings, info.IsConsistent, SystemCodecs.Create())
                    .Select(ControlCharacters.Escape));
            }

            foreach (string line in info.ToLines())
            {
                parsed.InvocationConfiguration.Output.WriteLine(line);
            }

            return info.ExitCode;
        }));
        return command;
    }

    internal static Command VersionMapping()
    {
        Option<string?> release = new("--release-version", "-r")
        {
            Description = $"The release; by default {MetadataVersion.LatestProduction}.",
        };
        Command command = new("version-mapping", "Tell the levels of all features in a release.") { release };
        command.SetAction(parsed => ReportingErrors(parsed, () =>
        {
            string? text = parsed.GetValue(release);
            MetadataVersion version = text is null ? MetadataVersion.LatestProduction : StorageFormatter.Release(text);
            TextWriter output = parsed.InvocationConfiguration.Output;
            // As it was given: like Kafka it prints the release "4.0", not the metadata version "4.0-IV3".
            output.WriteLine($"{MetadataVersion.FeatureName}={version.Level} ({text ?? version.ToString()})");
            foreach (Feature feature in Feature.All)
            {
                output.WriteLine($"{feature.Name}={feature.DefaultLevel(version)}");
            }

            return ExitCodes.Success;
        }));
        return command;
    }

    internal static Command FeatureDependencies()
    {
        Option<string[]> features = new("--feature", "-f")
        {
            Description = "A feature and its level: transaction.version=2.",
            Required = true,
        };
        Command command = new("feature-dependencies", "Tell which features a feature's level needs.") { features };
        command.SetAction(parsed => ReportingErrors(parsed, () =>
        {
            foreach (string text in parsed.GetRequiredValue(features))
            {
                parsed.InvocationConfiguration.Output.WriteLine(Dependencies(text));
            }

            return ExitCodes.Success;
        }));
        return command;
    }

    /// <summary>
    /// The dependencies of a feature level; throws <see cref="StorageFormatException"/> if it does not exist.
    /// </summary>
    internal static string Dependencies(string text)
    {
        if (text.Split('=', 2, StringSplitOptions.TrimEntries) is not [string name, string number])
        {
            throw new StorageFormatException(
                $"Invalid feature format: {text}. Expected format: 'feature=version' (e.g. 'group.version=1')");
        }

        if (!short.TryParse(number, CultureInfo.InvariantCulture, out short level))
        {
            throw new StorageFormatException($"Invalid version format: {number} for feature {name}");
        }

        if (name == MetadataVersion.FeatureName)
        {
            return MetadataVersion.TryFromLevel(level, out MetadataVersion version)
                ? $"{name}={level} ({version}) has no dependencies."
                : throw new StorageFormatException($"Unknown metadata.version {level}");
        }

        Feature feature = Feature.Find(name) ?? throw new StorageFormatException($"Unknown feature: {name}");
        if (!feature.Supported.Contains(level))
        {
            throw new StorageFormatException($"Feature level {level} is not supported for feature {name}");
        }

        return MetadataVersion.TryFromLevel(feature.RequiredMetadataLevel(level), out MetadataVersion needed)
            ? $"{name}={level} requires:\n    {MetadataVersion.FeatureName}={needed.Level} ({needed})"
            : $"{name}={level} has no dependencies.";
    }

    private static Command RandomUuid()
    {
        Command command = new("random-uuid", "Print a random id, for example for a new cluster.");
        command.SetAction(parsed =>
        {
            parsed.InvocationConfiguration.Output.WriteLine(Uuid.Random(new SystemEntropy()));
            return ExitCodes.Success;
        });
        return command;
    }

    private static Option<bool> Flag(string name, string alias, string description) => new(name, alias)
    {
        Description = description,
    };

    internal static Option<string[]> Scram() => new("--add-scram", "-S")
    {
        Description = "A SCRAM credential for the new cluster: SCRAM-SHA-256=[name=alice,password=alice-secret].",
    };

    internal static Option<FileInfo> Config() => new("--config", "-c")
    {
        Description = "The node's server.properties.",
        Required = true,
    };

    internal static int Run(ParseResult parsed, Option<FileInfo> config, Func<NodeConfiguration, int> act)
    {
        TextWriter error = parsed.InvocationConfiguration.Error;
        FileInfo path = parsed.GetRequiredValue(config);
        if (PropertiesReader.TryRead(path, error) is not { } file
            || NodeRun.Accept(
                new NodeSetup(file, new Dictionary<string, string>(), new ProvidedValues()).Result,
                path.ToString(),
                error,
                logsWarnings: false) is not { } node)
        {
            return ExitCodes.Usage;
        }

        return ReportingErrors(parsed, () => act(node), node);
    }

    /// <summary>Converts exceptions to an error message and an exit code.</summary>
    private static int ReportingErrors(ParseResult parsed, Func<int> act, NodeConfiguration? node = null)
    {
        try
        {
            return act();
        }
        catch (Exception failure) when (failure is StorageFormatException or FormatException or DiskException)
        {
            string message = failure is DiskException && node is not null
                ? DirectoryAccess.Explain(failure.Message, node)
                : failure.Message;
            parsed.InvocationConfiguration.Error.WriteLine($"error: {message}");
            return ExitCodes.Failure;
        }
    }
}
