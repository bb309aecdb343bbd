using System.Collections.Immutable;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>
/// The first records of a new cluster's metadata log: feature levels, and credentials created when formatting.
/// </summary>
public sealed class BootstrapMetadata
{
    private BootstrapMetadata(ImmutableArray<MessageAndVersion> records, MetadataVersion version, string source)
    {
        Records = records;
        Version = version;
        Source = source;
    }

    public ImmutableArray<MessageAndVersion> Records { get; }

    /// <summary>The metadata.version in the records.</summary>
    public MetadataVersion Version { get; }

    /// <summary>The origin of the records, for log messages.</summary>
    public string Source { get; }

    /// <summary>They come from a backup, so partitions exist before the first record of the log.</summary>
    public bool IsRestored => Records.Any(static record => record.Message is TopicRecord);

    /// <summary>Only metadata.version, like Kafka for a directory without bootstrap records.</summary>
    public static BootstrapMetadata Default { get; } = new(
        [ImageRecords.FeatureLevel(MetadataVersion.FeatureName, MetadataVersion.LatestProduction.Level)],
        MetadataVersion.LatestProduction,
        "the default bootstrap");

    /// <summary>metadata.version first, then the others by name; level 0 and kraft.version are not written.</summary>
    public static BootstrapMetadata FromFeatures(
        MetadataVersion version,
        IReadOnlyDictionary<string, short> features,
        IEnumerable<MessageAndVersion> further,
        string source)
    {
        var records = ImmutableArray.CreateBuilder<MessageAndVersion>();
        records.Add(ImageRecords.FeatureLevel(MetadataVersion.FeatureName, version.Level));
        foreach ((string name, short level) in features.OrderBy(static feature => feature.Key, StringComparer.Ordinal))
        {
            if (level > 0 && name is not (MetadataVersion.FeatureName or Feature.KRaftVersionName))
            {
                records.Add(ImageRecords.FeatureLevel(name, level));
            }
        }

        records.AddRange(further);
        return new BootstrapMetadata(records.ToImmutable(), version, source);
    }

    /// <summary>
    /// Throws <see cref="MetadataFaultException"/> if no record sets a metadata.version that this software supports.
    /// </summary>
    public static BootstrapMetadata FromRecords(IEnumerable<MessageAndVersion> records, string source)
    {
        ImmutableArray<MessageAndVersion> all = [.. records];
        MetadataVersion? version = null;
        foreach (MessageAndVersion record in all)
        {
            if (record.Message is FeatureLevelRecord { Name: MetadataVersion.FeatureName } feature)
            {
                Fault.If(
                    !MetadataVersion.TryFromLevel(feature.FeatureLevel, out MetadataVersion known),
                    $"metadata.version {feature.FeatureLevel} in {source} is not supported.");
                version = known;
            }
        }

        Fault.If(version is null, $"No feature record for metadata.version was found in {source}.");
        return new BootstrapMetadata(all, version.Value, source);
    }

    /// <summary>The level of a feature in the records; 0 if none sets it.</summary>
    public short FeatureLevel(string name)
    {
        short level = 0;
        foreach (MessageAndVersion record in Records)
        {
            if (record.Message is FeatureLevelRecord feature && feature.Name == name)
            {
                level = feature.FeatureLevel;
            }
        }

        return level;
    }
}
