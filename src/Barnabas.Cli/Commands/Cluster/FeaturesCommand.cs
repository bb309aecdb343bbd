using System.CommandLine;
using System.Globalization;
using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Cli;

/// <summary><c>barnabas features</c>, like <c>kafka-features</c>.</summary>
internal static class FeaturesCommand
{
    // The upgrade types of UpdateFeatures.
    private const sbyte Upgrade = 1;
    private const sbyte SafeDowngrade = 2;
    private const sbyte UnsafeDowngrade = 3;

    public static Command Create()
    {
        ClusterOptions cluster = new() { Controllers = SharedOptions.BootstrapController() };
        Command command = new("features", "Show and change the feature levels of a cluster")
        {
            Describe(cluster),
            Change(cluster, "upgrade", "Upgrade features"),
            Change(cluster, "downgrade", "Downgrade features"),
            Change(cluster, "disable", "Disable features: the same as a downgrade to 0"),
            StorageCommand.VersionMapping(),
            StorageCommand.FeatureDependencies(),
        };
        cluster.AddTo(command, toSubcommands: true);
        return command;
    }

    private static Command Describe(ClusterOptions cluster)
    {
        Option<int?> node = SharedOptions.Value<int?>(
            "--node-id", "id", "The broker or controller to ask; any by default");
        Command command = new("describe", "Show the supported and the active levels") { node };
        command.Runs(
            async (parsed, messages, cancellation) =>
            {
                await using KafkaRequests requests = cluster.NewRequests(parsed, messages);
                ApiVersionsRequest request = new() { ClientSoftwareName = "barnabas", ClientSoftwareVersion = "1" };
                ApiVersionsResponse response = await (parsed.GetValue(node) is { } broker
                    ? requests.SendToBrokerAsync<ApiVersionsResponse>(broker, request, cancellation)
                    : requests.SendToAnyAsync<ApiVersionsResponse>(request, cancellation))
                    .ConfigureAwait(false);
                Print(response, cluster.IsJson(parsed));
                return 0;
            },
            cluster.Output);
        return command;
    }

    private static void Print(ApiVersionsResponse response, bool asJson)
    {
        response.SupportedFeatures.Sort(static (left, right) => string.CompareOrdinal(left.Name, right.Name));
        if (asJson)
        {
            Console.Out.WriteLine(JsonText.Of(json =>
            {
                json.WriteStartArray();
                foreach (ApiVersionsResponse.SupportedFeatureKey feature in response.SupportedFeatures)
                {
                    json.WriteStartObject();
                    json.WriteString("feature", feature.Name);
                    json.WriteNumber("min", feature.MinVersion);
                    json.WriteNumber("max", feature.MaxVersion);
                    json.WriteNumber("finalized", FinalizedLevel(response, feature.Name));
                    json.WriteNumber("epoch", response.FinalizedFeaturesEpoch);
                    json.WriteEndObject();
                }

                json.WriteEndArray();
            }));
            return;
        }

        foreach (ApiVersionsResponse.SupportedFeatureKey feature in response.SupportedFeatures)
        {
            Console.Out.WriteLine(
                $"Feature: {feature.Name,-42}SupportedMinVersion: {Level(feature.Name, feature.MinVersion),-17}"
                + $"SupportedMaxVersion: {Level(feature.Name, feature.MaxVersion),-17}"
                + $"FinalizedVersionLevel: {Level(feature.Name, FinalizedLevel(response, feature.Name)),-17}"
                + $"Epoch: {response.FinalizedFeaturesEpoch}");
        }
    }

    private static short FinalizedLevel(ApiVersionsResponse response, string name) =>
        response.FinalizedFeatures.Find(feature => feature.Name == name)?.MaxVersionLevel ?? 0;

    private static string Level(string name, short level) =>
        name == MetadataVersion.FeatureName && MetadataVersion.TryFromLevel(level, out MetadataVersion version)
            ? version.ToString()
            : level.ToString(CultureInfo.InvariantCulture);

