using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Barnabas.Broker;
using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Protocol;
using Barnabas.Security;
using Barnabas.Tiering;

namespace Barnabas.Cli.Tests;

/// <summary>Which changes of a configuration a restore refuses. tests/Restore has the drills with real nodes.</summary>
public sealed class RestoreChecksTests : IDisposable
{
    private const string Protocols = "listener.security.protocol.map=CONTROLLER:PLAINTEXT,CLIENTS:";
    private const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private const string Sasl = Protocols + "SASL_PLAINTEXT\nsasl.enabled.mechanisms=";
    private const string Plain = Sasl + "PLAIN\nlistener.name.clients.plain.sasl.jaas.config=" + Module;
    private const string Alice = Plain + " user_alice=\"new\";\n";
    private const string Scram = Sasl + "SCRAM-SHA-256\n";
    private const string OAuth = Sasl + "OAUTHBEARER\nsasl.oauthbearer.expected.audience=kafka\n";
    private const string KeyFile = OAuth + "sasl.oauthbearer.jwks.endpoint.url=file:/{0}/";
    private const string Stores = "ssl.keystore.type=PEM\nssl.keystore.location={0}/own\nssl.truststore.location={0}/";
    private const string Tls = Protocols + "SSL\nssl.client.auth=required\n" + Stores;

    private const string Tokens = Scram + "delegation.token.secret.key=";

    private const string Provider = OAuth + "sasl.oauthbearer.jwks.endpoint.url=https://127.0.0.1:1/keys\n"
        + "listener.name.clients.oauthbearer.sasl.jaas.config="
        + "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ssl.truststore.location=\"{0}/";

    private const string Keytab = Sasl + "GSSAPI\nlistener.name.clients.gssapi.sasl.jaas.config="
        + "com.sun.security.auth.module.Krb5LoginModule required keyTab=\"{0}/";

    private const string Krb5 = Keytab + "own\";\njava.security.krb5.conf={0}/";

    private const string Quorum = "listener.security.protocol.map=CLIENTS:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT\n"
        + "sasl.enabled.mechanisms=PLAIN\nsasl.mechanism.controller.protocol=PLAIN\n"
        + "listener.name.controller.plain.sasl.jaas.config=" + Module;

    private const string Broker = "process.roles=broker\nnode.id=2\nlisteners=CLIENTS://127.0.0.1:1\n"
        + Quorum + " username=\"node\" password=\"new\";";

    private const string Controller = "process.roles=controller\nlisteners=CONTROLLER://127.0.0.1:2\n" + Quorum;

    private readonly string _folder = Directory.CreateTempSubdirectory("barnabas-restore-").FullName;

