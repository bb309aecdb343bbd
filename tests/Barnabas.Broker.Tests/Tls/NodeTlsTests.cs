using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Security.Authentication;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

/// <summary>What a node makes of its certificates. Nothing listens here.</summary>
public sealed class NodeTlsTests : ITlsEvents, IConnectionAcceptor, IDisposable
{
    private const string ZooKeeperMode = "broker.id=1\nzookeeper.connect=localhost:4\nlisteners=A://localhost:1";
    private const string KRaftMode = """
        process.roles=broker,controller
        node.id=1
        listeners=A://localhost:1,CONTROLLER://localhost:2
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@localhost:2
        """;

    private static readonly DateTimeOffset Begin = DateTimeOffset.UtcNow.AddDays(-100);
    private static readonly DateTimeOffset End = Begin.AddDays(300);
    private static readonly CertificateAuthority Old = CertificateAuthority.Create("CN=old", Begin, End);
    private static readonly CertificateAuthority New = CertificateAuthority.Create("CN=new", Begin, End);

    private readonly string _folder = Directory.CreateTempSubdirectory("barnabas-tls").FullName;
    private readonly ConcurrentQueue<string> _problems = new();
    private readonly PlatformSeams _platform =
        PlatformSeams.Create(new TransportOptions { Reactors = 1, OnFault = static (_, _) => { } });

    private NodeConfiguration _configuration = null!;
    private string _mode = KRaftMode;

    public NodeTlsTests() => Write(Old, Old);

    [Fact]
    public void The_authority_changes_in_three_steps_and_not_in_one()
    {
        NodeTls tls = Open("ssl.client.auth=required");
        Assert.Equal("CN=old", IssuerAfter(tls, New, New));
        Assert.Equal("CN=old", IssuerAfter(tls, New, New));
        Assert.Contains("first add the new one", Assert.Single(_problems));
        Assert.True(tls.Status.Single().IsChangeRefused);

        Assert.Equal("CN=old", IssuerAfter(tls, Old, Old, New));
        Assert.Equal("CN=new", IssuerAfter(tls, New, Old, New));
        Assert.Equal("CN=new", IssuerAfter(tls, New, New));
        Assert.False(tls.Status.Single().IsChangeRefused);
        Assert.Single(_problems);
    }

    [Theory]
    [InlineData("", "has the subject")]
    [InlineData("ssl.allow.dn.changes=true", null)]
    public void Another_subject_must_be_allowed(string properties, string? refusal)
    {
        NodeTls tls = Open(properties);
        File.WriteAllText($"{_folder}/other", Old.Issue("CN=other", Begin, End, "localhost").ToPem());
        string? problem = tls.ProblemOf(BrokerConfigs.Of(_configuration).With(
            new Dictionary<string, string>(),
            new Dictionary<string, string> { ["listener.name.a.ssl.keystore.location"] = $"{_folder}/other" }));
        Assert.True(refusal is null ? problem is null : problem?.Contains(refusal) == true, problem);
    }

    [Theory]
    [InlineData("listener.name.a.ssl.client.auth", "none")]
    [InlineData("listener.name.a.ssl.principal.mapping.rules", "RULE:.+/admin/")]
    [InlineData("listener.name.a.ssl.endpoint.identification.algorithm", "")]
    [InlineData("listener.name.a.ssl.enabled.protocols", "TLSv1.2")]
    [InlineData("listener.name.a.ssl.allow.dn.changes", "true")]
    public void Only_stores_change_at_run_time(string key, string value)
    {
        NodeTls tls = Open("ssl.client.auth=required");
        TlsParameters before = tls.Status.Single().Parameters;
        BrokerConfigs changed = BrokerConfigs.Of(_configuration).With(
            new Dictionary<string, string>(), new Dictionary<string, string> { [key] = value });
        Assert.Contains($"{key} cannot be updated dynamically", tls.ProblemOf(changed));

        // As if it had been sent to a controller.
        tls.Follow(changed);
        Assert.Same(before, tls.Status.Single().Parameters);
        Assert.Contains(key, Assert.Single(_problems));
    }

