using System.Net;
using System.Net.Sockets;
using System.Text;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Platform;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

/// <summary>Which settings a node starts with, and what it says about the others.</summary>
public sealed class SaslSetupTests : IDisposable
{
    private const string Package = "org.apache.kafka.common.security.";
    private const string Plain = "sasl.enabled.mechanisms=PLAIN\nsasl.mechanism.inter.broker.protocol=PLAIN\n";
    private const string Jaas = "listener.name.in.plain.sasl.jaas.config=";
    private const string Module = Package + "plain.PlainLoginModule required ";
    private const string OAuth = "sasl.enabled.mechanisms=OAUTHBEARER\n";
    private const string Keys = "sasl.oauthbearer.jwks.endpoint.url=file:/absent/keys.json\n";
    private const string Issuer = "sasl.oauthbearer.expected.issuer=i\n";
    private const string Audience = "sasl.oauthbearer.expected.audience=a\n";

    private readonly TestEvents _events = new();
    private readonly PlatformSeams _platform;
    private readonly string _file = Path.GetTempFileName();

    public SaslSetupTests() =>
        _platform = PlatformSeams.Create(new TransportOptions { Reactors = 1, OnFault = _events.OnFault });

    public void Dispose()
    {
        _platform.Dispose();
        File.Delete(_file);
    }

    /// <summary>CVE-2023-25194, CVE-2025-27818, CVE-2025-27817 and CVE-2026-110985 are among them.</summary>
    [Theory]
    [InlineData(Plain, "listener.name.in.plain.sasl.jaas.config lacks")]
    [InlineData(Plain + Jaas + Module + "user_a=\"hunter2\"", "line 1, column")]
    [InlineData(Plain + Jaas + Module + "user_a=top hunter2;", "need quotes")]
    [InlineData(Plain + Jaas + "com.sun.security.auth.module.JndiLoginModule required a=hunter2;", "JndiLoginModule")]
    [InlineData(Plain + "listener.name.in.plain.sasl.server.callback.handler.class=my.Ldap", "my.Ldap")]
    [InlineData(Plain + "listener.name.in.principal.builder.class=my.Builder", "my.Builder")]
    [InlineData(Plain + "sasl.login.class=my.Login", "my.Login")]
    [InlineData(Plain + "listener.name.in.plain.connections.max.reauth.ms=soon", "in.plain.connections.max.reauth.ms")]
    [InlineData(Plain + "java.security.auth.login.config=/absent/jaas.conf", "/absent/jaas.conf")]
    [InlineData("sasl.enabled.mechanisms=plain", "allowed: PLAIN")]
    [InlineData("sasl.enabled.mechanisms=", "is empty")]
    [InlineData("sasl.enabled.mechanisms=SCRAM-SHA-256", "sasl.mechanism.inter.broker.protocol is GSSAPI")]
    [InlineData("", "Krb5LoginModule")]
    [InlineData(OAuth + Issuer + Audience, "needs sasl.oauthbearer.jwks.endpoint.url")]
    [InlineData(OAuth + Keys + Audience + "sasl.oauthbearer.allow.unverified.issuer=true", "expected.issuer")]
    [InlineData(OAuth + Keys + Issuer + "sasl.oauthbearer.allow.unverified.audience=true", "expected.audience")]
    [InlineData(OAuth + Keys + Issuer + Audience, "/absent/keys.json cannot be read")]
    [InlineData(OAuth + "sasl.oauthbearer.jwks.endpoint.url=ldap://a:hunter2@127.0.0.1/", "must be a URL")]
    [InlineData(
        OAuth + "sasl.oauthbearer.jwt.validator.class=" + Package + "oauthbearer.ClientJwtValidator", "ClientJwt")]
    public void A_mistake_is_named_without_secrets(string properties, string expected)
    {
        NodeConfigurationResult result = Parse(properties);
        string message = result.Configuration is null
            ? Assert.Single(result.Problems).Message
            : Assert.Throws<SaslException>(() => Open(properties)).Message;
        Assert.Contains(expected, message);
        Assert.DoesNotContain("hunter2", message);
    }

    /// <summary>CVE-2025-27817.</summary>
    [Fact]
    public void Addresses_must_be_on_the_list_if_there_is_one() => Assert.Contains(
        "allowed.urls",
        Assert.Throws<SaslException>(() => Open(
            OAuth + Keys + Issuer + Audience,
            "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=file:/other")).Message);