    public RestoreChecksTests()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        (string one, string two) = (Certificate(key, "CN=one"), Certificate(key, "CN=two"));
        File.WriteAllText($"{_folder}/own", $"{key.ExportPkcs8PrivateKeyPem()}\n{one}");
        File.WriteAllText($"{_folder}/one", one);
        File.WriteAllText($"{_folder}/both", one + two);
    }

    [Theory]
    [InlineData("log.retention.ms=-1", "", "log.retention.ms is '604800000' instead of '-1'")]
    [InlineData("log.retention.hours=2", "log.retention.minutes=119", "log.retention.ms")]
    [InlineData("", "log.retention.bytes=1000", "log.retention.bytes")]
    [InlineData("log.cleanup.policy=compact", "", "log.cleanup.policy")]
    [InlineData("", "log.cleanup.policy=compact,delete", "log.cleanup.policy")]
    [InlineData("log.cleaner.min.compaction.lag.ms=5", "", "compaction.lag")]
    [InlineData("offsets.retention.minutes=99999", "", "offsets.retention.minutes")]
    public void A_shorter_retention_is_refused(string old, string now, string cause) =>
        AssertRefused(old, now, cause, new("first", AllowShorterRetention: true));

    [Theory]
    [InlineData(Alice, Plain + " user_alice=\"old\";", "user alice, whose password differs")]
    [InlineData(Alice, Plain + " user_alice=\"new\" user_bob=\"b\";", "user bob")]
    [InlineData(Alice, Sasl + "PLAIN", "KAFKA_OPTS")]
    [InlineData(Alice, Scram, "SCRAM-SHA-256")]
    [InlineData(Scram + "barnabas.sasl.reserved.users=admin", Scram, "reserved users []")]
    [InlineData(OAuth, OAuth + "sasl.oauthbearer.expected.audience=kafka,web", "audience web")]
    [InlineData(OAuth, OAuth + "sasl.oauthbearer.sub.claim.name=email", "email")]
    [InlineData(Tls + "one", Tls + "both", "CN=two")]
    [InlineData(Tls + "one", Tls + "none", "does not exist")]
    [InlineData(Tls + "one", Tls + "one\nssl.principal.mapping.rules=RULE:^.*$/admin/", "admin")]
    [InlineData(Broker, Controller + " user_node=\"old\";", "user node, whose password differs")]
    [InlineData(Keytab + "one\";", Keytab + "both\";", "keytab of node 1, whose content differs")]
    [InlineData(Krb5 + "one", Krb5 + "both", "krb5.conf of node 1")]
    [InlineData(Provider + "one\";", Provider + "both\";", "CN=two")]
    [InlineData(Scram, Tokens + "old", "delegation.token.secret.key")]
    [InlineData(Tokens + "new", Tokens + "old", "delegation.token.secret.key, whose password differs")]
    [InlineData("", "barnabas.console.enable=true", "the console without")]
    [InlineData("", "barnabas.metrics.listener=127.0.0.1:3", "the console on loopback without")]
    [InlineData("", "barnabas.schema.registry.listener=127.0.0.1:3", "the schema registry without")]
    public void Other_logins_are_refused(string old, string now, string cause) =>
        AssertRefused(old, now, cause, new("first", AllowWiderAccess: true));

    [Theory]
    [InlineData("log.retention.hours=2", "log.retention.minutes=120")]
    [InlineData("log.retention.bytes=5\nlog.cleanup.policy=compact,delete", "log.retention.ms=-1")]
    [InlineData(Plain + " user_bob=\"b\" user_alice=\"new\";", Alice)]
    [InlineData(Tls + "both", Tls + "one")]
    [InlineData(Broker, Controller + " user_node=\"new\";")]
    [InlineData(Krb5 + "one", Krb5 + "one")]
    [InlineData(Provider + "both\";", Provider + "one\";")]
    [InlineData(Tokens + "new", Tokens + "new")]
    [InlineData(Tokens + "new", Scram)]
    [InlineData(Scram, Scram + "barnabas.console.enable=true")]
    [InlineData("barnabas.console.enable=true", "barnabas.metrics.listener=127.0.0.1:3")]
    public void The_same_or_safer_settings_are_accepted(string old, string now)
    {
        Save(old);
        Assert.Empty(Check(now).Refusals);
    }

    [Fact]
    public void Passwords_are_compared_only_with_the_key()
    {
        Save(Alice);
        const string WrongKey = Alice + "barnabas.backup.secret.key=wrong";
        Assert.Contains("does not decrypt", Assert.Single(Check(WrongKey).Refusals), StringComparison.Ordinal);
        (IReadOnlyList<string> refusals, string warnings) = Check(WrongKey, new("first", WithoutSecrets: true));
        Assert.Empty(refusals);
        Assert.Contains("cannot be compared", warnings, StringComparison.Ordinal);
    }

    [Fact]
    public void A_partition_without_a_backup_is_refused()
    {
        Save(
            "",
            new(new TopicRecord { Name = "orders", TopicId = new(7, 7) }, 0),
            new(new PartitionRecord { TopicId = new(7, 7), PartitionId = 0, Replicas = [1] }, 0));
        Assert.Contains("orders-0 was never", Assert.Single(Check("").Refusals), StringComparison.Ordinal);
        Assert.Empty(Check("", new("first", AllowMissingRecords: true)).Refusals);
    }

    [Fact]
    public void A_file_of_signing_keys_is_compared_by_its_content()
    {
        Save(KeyFile + "one");
        Assert.Empty(Check(KeyFile + "one").Refusals);
        File.Copy($"{_folder}/both", $"{_folder}/one", overwrite: true);
        Assert.Contains("keys in a file", Assert.Single(Check(KeyFile + "one").Refusals), StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_keytab_is_refused()
    {
        Save(Keytab + "one\";");
        Assert.Contains("keytab cannot be read", Check(Keytab + "none\";").Refusals[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(".log")]
    [InlineData(".index")]
    public void A_missing_object_of_a_middle_segment_is_refused(string suffix)
    {
        SaveTiered(offsets: 10);
        Assert.Empty(Check("").Refusals);
        File.Delete(NameOf(1) + suffix);
        Assert.Contains("offsets 10 to 19", Assert.Single(Check("").Refusals), StringComparison.Ordinal);
        Assert.Empty(Check("", new("first", AllowMissingRecords: true)).Refusals);
    }

    [Fact]
    public void A_hole_between_remote_segments_is_refused()
    {
        SaveTiered(offsets: 8);
        Assert.Contains("offsets 8 to 9", Assert.Single(Check("").Refusals), StringComparison.Ordinal);
        Assert.Empty(Check("", new("first", AllowMissingRecords: true)).Refusals);
    }

    [Fact]
    public void A_store_without_the_last_manifest_of_a_leader_is_refused()
    {
        SaveTiered(offsets: 10);
        Write(new(2, -1, 9, [], 0, default, [], [(new(new(7, 7), 0), 9)])
        {
            Manifests = ["0000000000-0000000002.manifest"],
        });
        Assert.Contains("an older manifest", Assert.Single(Check("").Refusals), StringComparison.Ordinal);
        Assert.Empty(Check("", new("first", AllowMissingRecords: true)).Refusals);
    }

    [Fact]
    public void Metadata_with_the_highest_offset_are_refused_if_they_are_much_older_than_others()
    {
        Save("");
        Write(new(2, 9, 1000, [], 0, default, [], []));
        Write(new(3, 8, 60_000, [], 0, default, [], []));
        Assert.Empty(Check("").Refusals);
        Write(new(3, 8, 901_000, [], 0, default, [], []));
        Assert.Contains("saved 900 s later", Assert.Single(Check("").Refusals), StringComparison.Ordinal);
    }

    [Fact]
    public void A_gap_of_the_leader_is_refused_and_printed_unless_remote_segments_have_its_records()
    {
        SaveTiered(offsets: 10, gapEnd: 30);
        Assert.Empty(Check("").Refusals);
        Assert.DoesNotContain("MISSING", Print(), StringComparison.Ordinal);

        SaveTiered(offsets: 10, gapEnd: 35);
        Assert.Contains("lost records below offset 35", Assert.Single(Check("").Refusals), StringComparison.Ordinal);
        Assert.Empty(Check("", new("first", AllowMissingRecords: true)).Refusals);
        Assert.Contains("records MISSING below offset 35, ", Print(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_plan_says_that_its_times_count_only_committed_records()
    {
        SaveTiered(offsets: 10);
        Assert.Contains("Only records that were committed", Print(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_hole_between_remote_segments_is_printed()
    {
        SaveTiered(offsets: 8);
        Assert.Contains("records MISSING below offset 20, ", Print(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_unmounted_store_is_not_created()
    {
        Assert.Contains("Mount", Assert.ThrowsAny<Exception>(() => Check("")).Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists($"{_folder}/store"));
    }

    [Fact]
    public void The_secrets_of_another_broker_are_offered_if_the_newest_lacked_the_key()
    {
        byte[] secrets = new BackupCipher("key", new SystemEntropy())
            .Encrypt([new(new UserScramCredentialRecord { Name = "alice" }, 0)]);
        Save("");
        Write(new(2, 8, 1000, [], 1, secrets, [], []));
        Write(new(3, 9, 4000, [], 1, default, [], []));
        Assert.Contains("2 have the secrets, and are 3 s", Assert.Single(Check("").Refusals), StringComparison.Ordinal);
        File.Delete($"{_folder}/store/kafka-tiered-storage/backups/first/brokers/3");
        Assert.Empty(Check("").Refusals);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static string Certificate(ECDsa key, string subject)
    {
        using X509Certificate2 certificate = new CertificateRequest(subject, key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        return certificate.ExportCertificatePem() + "\n";
    }

    /// <summary>Of remote segments that begin at multiples of ten, with one byte each, and without chunks.</summary>
    private static byte[] Manifest(int segments, int offsets, long? gapEnd)
    {
        using MemoryStream bytes = new();
        using BinaryWriter writer = new(bytes);
        writer.Write((byte)1);
        Array.ForEach([0L, 10L * segments], writer.Write);
        writer.Write(segments);
        for (long number = 0; number < segments; number++)
        {
            Array.ForEach([1L, number, 10 * number, (10 * number) + offsets], writer.Write);
            writer.Write(1);
            // The timestamp, the epochs, whether it has aborts, and the custom metadata.
            writer.Write(new byte[8 + 4 + 1 + 4]);
        }

        // The chunks, the last epoch, and how far it is compacted; then when it was complete.
        writer.Write(new byte[4 + 4 + 8]);
        writer.Write(1L);
        if (gapEnd is { } end)
        {
            writer.Write(end);
        }

        writer.Write(Crc32C.Compute(bytes.ToArray()));
        return bytes.ToArray();
    }

    private void SaveTiered(int offsets, long? gapEnd = null)
    {
        const string Tiered = "remote.storage.enable";
        Uuid id = new(7, 7);
        Save(
            "",
            new(new TopicRecord { Name = "t", TopicId = id }, 0),
            new(new PartitionRecord { TopicId = id, PartitionId = 0, Replicas = [1] }, 0),
            new(new ConfigRecord { ResourceType = 2, ResourceName = "t", Name = Tiered, Value = "true" }, 0));
        string root = $"{_folder}/store/kafka-tiered-storage";
        Directory.CreateDirectory($"{root}/t-0-{id}");
        Directory.CreateDirectory($"{root}/backups/first/logs/{id}/0");
        File.WriteAllBytes(
            $"{root}/backups/first/logs/{id}/0/0000000000-0000000001.manifest", Manifest(3, offsets, gapEnd));
        string[] suffixes = [".log", ".index", ".timeindex", ".snapshot", ".leader_epoch_checkpoint"];
        for (int number = 0; number < 3; number++)
        {
            Array.ForEach(suffixes, kind => File.WriteAllText(NameOf(number) + kind, "x"));
        }
    }

    private string NameOf(int segment) =>
        $"{_folder}/store/kafka-tiered-storage/t-0-{new Uuid(7, 7)}/{10 * segment:D20}-{new Uuid(1, segment)}";

    private void AssertRefused(string old, string now, string cause, RestoreRequest overruling)
    {
        Save(old);
        Assert.Contains(cause, Assert.Single(Check(now).Refusals), StringComparison.Ordinal);
        (IReadOnlyList<string> refusals, string warnings) = Check(now, overruling);
        Assert.Empty(refusals);
        Assert.Contains(cause, warnings, StringComparison.Ordinal);
    }

    private (IReadOnlyList<string> Refusals, string Warnings) Check(string lines, RestoreRequest? request = null) =>
        Restorer.With(
            Node(lines), request ?? new("first"), static item => (item.Refusals, string.Join('\n', item.Warnings)));

    private string Print() => Restorer.With(Node(""), new("first"), static restorer =>
    {
        using StringWriter output = new();
        RestorePrinter.Print(restorer.Plan, output);
        return $"{output}";
    });

    private void Save(string lines, params MessageAndVersion[] records)
    {
        NodeConfiguration node = Node(lines);
        var logins = AcceptedLogins.WithControllers(
            node, BrokerConfigs.Of(node), new JavaSettings("", node.Written), HostSystem.CreateDisk());
        Assert.Empty(logins.Problems);
        Write(
            new(node.NodeId, 0, 1, records, 0, default, [.. OpenAccess.Of(node), .. logins.Rules], [])
            {
                Retention = RetentionDefaults.Of(node),
                Passwords = logins.Passwords.Count > 0
                    ? new BackupCipher("key", new SystemEntropy()).EncryptMap(logins.Passwords)
                    : null,
            });
    }

    private void Write(SavedBroker broker)
    {
        StoreSettings settings = new("directory", TieringSettings.StoreOptionsOf(Node("")));
        using ISegmentStore store =
            SegmentStores.OpenUncached(settings, HostSystem.CreateDisk(), new SystemEntropy(), s3: null);
        new BackupFolder(store.Objects, settings, "first").Write(broker);
    }

    private NodeConfiguration Node(string lines)
    {
        string text = $"""
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:2
            controller.listener.names=CONTROLLER
            inter.broker.listener.name=CLIENTS
            listeners=CLIENTS://127.0.0.1:1,CONTROLLER://127.0.0.1:2
            {Protocols}PLAINTEXT
            log.dirs={_folder}/data
            remote.log.storage.system.enable=true
            remote.log.storage.manager.class.name=directory
            rsm.config.dir={_folder}/store
            barnabas.backup.secret.key=key
            {lines.Replace("{0}", _folder, StringComparison.Ordinal)}
            """;
        NodeConfigurationResult result = NodeConfiguration.Parse(PropertiesFile.Parse(text.Replace('\\', '/')));
        using StringWriter errors = new();
        NodeConfiguration? node = NodeRun.Accept(result, "test", errors, logsWarnings: false);
        return node ?? throw new InvalidOperationException($"{errors}");
    }
}