    [Fact]
    public void In_ZooKeeper_mode_values_that_were_stored_before_the_start_apply_until_they_are_deleted()
    {
        const string Rules = "ssl.principal.mapping.rules";
        _mode = ZooKeeperMode;
        NodeTls tls = Open("", (Rules, "RULE:CN=(.*)/$1/"), ("ssl.enabled.protocols", "TLSv1.3"));
        Assert.Equal(SslProtocols.Tls13, tls.Status.Single().Parameters.Protocols);
        Assert.Equal("ann", User());
        Assert.Contains(_problems, static problem => problem.Contains($"{Rules} applies instead"));

        BrokerConfigs changed = Stored((Rules, "RULE:.+/admin/"));
        Assert.Contains("cannot be updated dynamically", tls.ProblemOf(changed));
        tls.Follow(changed);
        Assert.Equal("ann", User());

        Assert.Null(tls.ProblemOf(Stored()));
        tls.Follow(Stored());
        Assert.Equal("CN=ann", User());

        string? User() => tls.Status.Single().Parameters.MapUser!(new("CN=ann"));
    }

    [Fact]
    public void In_KRaft_mode_stored_values_admit_nobody_whom_the_file_refuses_and_rename_nobody()
    {
        NodeTls tls = Open(
            "ssl.client.auth=requested\nssl.enabled.protocols=TLSv1.3\nssl.cipher.suites=TLS_AES_256_GCM_SHA384",
            ("ssl.client.auth", "required"),
            ("ssl.principal.mapping.rules", "RULE:.+/admin/"),
            ("ssl.enabled.protocols", "TLSv1.2,TLSv1.3"),
            ("ssl.cipher.suites", ""));
        TlsParameters parameters = tls.Status.Single().Parameters;
        Assert.Equal(
            ("CN=ann", SslProtocols.Tls13, 1, TlsClientAuth.Required),
            (parameters.MapUser!(new("CN=ann")), parameters.Protocols, parameters.CipherSuites.Count,
                parameters.ClientAuth));
    }

    [Theory]
    [InlineData(KRaftMode, "ssl.client.auth=requested", TlsClientAuth.Required)]
    [InlineData(KRaftMode, "", TlsClientAuth.None)]
    [InlineData(ZooKeeperMode, "", TlsClientAuth.Required)]
    [InlineData(ZooKeeperMode, "listener.name.a.ssl.client.auth=none", TlsClientAuth.None)]
    [InlineData(ZooKeeperMode, "barnabas.ignored.dynamic.keys=ssl.client.auth", TlsClientAuth.None)]
    public void A_stored_value_counts_without_the_prefix_of_a_listener(string mode, string file, TlsClientAuth expected)
    {
        _mode = mode;
        Open(file);
        Dictionary<string, string> stored = new() { ["ssl.client.auth"] = "required" };
        NodeTls tls = new(_configuration, _platform.Seams, this);
        tls.Open();
        tls.Follow(BrokerConfigs.Of(_configuration).With(new Dictionary<string, string>(), stored));
        tls.OnLoaded();
        Assert.Equal(expected, tls.Status.Single().Parameters.ClientAuth);
        // It must not block other changes either.
        Assert.Empty(BrokerConfigs.CheckLayer(stored, forOneBroker: true));
    }

    [Theory]
    [InlineData("none", "requested", TlsClientAuth.Requested)]
    [InlineData("requested", "required", TlsClientAuth.Required)]
    [InlineData("required", "none", TlsClientAuth.Required)]
    public void Of_the_file_and_a_stored_value_the_stricter_applies(string file, string stored, TlsClientAuth expected)
    {
        _mode = ZooKeeperMode;
        NodeTls tls = Open(
            $"ssl.client.auth={file}", ("ssl.client.auth", stored), ("ssl.endpoint.identification.algorithm", ""));
        Assert.Equal(expected, tls.Status.Single().Parameters.ClientAuth);
        Assert.True(tls.Status.Single().Parameters.ChecksHostName);
    }

    [Fact]
    public void Stored_rules_that_cannot_be_translated_name_no_user()
    {
        _mode = ZooKeeperMode;
        NodeTls tls = Open("", ("ssl.principal.mapping.rules", "RULE:CN=(.*+)/$1/"), ("ssl.client.auth", "required"));
        TlsParameters parameters = tls.Status.Single().Parameters;
        Assert.Equal((TlsClientAuth.Required, null), (parameters.ClientAuth, parameters.MapUser!(new("CN=ann"))));
        Assert.Contains(_problems, static problem => problem.Contains("refuses all client certificates"));
    }

