using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Tiering;

namespace Barnabas.Broker;

/// <summary>Writes this broker's view of the metadata to the backup. One caller at a time; blocks.</summary>
internal sealed class MetadataBackup(TieringContext context, BackupFolder folder)
{
    private readonly BackupCipher? _cipher = BackupKeys.SecretKey.In(context.Configs.Node.Values) is { Length: > 0 } key
        ? new(key, context.Seams.Entropy)
        : null;

    /// <summary>Such changes are saved at once, so that a restore does not undo a revocation.</summary>
    public static bool DifferInAccess(MetadataImage one, MetadataImage other) =>
        one.Acls != other.Acls || one.ScramCredentials != other.ScramCredentials
        || one.DelegationTokens != other.DelegationTokens;

    public void Save(MetadataImage image, long timeMs, IReadOnlyList<(TopicIdPartition, long)> logs)
    {
        ILookup<bool, MessageAndVersion> bySecrecy = ImageRecords.Of(image).ToLookup(IsSecret);
        MessageAndVersion[] secrets = [.. bySecrecy[true]];
        folder.Write(new SavedBroker(
            context.Cluster.Self.Value,
            image.Offset,
            timeMs,
            [.. bySecrecy[false]],
            secrets.Length,
            secrets.Length > 0 ? _cipher?.Encrypt(secrets) : null,
            OpenAccess.Of(context.Configs.Node),
            logs));
    }

    private static bool IsSecret(MessageAndVersion record) =>
        record.Message is UserScramCredentialRecord or DelegationTokenRecord
        || (record.Message is ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Broker } config
            && BackupKeys.MayBeSecret(config.Name));
}
