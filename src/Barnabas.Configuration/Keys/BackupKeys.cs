using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>The backup to the remote store.</summary>
public static class BackupKeys
{
    public static readonly ConfigKey<string> Name =
        Key<string>("barnabas.backup.name", Text, "", Medium, Fixed,
            "The name under which the cluster is backed up to the store of tiered storage; empty for no backup.");

    public static readonly ConfigKey<long> LagMsMax =
        Key<long>("barnabas.backup.max.lag.ms", Long, "300000", Low, Fixed,
            "How far the backup may be behind. Partitions are saved twice in this time.",
            Between(1000, 86_400_000));

    public static readonly ConfigKey<string?> SecretKey =
        Key<string?>("barnabas.backup.secret.key", Secret, null, Medium, Fixed,
            "Encrypts SCRAM credentials, delegation tokens and passwords in the backup. Without it they are left out.");

    internal static IReadOnlyList<ConfigKey> WithEffect { get; } = [Name, LagMsMax, SecretKey];

    public static bool IsName(string text) =>
        text.Length is > 0 and <= 100
        && text.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_');

    /// <summary>True unless a dynamic key of brokers is known to contain no secret.</summary>
    public static bool MayBeSecret(string key) =>
        (ConfigTables.Broker.Find(key) ?? ConfigTables.DynamicBroker.Find(key) ?? BrokerConfigs.FindBehindPrefix(key))
            is not { IsSensitive: false }
        || ConfigDescriber.IsUrl(key);

    internal static void Check(NodeSource source, ConfigValues values)
    {
        if (Name.In(values) is not { Length: > 0 } name)
        {
            return;
        }

        if (!IsName(name))
        {
            source.Refuse(Name, $"{Name.Name} must consist of at most 100 letters, digits, '-' and '_'");
        }
        else if (!TieringKeys.Enable.In(values))
        {
            source.Refuse(Name, $"{Name.Name} needs {TieringKeys.Enable.Name}=true");
        }
    }
}