    [Fact]
    public void A_stored_authority_replaces_that_of_the_file()
    {
        File.WriteAllText($"{_folder}/new-key", New.Issue("CN=other", Begin, End, "localhost").ToPem());
        File.WriteAllText($"{_folder}/new-trust", New.CertificatePem);
        NodeTls tls = Open(
            "ssl.client.auth=required",
            ("ssl.keystore.location", $"{_folder}/new-key"),
            ("ssl.truststore.location", $"{_folder}/new-trust"));
        Assert.Equal("CN=new", Assert.Single(tls.Status.Single().Parameters.Trusted!).Subject);
        Assert.Empty(_problems);
    }

    [Fact]
    public void The_authority_of_the_file_is_not_trusted_while_the_stored_values_cannot_be_used()
    {
        File.WriteAllText($"{_folder}/new-trust", New.CertificatePem);
        (string, string)[] stored =
            [("ssl.keystore.location", $"{_folder}/new-key"), ("ssl.truststore.location", $"{_folder}/new-trust")];
        NodeTls tls = Open("ssl.client.auth=required", stored);
        Assert.Empty(tls.Status.Single().Parameters.Trusted!);
        Assert.Contains("trusts no certificate", Assert.Single(_problems));

        File.WriteAllText($"{_folder}/new-key", New.Issue("CN=expired", Begin, Begin.AddSeconds(1)).ToPem());
        tls.Follow(Stored(stored));
        Assert.Empty(tls.Status.Single().Parameters.Trusted!);

        File.WriteAllText($"{_folder}/new-key", New.Issue("CN=other", Begin, End, "localhost").ToPem());
        tls.Follow(Stored(stored));
        Assert.Equal("CN=new", Assert.Single(tls.Status.Single().Parameters.Trusted!).Subject);
    }

    [Theory]
    [InlineData("deleted", "CN=old", "")]
    [InlineData("other", "CN=old", "CN=new")]
    public void Controllers_trust_only_the_authority_of_the_file_until_the_metadata_are_loaded(
        string stored, string before, string after)
    {
        File.WriteAllText($"{_folder}/other", New.CertificatePem);
        NodeTls tls = OpenLoadingController();

        tls.Follow(BrokerConfigs.Of(_configuration).With(
            new Dictionary<string, string>(),
            new Dictionary<string, string>
            {
                ["listener.name.controller.ssl.truststore.location"] = $"{_folder}/{stored}",
            }));
        Assert.Equal(before, Trusted());

        tls.OnLoaded();
        Assert.Equal(after, Trusted());

        string Trusted() =>
            string.Join(' ', tls.Status.Single().Parameters.Trusted!.Select(static candidate => candidate.Subject));
    }

    [Fact]
    public void The_log_says_how_the_file_overrules_stored_values_that_shut_out_all_nodes()
    {
        (string, string)[] stored = [("ssl.truststore.certificates", "none"), ("ssl.truststore.type", "JCEKS")];
        Assert.Empty(Open("ssl.client.auth=required", stored).Status.Single().Parameters.Trusted!);
        const string Remedy = "barnabas.ignored.dynamic.keys="
            + "listener.name.a.ssl.truststore.certificates,listener.name.a.ssl.truststore.type";
        Assert.Contains($"add {Remedy} to it", Assert.Single(_problems));

        NodeTls tls = Open($"ssl.client.auth=required\n{Remedy}", stored);
        Assert.Equal("CN=old", Assert.Single(tls.Status.Single().Parameters.Trusted!).Subject);
        Assert.Null(tls.ProblemOf(Stored()));
        Assert.Contains("cannot be updated", tls.ProblemOf(Stored(("ssl.truststore.type", "PEM"))));
    }

    [Fact]
    public void An_authority_that_is_removed_from_the_file_is_not_trusted_while_the_metadata_are_loaded()
    {
        Write(Old, Old, New);
        NodeTls tls = OpenLoadingController();
        IssuerAfter(tls, Old, Old);
        Assert.Equal("CN=old", Assert.Single(tls.Status.Single().Parameters.Trusted!).Subject);

        File.WriteAllText($"{_folder}/key", "half written");
        tls.Follow(BrokerConfigs.Of(_configuration));
        Assert.Equal("CN=old", Assert.Single(tls.Status.Single().Parameters.Trusted!).Subject);
        Assert.Contains("keeps its former TLS configuration", _problems.Last());
    }