    private static Command Change(ClusterOptions cluster, string verb, string description)
    {
        bool isDisable = verb == "disable";
        Option<string[]> features = SharedOptions.Value<string[]>(
            "--feature", isDisable ? "feature" : "feature=level", "The feature; may be repeated");
        Option<string?> release = SharedOptions.Value<string?>(
            "--release-version", "release", "All features to their levels in this release");
        Option<bool> isUnsafe = SharedOptions.Flag("--unsafe", "Even if metadata is lost");
        Option<bool> dryRun = SharedOptions.Flag("--dry-run", "Only check whether it is possible");
        Command command = new(verb, description) { features, dryRun };
        if (!isDisable)
        {
            command.Options.Add(release);
        }

        if (verb != "upgrade")
        {
            command.Options.Add(isUnsafe);
        }

        command.Runs(
            async (parsed, messages, cancellation) =>
            {
                Dictionary<string, short> levels = [];
                foreach (string text in parsed.GetValue(features) ?? [])
                {
                    (string name, short level) = isDisable ? (text, (short)0) : Parse(text);
                    levels[name] = level;
                }

                if (!isDisable && parsed.GetValue(release) is { } version)
                {
                    AddRelease(levels, version, isUpgrade: verb == "upgrade");
                }

                if (levels.Count == 0)
                {
                    throw new CommandFailure($"You must specify at least one feature to {verb}");
                }

                sbyte type = verb == "upgrade" ? Upgrade
                    : parsed.GetValue(isUnsafe) ? UnsafeDowngrade
                    : SafeDowngrade;
                await using KafkaRequests requests = cluster.NewRequests(parsed, messages);
                return await ChangeAsync(
                    requests, new FeatureChange(verb, type, parsed.GetValue(dryRun), levels), messages, cancellation)
                    .ConfigureAwait(false);
            },
            cluster.Output);
        return command;
    }

    private static async Task<int> ChangeAsync(
        KafkaRequests requests, FeatureChange change, Messages messages, CancellationToken cancellation)
    {
        UpdateFeaturesRequest request = new() { ValidateOnly = change.IsDryRun };
        foreach ((string name, short level) in change.Levels)
        {
            request.FeatureUpdates.Add(new UpdateFeaturesRequest.FeatureUpdateKey
            {
                Feature = name,
                MaxVersionLevel = level,
                UpgradeType = change.Type,
            });
        }

        UpdateFeaturesResponse response = await requests.SendToAnyAsync<UpdateFeaturesResponse>(
            request, cancellation, static result => (ErrorCode)result.ErrorCode).ConfigureAwait(false);
        int failures = 0;
        foreach ((string name, short level) in change.Levels)
        {
            // From version 2 on one error applies to all features.
            UpdateFeaturesResponse.UpdatableFeatureResult? own =
                response.Results.Find(result => result.Feature == name);
            ErrorCode error = (ErrorCode)(own?.ErrorCode ?? response.ErrorCode);
            if (error == ErrorCode.None)
            {
                Console.Out.WriteLine(change.Success(name, level));
                continue;
            }

            failures++;
            messages.Error(change.Failure(name, level, own?.ErrorMessage ?? response.ErrorMessage), error);
        }

        if (failures > 0)
        {
            messages.Warning($"{failures} out of {change.Levels.Count} operation(s) failed.");
        }

        return failures > 0 ? 1 : 0;
    }

    private static (string Name, short Level) Parse(string text)
    {
        int equals = text.IndexOf('=', StringComparison.Ordinal);
        if (equals < 0)
        {
            throw new CommandFailure($"Can't parse feature=level string {text}: equals sign not found.");
        }

        return short.TryParse(text[(equals + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out short level)
            ? (text[..equals].Trim(), level)
            : throw new CommandFailure($"Can't parse feature=level string {text}: unable to parse the level.");
    }

    internal static void AddRelease(Dictionary<string, short> levels, string release, bool isUpgrade)
    {
        if (!MetadataVersion.TryParse(release, out MetadataVersion version))
        {
            throw new CommandFailure($"Unknown metadata.version '{release}'. Supported metadata.version are: "
                + $"{MetadataVersion.Minimum} to {MetadataVersion.LatestProduction}");
        }

        levels[MetadataVersion.FeatureName] = version.Level;
        foreach (Feature feature in Feature.All)
        {
            short level = feature.DefaultLevel(version);
            // Level 0 disables a feature, which the cluster refuses as an upgrade.
            if (level > 0 || !isUpgrade)
            {
                levels[feature.Name] = level;
            }
        }
    }
}
