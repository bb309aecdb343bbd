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
        NodeConfiguration node = context.Configs.Node;
        AcceptedLogins logins =
            AcceptedLogins.WithControllers(node, context.Configs.Broker, context.Java, context.Seams.Disk);
        folder.Write(new SavedBroker(
            context.Cluster.Self.Value,
            image.Offset,
            timeMs,
            [.. bySecrecy[false]],
            secrets.Length,
            secrets.Length > 0 ? _cipher?.Encrypt(secrets) : null,
            [.. OpenAccess.Of(node), .. logins.Rules],
            logs)
        {
            Retention = RetentionDefaults.Of(node),
            Passwords = logins.Passwords.Count > 0 ? _cipher?.EncryptMap(logins.Passwords) : null,
        });
    }

    /// <summary>
    /// The next running broker, if it has saved nothing since its start. It may lack the backup's name, and then does
    /// not report that itself. Each broker checks only one other.
    /// </summary>
    public BrokerId? FindBrokerWithoutBackup(MetadataImage image)
    {
        BrokerId self = context.Cluster.Self;
        BrokerRegistration? next = image.Brokers.Values.Where(broker => broker.IsActive && broker.Id != self)
            .MinBy(broker => (broker.Id.Value < self.Value, broker.Id.Value));
        // The epoch of a broker is the offset of its registration.
        return next is not null && folder.ReadMetadataOffset(next.Id.Value) < next.Epoch ? next.Id : null;
    }

    private static bool IsSecret(MessageAndVersion record) =>
        record.Message is UserScramCredentialRecord or DelegationTokenRecord
        || (record.Message is ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Broker } config
            && BackupKeys.MayBeSecret(config.Name));
}
