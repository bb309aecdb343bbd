using System.Globalization;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>
/// Raises or lowers finalized feature levels (KIP-584): all requested ones, or none. kraft.version is stored in control
/// records of the quorum, which writes them when this command says so.
/// </summary>
public sealed class UpdateFeaturesCommand(UpdateFeaturesRequest request)
    : ControllerCommand<UpdateFeaturesRequest, UpdateFeaturesResponse>(request)
{
    private const sbyte Upgrade = 1;
    private const sbyte SafeDowngrade = 2;
    private const sbyte UnsafeDowngrade = 3;

    public override ErrorCode Error => (ErrorCode)Response.ErrorCode;

    public override void Fail(ErrorCode error, string? message)
    {
        Response.ErrorCode = (short)error;
        Response.ErrorMessage = message;
        Response.Results.Clear();
    }

    internal override void Decide(ControllerStep step)
    {
        var proposed = new SortedDictionary<string, short>(StringComparer.Ordinal);
        foreach ((string name, short level) in step.Image.Features)
        {
            proposed[name] = level;
        }

        proposed[MetadataVersion.FeatureName] = step.Version.Level;
        proposed[Feature.KRaftVersionName] = step.Quorum.KRaftVersion;
        var current = new SortedDictionary<string, short>(proposed, StringComparer.Ordinal);
        foreach (UpdateFeaturesRequest.FeatureUpdateKey update in Request.FeatureUpdates)
        {
            proposed[update.Feature] = update.MaxVersionLevel;
        }

        foreach (UpdateFeaturesRequest.FeatureUpdateKey update in Request.FeatureUpdates)
        {
            AddUpdate(step, update, current.GetValueOrDefault(update.Feature), proposed);
            Response.Results.Add(new UpdateFeaturesResponse.UpdatableFeatureResult
            {
                Feature = update.Feature,
                ErrorMessage = "NONE",
            });
        }

        Response.ErrorMessage = null;

        AddElrSafety(step, proposed);
        if (Request.ValidateOnly)
        {
            step.TakeBack();
        }
    }

    private static ControllerException Refuse(UpdateFeaturesRequest.FeatureUpdateKey update, string why) => new(
        ErrorCode.InvalidUpdateVersion,
        string.Create(
            CultureInfo.InvariantCulture,
            $"The update failed for all features since the following feature had an error: " +
            $"Invalid update version {update.MaxVersionLevel} for feature {update.Feature}. {why}"));

    private static void AddUpdate(
        ControllerStep step,
        UpdateFeaturesRequest.FeatureUpdateKey update,
        short current,
        SortedDictionary<string, short> proposed)
    {
        short wanted = update.MaxVersionLevel;
        // Version 0 of the request has a flag instead of the upgrade type.
        sbyte type = update.AllowDowngrade ? SafeDowngrade : update.UpgradeType;
        if (type is < Upgrade or > UnsafeDowngrade)
        {
            throw Refuse(update, "The controller does not support the given upgrade type.");
        }

        if (wanted < 0)
        {
            throw Refuse(update, "A feature version cannot be less than 0.");
        }

        RequireSupport(step, update);
        if (wanted < current && type == Upgrade)
        {
            throw Refuse(
                update,
                "Can't downgrade the version of this feature without setting the upgrade type to either safe or " +
                "unsafe downgrade.");
        }

        if (wanted > current && type != Upgrade)
        {
            throw Refuse(update, "Can't downgrade to a newer version.");
        }

        switch (update.Feature)
        {
            case MetadataVersion.FeatureName:
                AddMetadataVersion(step, update);
                break;
            case Feature.KRaftVersionName:
                RaiseKRaftVersion(step, update, current);
                break;
            default:
                AddFeature(step, update, proposed);
                break;
        }
    }

    // KIP-853: from level 1 on the log contains the voters, which cannot be undone.
    private static void RaiseKRaftVersion(
        ControllerStep step, UpdateFeaturesRequest.FeatureUpdateKey update, short current)
    {
        if (update.MaxVersionLevel < current)
        {
            throw Refuse(update, "Can't downgrade the version of this feature.");
        }

        if (update.MaxVersionLevel > current)
        {
            step.KRaftVersion = step.Quorum.LackFor(update.MaxVersionLevel) is { } problem
                ? throw Refuse(update, problem)
                : update.MaxVersionLevel;
        }
    }

    private static void AddMetadataVersion(ControllerStep step, UpdateFeaturesRequest.FeatureUpdateKey update)
    {
        if (!MetadataVersion.TryFromLevel(update.MaxVersionLevel, out MetadataVersion wanted))
        {
            throw Refuse(
                update,
                $"Valid versions are from {MetadataVersion.Minimum.Level} to " +
                $"{MetadataVersion.LatestProduction.Level}.");
        }

        if (wanted.CompareTo(step.Version) < 0 && MetadataVersion.RecordsDiffer(wanted, step.Version))
        {
            throw Refuse(
                update,
                "Refusing to perform the requested downgrade because it might delete metadata information.");
        }

        step.Add(ImageRecords.FeatureLevel(MetadataVersion.FeatureName, wanted.Level));
    }

    private static void AddFeature(
        ControllerStep step,
        UpdateFeaturesRequest.FeatureUpdateKey update,
        SortedDictionary<string, short> proposed)
    {
        // Level 0 of an unknown feature is supported by every node.
        Feature feature = Feature.Find(update.Feature) ?? throw Refuse(update, $"Feature {update.Feature} not found.");
        short needed = feature.RequiredMetadataLevel(update.MaxVersionLevel);
        if (proposed[MetadataVersion.FeatureName] < needed)
        {
            throw Refuse(
                update,
                $"{update.Feature} could not be set to {update.MaxVersionLevel} because it depends on " +
                $"{MetadataVersion.FeatureName} level {needed}");
        }

        if (update is { Feature: Feature.EligibleLeaderReplicasName, MaxVersionLevel: 0 }
            && step.Image.HasEligibleLeaderReplicas)
        {
            // From now on nobody removes the replicas that miss committed records.
            ConfigChanges.ClearElr(step, null);
        }

        step.Add(ImageRecords.FeatureLevel(update.Feature, update.MaxVersionLevel));
    }

    // A level can be finalized only if this software, every broker and every controller supports it.
    private static void RequireSupport(ControllerStep step, UpdateFeaturesRequest.FeatureUpdateKey update)
    {
        VersionRange local = Feature.SupportedByThisSoftware().GetValueOrDefault(update.Feature);
        RequireSupport(update, $"Local controller {step.Options.NodeId}", local);
        foreach (BrokerRegistration broker in step.Image.Brokers.Values)
        {
            RequireSupport(update, $"Broker {broker.Id}", broker.Features.GetValueOrDefault(update.Feature));
        }

        if (!step.Version.HasControllerRegistration)
        {
            return;
        }

        foreach (BrokerId voter in step.Quorum.Voters)
        {
            if (voter != step.Options.NodeId && !step.Image.Controllers.ContainsKey(voter))
            {
                throw Refuse(
                    update,
                    $"controller {voter} has not registered, and may not support this feature");
            }
        }

        // Those that do not vote have to replay the records, too.
        foreach (ControllerRegistration controller in step.Image.Controllers.Values)
        {
            if (controller.Id != step.Options.NodeId)
            {
                RequireSupport(
                    update, $"Controller {controller.Id}", controller.Features.GetValueOrDefault(update.Feature));
            }
        }
    }

    private static void RequireSupport(
        UpdateFeaturesRequest.FeatureUpdateKey update,
        string who,
        VersionRange supported)
    {
        if (!supported.Contains(update.MaxVersionLevel))
        {
            string range = supported == default
                ? "does not support this feature."
                : $"only supports versions {supported.Min}-{supported.Max}";
            throw Refuse(update, $"{who} {range}");
        }
    }

    // KIP-966: from now on min.insync.replicas is set for the cluster, not for single brokers.
    private static void AddElrSafety(ControllerStep step, SortedDictionary<string, short> proposed)
    {
        if (step.Image.HasEligibleLeaderReplicas || proposed.GetValueOrDefault(Feature.EligibleLeaderReplicasName) == 0)
        {
            return;
        }

        if (step.Image.Topics.All.Any(static topic => topic.HasEligibleLeaders))
        {
            // From before the feature was turned off: these replicas may lack what was committed since.
            ConfigChanges.ClearElr(step, null);
        }

        if (!step.Image.ConfigsOf(ConfigResource.AllBrokers).ContainsKey(ConfigChanges.MinInSyncReplicas))
        {
            string minIsr = step.Configs.StaticValue(ConfigResourceType.Topic, ConfigChanges.MinInSyncReplicas) ?? "1";
            step.Add(ImageRecords.ConfigChange(ConfigResource.AllBrokers, ConfigChanges.MinInSyncReplicas, minIsr));
        }

        foreach ((ConfigResource resource, var configs) in step.Image.Configs)
        {
            if (resource.Type == ConfigResourceType.Broker
                && resource.Name.Length > 0
                && configs.ContainsKey(ConfigChanges.MinInSyncReplicas))
            {
                step.Add(ImageRecords.ConfigChange(resource, ConfigChanges.MinInSyncReplicas, null));
            }
        }
    }
}