    [Fact]
    public void The_fallback_to_the_file_never_installs_an_earlier_content_of_its_stores()
    {
        Write(Old, Old, New);
        (string, string) key = ("ssl.keystore.location", $"{_folder}/absent");
        NodeTls tls = Open("ssl.client.auth=required", key, ("ssl.truststore.location", $"{_folder}/absent"));
        Write(Old, Old);
        File.Delete($"{_folder}/key");
        tls.Follow(Stored(key));
        Assert.Empty(tls.Status.Single().Parameters.Trusted!);

        Write(Old, Old);
        tls.Follow(Stored(key));
        Assert.Equal("CN=old", Assert.Single(tls.Status.Single().Parameters.Trusted!).Subject);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    public void Controllers_present_the_certificate_of_the_file_until_the_metadata_are_loaded(int days)
    {
        File.WriteAllText($"{_folder}/stored", Old.Issue("CN=stored", Begin.AddDays(1 + days), End).ToPem());
        File.WriteAllText($"{_folder}/key", Old.Issue("CN=node", Begin.AddDays(1), End).ToPem());
        NodeTls tls = OpenLoadingController();
        tls.Follow(BrokerConfigs.Of(_configuration).With(
            new Dictionary<string, string>(),
            new Dictionary<string, string>
            {
                ["listener.name.controller.ssl.keystore.location"] = $"{_folder}/stored",
            }));
        Assert.Equal("CN=node", tls.Status.Single().Parameters.Certificate!.Subject);

        tls.OnLoaded();
        Assert.Equal("CN=stored", tls.Status.Single().Parameters.Certificate!.Subject);
    }

    [Fact]
    public void A_deleted_trust_store_of_a_snapshot_does_not_outlive_later_values_that_cannot_be_used()
    {
        File.WriteAllText($"{_folder}/retired", New.CertificatePem);
        Open("ssl.client.auth=required");
        NodeTls tls = new(_configuration, _platform.Seams, this);
        tls.Open();
        tls.Follow(Stored(("ssl.truststore.location", $"{_folder}/retired")));
        tls.Follow(Stored(("ssl.keystore.location", $"{_folder}/absent")));
        tls.OnLoaded();
        Assert.Equal("CN=old", Assert.Single(tls.Status.Single().Parameters.Trusted!).Subject);
    }

    [Theory]
    [InlineData("key")]
    [InlineData("trust")]
    public void A_store_of_the_file_may_be_missing_if_a_stored_value_replaces_it(string store)
    {
        Open("ssl.client.auth=required");
        File.Move($"{_folder}/{store}", $"{_folder}/moved");
        NodeTls tls = new(_configuration, _platform.Seams, this);
        tls.Open();
        tls.Follow(Stored(($"ssl.{store}store.location", $"{_folder}/moved")));
        Assert.Empty(tls.Status.Single().Parameters.Trusted!);
        Assert.NotNull(tls.ConnectorFor("A"));
        Assert.Contains("does not exist", Assert.Throws<TlsException>(tls.CheckStaticStores).Message);

        tls.OnLoaded();
        Assert.NotSame(this, tls.Secure(_configuration.Listeners[0], IPAddress.Loopback, this));
        TlsParameters parameters = tls.Status.Single().Parameters;
        Assert.Equal(
            ("CN=node", "CN=old", TlsClientAuth.Required),
            (parameters.Certificate!.Subject, Assert.Single(parameters.Trusted!).Subject, parameters.ClientAuth));
        Assert.Contains("unless a dynamic value replaces this", Assert.Single(_problems));
    }

    [Theory]
    [InlineData("A:SSL,CONTROLLER:PLAINTEXT", "A", true)]
    [InlineData("A:PLAINTEXT,CONTROLLER:SSL", "CONTROLLER", false)]
    public void A_missing_store_ends_the_start_as_soon_as_it_is_needed(string protocols, string listener, bool waits)
    {
        Open($"listener.security.protocol.map={protocols}");
        File.Delete($"{_folder}/key");
        NodeTls tls = new(_configuration, _platform.Seams, this);
        if (waits)
        {
            tls.Open();
        }

        Assert.Equal(
            $"TLS of listener {listener}: ssl.keystore.location={_folder}/key does not exist",
            Assert.Throws<TlsException>(waits ? tls.OnLoaded : new Action(tls.Open)).Message);
    }

    [Fact]
    public void Public_authorities_do_not_replace_the_trust_store_of_a_jvm()
    {
        JavaSettings java = new($"-D{JavaSettings.TrustStoreProperty}=own.jks", []);
        Open("ssl.client.auth=required").Check(java);
        Dictionary<string, string> written = new(_configuration.Written);
        written.Remove("ssl.truststore.location");
        NodeConfiguration without = NodeConfiguration
            .Parse(PropertiesFile.Parse(string.Concat(written.Select(static pair => $"{pair.Key}={pair.Value}\n"))))
            .Configuration!;
        NodeTls tls = new(without, _platform.Seams, this);

        Assert.Contains("set ssl.truststore.location", Assert.Throws<TlsException>(() => tls.Check(java)).Message);
        tls.Check(new JavaSettings("", []));
        Assert.Contains("all public authorities", Assert.Single(_problems));
    }

    [Theory]
    [InlineData("required")]
    [InlineData("requested")]
    public void Client_certificates_are_not_admitted_without_the_revocation_checks_of_a_jvm(string clientAuth)
    {
        NodeTls tls = Open($"ssl.client.auth={clientAuth}");
        tls.Check(new JavaSettings("-Dcom.sun.net.ssl.checkRevocation=false", []));
        JavaSettings java = new("-Dcom.sun.net.ssl.checkRevocation=true", []);
        Assert.Contains("revoked", Assert.Throws<TlsException>(() => tls.Check(java)).Message);
    }

    [Fact]
    public void Missing_revocation_checks_of_servers_are_pointed_out()
    {
        Open().Check(new JavaSettings("-Dcom.sun.net.ssl.checkRevocation=true", []));
        Assert.Contains("checkRevocation has no effect", Assert.Single(_problems));
    }

    [Theory]
    [InlineData("-Djdk.tls.namedGroups=secp384r1", "", "namedGroups")]
    [InlineData("-Djdk.tls.server.cipherSuites=TLS_AES_256_GCM_SHA384", "", "Set ssl.cipher.suites")]
    [InlineData("-Djdk.tls.maxCertificateChainLength=2", "", "path length")]
    [InlineData("-Djdk.tls.maxCertificateChainLength=15 -Djdk.tls.ephemeralDHKeySize=2048", "", null)]
    [InlineData("-Djava.security.properties=/absent", "", "cannot be read")]
    [InlineData("@/absent", "", "cannot be read")]
    [InlineData("", "jdk.certpath.disabledAlgorithms=MD5, \\\n RSA keySize < 4096", "disabledAlgorithms")]
    [InlineData("", "include other.security", "include in")]
    [InlineData("", "networkaddress.cache.ttl=30\njdk.tls.disabledAlgorithms=TLSv1, EC keySize < 224", null)]
    public void A_restriction_of_a_jvm_prevents_the_start(string options, string security, string? refusal)
    {
        File.WriteAllText($"{_folder}/security", security);
        JavaSettings java = new($"-Djava.security.properties==file:{_folder}/security {options}", []);
        Exception? failure = Record.Exception(() => Open("ssl.client.auth=required").Check(java));
        Assert.Contains(refusal ?? "started", failure?.Message ?? "started");
    }

    [Theory]
    [InlineData(" ", " ", "CN=new", "CN=old")]
    [InlineData(" ", "", "CN=new", "CN=old")]
    [InlineData("\n", "retired\n", "CN=new", "CN=old")]
    [InlineData("\n", " ", "CN=old", "CN=new")]
    [InlineData("\r\n", "", "CN=old", "CN=new")]
    public void Authorities_that_Apache_Kafka_skips_admit_no_clients(
        string lineEnd, string separator, string kept, string skipped)
    {
        const string Required = "ssl.client.auth=required";
        WriteBoth(lineEnd, " # old\r\n");
        Assert.Equal(2, Open(Required).Status.Single().Parameters.Trusted!.Count);
        WriteBoth(lineEnd, separator);
        Assert.Equal(2, Open().Status.Single().Parameters.Trusted!.Count);
        Assert.Empty(_problems);

        Assert.Equal(kept, Assert.Single(Open(Required).Status.Single().Parameters.Trusted!).Subject);
        string warning = Assert.Single(_problems, static problem => problem.Contains("are skipped"));
        Assert.Contains(skipped, warning);
        Assert.DoesNotContain(kept, warning);
    }

    [Fact]
    public void Authorities_of_which_Apache_Kafka_reads_none_are_refused()
    {
        WriteBoth("", "");
        Assert.Contains("line break", Assert.Throws<TlsException>(() => Open("ssl.client.auth=required")).Message);
    }

    [Fact]
    public void Broken_cipher_suites_are_left_out()
    {
        const string Broken = "ssl.cipher.suites=SSL_RSA_WITH_3DES_EDE_CBC_SHA,TLS_ECDHE_RSA_WITH_NULL_SHA";
        Assert.Single(Open($"{Broken},TLS_AES_256_GCM_SHA384").Status.Single().Parameters.CipherSuites);
        TlsValues alone = TlsValues.OfZooKeeper(
            new Dictionary<string, string> { ["zookeeper.ssl.cipher.suites"] = "SSL_RSA_WITH_RC4_128_SHA" });
        Assert.Contains("no secure suite", Assert.Single(alone.Problems()).Message);
    }

    [Fact]
    public async Task A_named_pipe_is_refused_as_a_store()
    {
        NodeTls tls = Open();
        using Process mkfifo = Process.Start("mkfifo", [$"{_folder}/pipe"]);
        await mkfifo.WaitForExitAsync();
        Task<string?> problem = Task.Run(() => tls.ProblemOf(Stored(("ssl.truststore.location", $"{_folder}/pipe"))));
        Assert.Contains($"{_folder}/pipe", await problem.WaitAsync(TimeSpan.FromSeconds(60)));
    }

    [Theory]
    [InlineData("https://ann:p@ss/w@idp/keys", "https://[hidden]@idp/keys")]
    [InlineData("https://idp/keys?key=secret", "https://idp/keys?[hidden]")]
    [InlineData("https://ann:a?b@idp/keys", "https://[hidden]")]
    [InlineData("https://idp/keys", "https://idp/keys")]
    public void Credentials_in_a_URL_are_not_described(string url, string shown)
    {
        const string Key = "listener.name.a.sasl.oauthbearer.jwks.endpoint.url";
        Open();
        Dictionary<string, string> layer = new() { [Key] = url };
        BrokerConfigs configs = BrokerConfigs.Of(_configuration).With(layer, layer);
        ConfigEntry own = ConfigDescriber.DescribeBroker(configs).Single(static entry => entry.Name == Key);
        Assert.Equal([shown, shown, shown], own.Synonyms.Select(static synonym => synonym.Value).Prepend(own.Value));
        Assert.Equal(shown, Assert.Single(ConfigDescriber.DescribeDefaults(configs)).Value);
    }

    [Fact]
    public void A_refused_file_does_not_block_other_dynamic_changes()
    {
        NodeTls tls = Open();
        File.Delete($"{_folder}/key");
        Dictionary<string, string> change = new() { ["num.replica.fetchers"] = "2" };
        Assert.Null(tls.ProblemOf(BrokerConfigs.Of(_configuration).With(change, change)));
    }

    [Theory]
    [InlineData("elsewhere", 300, "issued for another host")]
    [InlineData("localhost", 110, "expires at")]
    public void The_start_warns_of_a_certificate_that_will_not_work(string host, int days, string warning)
    {
        File.WriteAllText($"{_folder}/key", Old.Issue("CN=node", Begin, Begin.AddDays(days), host).ToPem());
        Open().Follow(BrokerConfigs.Of(_configuration));
        Assert.Contains(warning, Assert.Single(_problems));
    }

    [Theory]
    [InlineData("ssl.truststore.location=/dev/null", "contains no certificate")]
    [InlineData("ssl.keystore.location=/", "is a directory")]
    [InlineData("ssl.principal.mapping.rules=RULE:a", "ssl.principal.mapping.rules: 'RULE:a' is neither")]
    [InlineData("ssl.enabled.protocols=TLSv1.2\nssl.cipher.suites=TLS_AES_128_GCM_SHA256", "none of the cipher suites")]
    public void A_node_does_not_open_with(string properties, string cause) =>
        Assert.Contains(cause, Assert.Throws<TlsException>(() => Open(properties)).Message);

    [Theory]
    [InlineData(SecurityProtocol.Plaintext, "", false, false)]
    [InlineData(SecurityProtocol.Plaintext, "", true, true)]
    [InlineData(SecurityProtocol.SaslSsl, "", true, false)]
    [InlineData(SecurityProtocol.Ssl, "ssl.client.auth=requested", true, true)]
    [InlineData(SecurityProtocol.Ssl, "ssl.client.auth=required", true, false)]
    public void A_listener_that_is_open_to_the_network_causes_a_warning(
        SecurityProtocol protocol, string properties, bool isReachable, bool warns)
    {
        Open(properties).Secure(new("A", protocol, null, 1), isReachable ? IPAddress.Any : IPAddress.Loopback, this);
        Assert.Equal(warns, _problems.Any(static problem => problem.Contains("has no authentication")));
    }

    [Fact]
    public void Failed_handshakes_are_logged_once_for_a_bounded_number_of_peers()
    {
        SteppedTime time = new();
        HandshakeLog log = new(new TlsLink("A", true, false, true), isOutgoing: false, time, _problems.Enqueue);
        TlsFailure failure = new(TlsFailureKind.PlaintextKafka);
        for (int i = 0; i < 1000; i++)
        {
            log.Report(new IPEndPoint(new IPAddress([127, 0, 0, (byte)(i / 10)]), 1000 + i), failure);
        }

        Assert.Equal(HandshakeLog.PeersMax, _problems.Count);
        time.Ticks += HandshakeLog.Interval.Ticks;
        log.Report(new IPEndPoint(IPAddress.Loopback, 1), failure);
        Assert.EndsWith("in the client. (809 more like this since the last message)", _problems.Last());
    }

    public void Dispose()
    {
        _platform.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    void ITlsEvents.TlsProblem(string what) => _problems.Enqueue(what);

    IConnectionHandler? IConnectionAcceptor.Accept(IConnection connection) => null;

    private void Write(CertificateAuthority issuer, params CertificateAuthority[] trusted)
    {
        File.WriteAllText($"{_folder}/key", issuer.Issue("CN=node", Begin, End, "localhost").ToPem());
        File.WriteAllText(
            $"{_folder}/trust", string.Concat(trusted.Select(static authority => authority.CertificatePem)));
    }

    private void WriteBoth(string lineEnd, string separator) => File.WriteAllText(
        $"{_folder}/trust",
        Old.CertificatePem.TrimEnd().ReplaceLineEndings(lineEnd) + separator
            + New.CertificatePem.ReplaceLineEndings(lineEnd));

    private string IssuerAfter(NodeTls tls, CertificateAuthority issuer, params CertificateAuthority[] trusted)
    {
        Write(issuer, trusted);
        tls.Follow(BrokerConfigs.Of(_configuration));
        return tls.Status.Single().Parameters.Certificate!.Issuer;
    }

    private NodeTls OpenLoadingController()
    {
        Open("listener.security.protocol.map=A:PLAINTEXT,CONTROLLER:SSL\nssl.client.auth=required");
        NodeTls tls = new(_configuration, _platform.Seams, this);
        tls.Open();
        return tls;
    }

    private BrokerConfigs Stored(params (string Key, string Value)[] values) => BrokerConfigs.Of(_configuration).With(
        new Dictionary<string, string>(),
        values.ToDictionary(static entry => $"listener.name.a.{entry.Key}", static entry => entry.Value));

    /// <param name="stored">The dynamic values at the start, without the prefix of the listener.</param>
    private NodeTls Open(string properties = "", params (string, string)[] stored)
    {
        _configuration = NodeConfiguration.Parse(PropertiesFile.Parse($"""
            {_mode}
            listener.security.protocol.map=A:SSL,CONTROLLER:PLAINTEXT
            inter.broker.listener.name=A
            ssl.keystore.location={_folder}/key
            ssl.truststore.location={_folder}/trust
            barnabas.ssl.reload.interval.ms=3600000
            {properties}
            """)).Configuration!;
        NodeTls tls = new(_configuration, _platform.Seams, this);
        tls.Open();
        tls.Follow(Stored(stored));
        tls.OnLoaded();
        tls.Secure(_configuration.Listeners[0], IPAddress.Loopback, this);
        return tls;
    }

    private sealed class SteppedTime : TimeProvider
    {
        public long Ticks { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Ticks;
    }
}
