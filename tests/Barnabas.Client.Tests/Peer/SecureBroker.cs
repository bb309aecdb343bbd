using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Client.Tests;

/// <summary>
/// One Apache Kafka node whose only door for clients is encrypted and asks who they are. The controller's listener
/// stays plain.
/// </summary>
public sealed class SecureBroker : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("barnabas-secure-").FullName;
    private Process? _process;

    public string Address { get; private set; } = "";

    public string AuthorityPath => Path.Combine(_directory, "authority.pem");

    public async Task InitializeAsync()
    {
        if (SharedFolder.Launcher is null)
        {
            return;
        }

        int port = TestPorts.Take();
        int controller = TestPorts.Take();
        Address = $"localhost:{port}";
        WriteCertificates();
        const string Module = "org.apache.kafka.common.security";
        const string Bearer = $"{Module}.oauthbearer";
        string properties = Path.Combine(_directory, "server.properties");
        await File.WriteAllTextAsync(properties, $"""
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:{controller}
            listeners=CLIENT://localhost:{port},CONTROLLER://127.0.0.1:{controller}
            advertised.listeners=CLIENT://localhost:{port}
            listener.security.protocol.map=CLIENT:SASL_SSL,CONTROLLER:PLAINTEXT
            controller.listener.names=CONTROLLER
            inter.broker.listener.name=CLIENT
            sasl.mechanism.inter.broker.protocol=PLAIN
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER
            listener.name.client.plain.sasl.jaas.config={Module}.plain.PlainLoginModule required \
              username="broker" password="b" user_broker="b" user_alice="wonder";
            listener.name.client.scram-sha-256.sasl.jaas.config={Module}.scram.ScramLoginModule required;
            listener.name.client.scram-sha-512.sasl.jaas.config={Module}.scram.ScramLoginModule required;
            listener.name.client.oauthbearer.sasl.jaas.config={Bearer}.OAuthBearerLoginModule required \
              unsecuredLoginStringClaim_sub="broker";
            listener.name.client.oauthbearer.sasl.server.callback.handler.class=\
              {Bearer}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler
            ssl.keystore.type=PEM
            ssl.keystore.location={Path.Combine(_directory, "broker.pem").Replace('\\', '/')}
            ssl.truststore.type=PEM
            ssl.truststore.location={AuthorityPath.Replace('\\', '/')}
            connections.max.reauth.ms=3000
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:broker;User:ANONYMOUS
            allow.everyone.if.no.acl.found=true
            delegation.token.secret.key=only-for-tests
            log.dirs={Path.Combine(_directory, "data").Replace('\\', '/')}
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=1
            """);
        SharedFolder.Run(
            "4.3.1", "kafka.tools.StorageTool", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qg", "-c", properties,
            "--add-scram", "SCRAM-SHA-256=[name=alice,password=wonder]",
            "--add-scram", "SCRAM-SHA-512=[name=alice,password=wonder]");
        _process = SharedFolder.Start("4.3.1", "-Xmx512m", "kafka.Kafka", properties);
        await using KafkaAdmin admin = new(new AdminOptions(Options(SaslCredentials.Plain("alice", "wonder")))
        {
            CallTimeout = TimeSpan.FromSeconds(90),
        });
        await ServerProcess.WaitUntilReadyAsync(_process, admin.DescribeClusterAsync());
    }

    public ClientOptions Options(SaslCredentials sasl)
    {
        X509Certificate2Collection authority = [];
        authority.ImportFromPemFile(AuthorityPath);
        return new ClientOptions
        {
            BootstrapServers = Address,
            Tls = new TlsOptions { TrustedAuthorities = authority },
            Sasl = sasl,
        };
    }

    public async Task DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }

        _process?.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private void WriteCertificates()
    {
        DateTimeOffset from = DateTimeOffset.UtcNow.AddDays(-1);
        using RSA authorityKey = RSA.Create(2048);
        CertificateRequest authority = new(
            "CN=Test authority", authorityKey, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        authority.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using X509Certificate2 issuer = authority.CreateSelfSigned(from, from.AddYears(1));
        File.WriteAllText(AuthorityPath, issuer.ExportCertificatePem());

        using RSA key = RSA.Create(2048);
        CertificateRequest request = new(
            "CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName("localhost");
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 certificate = request.Create(issuer, from, from.AddMonths(1), [1, 2, 3, 4]);
        File.WriteAllText(
            Path.Combine(_directory, "broker.pem"),
            $"{key.ExportPkcs8PrivateKeyPem()}\n{certificate.ExportCertificatePem()}\n"
            + issuer.ExportCertificatePem());
    }
}
