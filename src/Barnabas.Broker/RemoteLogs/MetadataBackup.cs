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

    private byte[]? _ownSample;

    /// <summary>The last result, since each decryption derives a key, which is slow by design.</summary>
    private (byte[] Sample, bool HasSameKey) _peer = ([], false);

    /// <summary>Such changes are saved at once, so that a restore does not undo a revocation.</summary>
    public static bool DifferInAccess(MetadataImage one, MetadataImage other, BrokerId self) =>
        one.Acls != other.Acls || one.ScramCredentials != other.ScramCredentials
        || one.DelegationTokens != other.DelegationTokens
        // The dynamic values of a broker can replace its trust store.
        || (new ConfigResource(ConfigResourceType.Broker, $"{self.Value}") is var own
            && one.ConfigsOf(own) != other.ConfigsOf(own));

    /// <param name="manifests">See <see cref="SavedBroker.Manifests"/>.</param>
    public void Save(MetadataImage image, long timeMs, (TopicIdPartition, long)[] logs, string[] manifests)
    {
        ILookup<bool, MessageAndVersion> bySecrecy = ImageRecords.Of(image).ToLookup(IsSecret);
        MessageAndVersion[] secrets = [.. bySecrecy[true]];
        NodeConfiguration node = context.Configs.Node;
        AcceptedLogins logins =
            AcceptedLogins.WithControllers(node, context.Configs.Broker, context.Java, context.Seams.Disk);
        _ownSample ??= _cipher?.EncryptMap(new Dictionary<string, string>()) ?? [];
        folder.WriteKeySample(context.Cluster.Self.Value, _ownSample);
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
            Manifests = manifests,
            Retention = RetentionDefaults.Of(node),
            Passwords = logins.Passwords.Count > 0 ? _cipher?.EncryptMap(logins.Passwords) : null,
        });
    }

    /// <summary>
    /// What is wrong with the backup of the next running broker. It may lack the backup's name or key, and cannot know
    /// that itself. Each broker checks only one other, which finds a difference anywhere in the ring.
    /// </summary>
    public string? FindProblemOfPeer(MetadataImage image)
    {
        BrokerId self = context.Cluster.Self;
        BrokerRegistration? next = image.Brokers.Values.Where(broker => broker.IsActive && broker.Id != self)
            .MinBy(broker => (broker.Id.Value < self.Value, broker.Id.Value));
        if (next is null)
        {
            return null;
        }

        // The epoch of a broker is the offset of its registration.
        if (folder.ReadMetadataOffset(next.Id.Value) < next.Epoch)
        {
            return $"broker {next.Id} has saved nothing to {folder.Location} since its start. "
                + $"Check its log, and that it has the same {BackupKeys.Name.Name}";
        }

        if (_cipher is null || folder.ReadKeySample(next.Id.Value) is not { } sample)
        {
            return null;
        }

        _peer = sample.AsSpan().SequenceEqual(_peer.Sample) ? _peer : (sample, _cipher.DecryptMap(sample) is not null);
        return _peer.HasSameKey
            ? null
            : $"broker {next.Id} has {(sample.Length == 0 ? "no" : "another")} {BackupKeys.SecretKey.Name}, so a "
                + $"restore may lack the secrets. Correct it there or on broker {self}, so that all have the same";
    }

    private static bool IsSecret(MessageAndVersion record) =>
        record.Message is UserScramCredentialRecord or DelegationTokenRecord
        || (record.Message is ConfigRecord { ResourceType: (sbyte)ConfigResourceType.Broker } config
            && BackupKeys.MayBeSecret(config.Name));
}