    [Fact]
    public void Classes_of_the_user_are_also_refused_at_run_time() => Assert.Contains(
        "my.Ldap",
        Assert.Single(BrokerConfigs.CheckLayer(
            new Dictionary<string, string> { ["listener.name.in.plain.sasl.login.class"] = "my.Ldap" },
            forOneBroker: true)));

    [Theory]
    [InlineData("", "", "common")]
    [InlineData("in.KafkaServer { " + Module + "username=own password=p user_own=p; };", "", "own")]
    [InlineData("in.KafkaServer { " + Module + "; };", Jaas + Module + "username=key password=p user_key=p;", "key")]
    public void The_property_counts_before_the_sections_of_the_file(string section, string property, string user)
    {
        File.WriteAllText(_file, $"KafkaServer {{ {Module} username=common password=p user_common=p; }}; {section}");
        NodeSasl sasl = Open(
            $"{Plain}sasl.server.callback.handler.class={Package}plain.internals.PlainServerCallbackHandler\n"
            + property,
            $"-Xmx1G -Djava.security.auth.login.config={_file}");
        byte[] login = sasl.CredentialsFor("IN")!.Begin("host").Begin();
        Assert.Equal(user, sasl.ListenerOf("IN")!.Mechanisms.Single().Begin().Evaluate(login).Principal?.Name);
    }

    [Fact]
    public void A_mechanism_without_its_login_module_is_not_offered()
    {
        File.WriteAllText(_file, $"KafkaServer {{ {Module} user_a=p; }};");
        NodeSasl sasl = Open($"{Plain}sasl.enabled.mechanisms=GSSAPI,PLAIN\njava.security.auth.login.config={_file}");
        Assert.Equal(["PLAIN"], sasl.ListenerOf("IN")!.Names);
        Assert.Contains("Krb5LoginModule", Assert.Single(_events.Cluster));
    }

    [Theory]
    [InlineData("sasl.jaas.config", "listener.name.NAME.MECHANISM")]
    [InlineData("listener.name.in.sasl.jaas.config", "listener.name.NAME.MECHANISM")]
    [InlineData("listener.name.IN.PLAIN.sasl.jaas.config", "lower case")]
    [InlineData("listener.name.out.plain.sasl.jaas.config", "no listener OUT")]
    [InlineData("listener.name.in.gssapi.sasl.kerberos.principal.to.local.rules", "listener.name.in.sasl.kerberos")]
    public void A_key_with_a_wrong_prefix_is_pointed_out(string key, string expected) => Assert.Contains(
        Parse($"{key}={Module};").Notes, note => note.Message.Contains(expected, StringComparison.Ordinal));

    [Theory]
    [InlineData("listener.name.in.plain.sasl.jaas.config", "no effect as a dynamic value")]
    [InlineData("sasl.enabled.mechanisms", "no effect as a dynamic value")]
    [InlineData("listener.name.in.connections.max.reauth.ms", "no effect as a dynamic value")]
    [InlineData("listener.name.IN.ssl.truststore.location", "lower case")]
    [InlineData("listener.name.out.plain.sasl.jaas.config", null)]
    [InlineData("listener.name.in.max.connections", null)]
    public void A_dynamic_value_without_effect_is_refused(string key, string? expected)
    {
        NodeConfiguration node = Parse(Plain).Configuration!;
        Dictionary<string, string> values = new() { [key] = "1" };
        ConfigResource self = new(ConfigResourceType.Broker, "1");
        string? problem = new BrokerConfigCheck(new BrokerId(1), new LiveConfigs(node), () => MetadataImage.Empty)
            .TakeRefused<string>([key], _ => self, (_, _) => values)
            .SingleOrDefault().Problem;
        Assert.True(expected is null ? problem is null : problem?.Contains(expected) == true, problem);
    }

