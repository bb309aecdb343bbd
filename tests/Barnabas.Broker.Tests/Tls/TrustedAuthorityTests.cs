using System.Security.Cryptography.X509Certificates;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

/// <summary>Trust stores of which Apache Kafka uses less than they contain. Nothing listens here.</summary>
public sealed class TrustedAuthorityTests : ITlsEvents, IDisposable
{
    private static readonly DateTimeOffset Begin = DateTimeOffset.UtcNow.AddDays(-100);
    private static readonly DateTimeOffset End = Begin.AddDays(300);
    private static readonly CertificateAuthority Old = CertificateAuthority.Create("CN=old", Begin, End);
    private static readonly CertificateAuthority New = CertificateAuthority.Create("CN=new", Begin, End);

    private readonly string _folder = Directory.CreateTempSubdirectory("barnabas-tls").FullName;
    private readonly PlatformSeams _platform =
        PlatformSeams.Create(new TransportOptions { Reactors = 1, OnFault = static (_, _) => { } });

    [Fact]
    public void An_authority_that_Apache_Kafka_takes_for_a_header_admits_no_clients()
    {
        File.WriteAllText(
            $"{_folder}/trust", $"{Old.CertificatePem.ReplaceLineEndings(" ")} # a: b\nca: {New.CertificatePem}");
        Assert.Equal("CN=new", Assert.Single(Trusted("required")).Subject);
    }

    [Fact]
    public void An_authority_that_a_trusted_certificate_block_hides_admits_no_clients()
    {
        string pem = $"{Old.CertificatePem} {New.CertificatePem.Replace(" CERT", " TRUSTED CERT")}";
        File.WriteAllText($"{_folder}/trust", pem.ReplaceLineEndings(" "));
        Assert.Contains("line break", Assert.Throws<TlsException>(() => Trusted("required")).Message);
    }

    [Fact]
    public void A_PKCS12_store_without_the_marks_of_Java_admits_no_clients()
    {
        File.WriteAllBytes($"{_folder}/trust", TrustStore.FromPem(Old.CertificatePem).Export(X509ContentType.Pkcs12)!);
        Assert.Single(Trusted("none"));
        Assert.Contains("keytool", Assert.Throws<TlsException>(() => Trusted("required")).Message);
    }

    public void Dispose()
    {
        _platform.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    void ITlsEvents.TlsProblem(string what)
    {
    }

    private X509Certificate2[] Trusted(string clientAuth)
    {
        File.WriteAllText($"{_folder}/key", New.Issue("CN=node", Begin, End, "localhost").ToPem());
        NodeConfiguration configuration = NodeConfiguration.Parse(PropertiesFile.Parse($"""
            process.roles=broker,controller
            node.id=1
            listeners=A://localhost:1,CONTROLLER://localhost:2
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@localhost:2
            listener.security.protocol.map=A:SSL,CONTROLLER:PLAINTEXT
            inter.broker.listener.name=A
            ssl.keystore.location={_folder}/key
            ssl.truststore.location={_folder}/trust
            ssl.client.auth={clientAuth}
            """)).Configuration!;
        NodeTls tls = new(configuration, _platform.Seams, this);
        tls.Open();
        tls.Follow(BrokerConfigs.Of(configuration));
        tls.OnLoaded();
        return [.. tls.Status.Single().Parameters.Trusted!];
    }
}