    [Fact]
    public void A_line_of_a_private_key_is_not_quoted()
    {
        const string Line = "MIIEvQIBADANBgkqhkiG9w0BAQEFAASC+/Bd";
        ConfigProblem note = Assert.Single(Parse($"{Plain}\n{Line}\n").Notes, static problem => problem.Key == Line);
        Assert.DoesNotContain(Line, $"{note} {note.Message}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_listener_may_be_named_sasl()
    {
        NodeConfiguration node = NodeConfiguration.Parse(PropertiesFile.Parse("""
            process.roles=broker,controller
            node.id=1
            listeners=SASL://localhost:1,CONTROLLER://localhost:2
            listener.security.protocol.map=SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
            inter.broker.listener.name=SASL
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@localhost:2
            """)).Configuration!;
        Assert.Empty(IneffectiveValues.Of([new("listener.name.sasl.ssl.truststore.location", "a")], node));
        Assert.Single(IneffectiveValues.Of([new("listener.name.sasl.plain.sasl.jaas.config", "a")], node));
    }

    [Fact]
    public void The_name_of_a_listener_may_contain_a_dot()
    {
        const string Dotted = Plain + """
            listeners=IN://127.0.0.1:0,A.B://127.0.0.1:1
            listener.security.protocol.map=IN:PLAINTEXT,A.B:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT

            """;
        const string Key = "listener.name.a.b.plain.sasl.jaas.config";
        NodeConfigurationResult valid = Parse($"{Dotted}{Key}={Module};");
        Assert.DoesNotContain(valid.Notes, static note => note.Key == Key);
        Assert.True(IneffectiveValues.IsOfSaslListener(Key, valid.Configuration!));
        Assert.Contains(
            "my.Ldap",
            Assert.Single(Parse($"{Dotted}listener.name.a.b.plain.sasl.server.callback.handler.class=my.Ldap").Problems)
                .Message);
    }

    [Fact]
    public void A_change_of_the_file_with_the_keys_applies_to_the_next_login()
    {
        using TestProvider old = new("old");
        using TestProvider next = new("next");
        File.WriteAllText(_file, $$"""{"keys":[{{old.Key}},{{next.Key}}]}""");
        NodeSasl sasl = Open($"""
            {OAuth}sasl.mechanism.inter.broker.protocol=OAUTHBEARER
            sasl.oauthbearer.jwks.endpoint.url=file:{_file}
            sasl.oauthbearer.expected.issuer={TestProvider.Issuer}
            sasl.oauthbearer.expected.audience={TestProvider.Audience}
            """);
        Assert.Equal((true, true), (Admits(old), Admits(next)));

        File.WriteAllText(_file, next.KeySet);
        Assert.Equal((false, true), (Admits(old), Admits(next)));

        File.WriteAllText(_file, old.KeySet);
        Assert.Equal((true, false), (Admits(old), Admits(next)));

        File.Delete(_file);
        Assert.False(Admits(old));
        foreach (string unusable in (string[])["", "{}", """{"keys":[,"""])
        {
            File.WriteAllText(_file, old.KeySet);
            Assert.True(Admits(old));
            File.WriteAllText(_file, unusable);
            Assert.False(Admits(old));
        }

        bool Admits(TestProvider provider) => sasl.ListenerOf("IN")!.Mechanisms.Single().Begin()
            .Evaluate(new OAuthBearerClient(provider.Token(), new Dictionary<string, string>()).Begin())
            .Principal is not null;
    }

    [Theory]
    [InlineData("@/absent/options", "/absent/options")]
    [InlineData("-Djava.security.manager", "java.security.manager")]
    [InlineData("-Djava.security.properties=FILE", "jdk.sasl.disabledMechanisms")]
    [InlineData("-Dorg.apache.kafka.allowed.login.modules=other", "forbids")]
    [InlineData("-Dorg.apache.kafka.disallowed.login.modules=a," + Package + "plain.PlainLoginModule", "forbids")]
    public void A_restriction_of_a_jvm_prevents_the_start(string options, string expected)
    {
        const string Valid = Plain + Jaas + Module + "user_a=b;";
        File.WriteAllText(_file, "jdk.tls.disabledAlgorithms=SHA1\njdk.sasl.disabledMechanisms=PLAIN");
        Open(Valid, $"-Dorg.apache.kafka.allowed.login.modules={Package}plain.PlainLoginModule");
        Assert.Contains(
            expected, Assert.Throws<SaslException>(() => Open(Valid, options.Replace("FILE", _file))).Message);
    }

    [Theory]
    [InlineData("sasl.oauthbearer.expected.audience=other", 1)]
    [InlineData("sasl.oauthbearer.jwks.endpoint.refresh.ms=1000", 2)]
    [InlineData("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms=1000", 2)]
    [InlineData("sasl.jaas.config=" + Package + "oauthbearer.OAuthBearerLoginModule required TRUST;", 2)]
    public void Listeners_share_a_key_set_only_if_they_read_it_alike(string difference, int readers)
    {
        DateTimeOffset from = DateTimeOffset.UnixEpoch;
        File.WriteAllText(_file, CertificateAuthority.Create("CN=a", from, from.AddDays(1)).CertificatePem);
        NodeConfiguration node = Parse($"""
            {Issuer}{Audience}sasl.oauthbearer.jwks.endpoint.url=https://{ClosedPort.Address}/
            listener.name.b.oauthbearer.{difference.Replace("TRUST", $"ssl.truststore.location='{_file}'")}
            """).Configuration!;
        JavaSettings java = new("", []);
        // Each reader reports once that the provider is down.
        List<string> warnings = [];
        OAuthSetup setup = new(_platform.Seams, java, warnings.Add);
        foreach (string listener in (string[])["A", "B"])
        {
            SaslSettings settings = new(node.Written, listener, SaslMechanisms.OAuthBearer);
            setup.Validator(settings, ServerJaas.Find(settings, java));
        }

        Assert.Equal(readers, warnings.Count);
    }

    [Fact]
    public void A_plug_in_for_the_TLS_of_a_provider_prevents_the_start() => Assert.Contains(
        "ssl.provider",
        Assert.Throws<SaslException>(() => Open($"""
            {OAuth}{Issuer}{Audience}sasl.oauthbearer.jwks.endpoint.url=https://{ClosedPort.Address}/
            listener.name.in.oauthbearer.sasl.jaas.config={Package}oauthbearer.OAuthBearerLoginModule required \
              ssl.provider=Pinning;
            """)).Message);

    [Fact]
    public async Task A_token_of_this_node_is_replaced_after_a_rejection()
    {
        using TcpListener provider = new(IPAddress.Loopback, 0);
        provider.Start();
        Task serving = Task.Run(async () =>
        {
            for (int token = 1; token <= 3; token++)
            {
                using TcpClient client = await provider.AcceptTcpClientAsync();
                using StreamReader request = new(client.GetStream());
                while (await request.ReadLineAsync() is { Length: > 0 })
                {
                }

                await request.ReadBlockAsync(new char["grant_type=client_credentials".Length]);
                string body = $$"""{"access_token":"t{{token}}","expires_in":3600}""";
                await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
                    $"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
            }
        });
        NodeConfiguration node = Parse($"""
            sasl.oauthbearer.token.endpoint.url=http://{provider.LocalEndpoint}/
            sasl.oauthbearer.client.credentials.client.id=node
            sasl.oauthbearer.client.credentials.client.secret=secret
            """).Configuration!;
        SaslSettings settings = new(node.Written, "IN", SaslMechanisms.OAuthBearer);
        JavaSettings java = new("", node.Written);
        Func<string, ISaslClient> begin =
            new OAuthSetup(_platform.Seams, java, Assert.Fail).Client(settings, ServerJaas.Find(settings, java))!;

        Assert.Null(With("t1").Respond([]));
        Assert.Throws<SaslException>(() => With("t1").Respond("{}"u8));
        With("t2").OnRefused();
        With("t3");
        await serving;

        ISaslClient With(string token)
        {
            ISaslClient client = begin("host");
            Assert.Contains($"Bearer {token}", Encoding.ASCII.GetString(client.Begin()));
            return client;
        }
    }

    [Fact]
    public void Failures_are_logged_once_for_each_address_and_within_a_limit()
    {
        List<string> lines = [];
        LoginFailureLog log = new(lines.Add);
        for (int attempt = 0; attempt < 4 * LoginFailureLog.CausesMax; attempt++)
        {
            Report(attempt / 2, default);
        }

        Assert.Equal(LoginFailureLog.CausesMax, lines.Count);
        Assert.DoesNotContain('\n', lines[0]);
        Report(0, default(MonotonicTime) + LoginFailureLog.Interval);
        Assert.Contains($"{3 * LoginFailureLog.CausesMax} earlier failures", lines[^1]);

        void Report(int address, MonotonicTime now) =>
            log.Report(LoginFailure.Malformed, "IN", "PLAIN", new IPEndPoint(address, lines.Count), "a\nb", now);
    }

    private static NodeConfigurationResult Parse(string properties) => NodeConfiguration.Parse(PropertiesFile.Parse($"""
        process.roles=broker
        node.id=1
        controller.listener.names=CONTROLLER
        controller.quorum.voters=2@127.0.0.1:1
        listeners=IN://127.0.0.1:0
        inter.broker.listener.name=IN
        listener.security.protocol.map=IN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
        {properties}
        """));

    private NodeSasl Open(string properties, string options = "")
    {
        NodeConfiguration configuration = Parse(properties).Configuration!;
        NodeSasl sasl = new();
        sasl.Open(configuration, _platform.Seams, new JavaSettings(options, configuration.Written), _events);
        return sasl;
    }
}
