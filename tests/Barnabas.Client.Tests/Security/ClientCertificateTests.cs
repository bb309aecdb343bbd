using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Client.Tests;

/// <summary>A client certificate of an intermediate authority, and a server that trusts only the root.</summary>
public sealed class ClientCertificateTests : IDisposable
{
    // Whole days: a certificate must not outlive its issuer, and certificates have no fractions of seconds.
    private static readonly DateTimeOffset Begin = new(DateTime.UtcNow.Date.AddDays(-1));

    private readonly ECDsa _clientKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly X509Certificate2 _root;
    private readonly X509Certificate2 _intermediate;
    private readonly X509Certificate2 _client;
    private readonly X509Certificate2 _server;
    private readonly string _folder = Directory.CreateTempSubdirectory("certificates").FullName;

    public ClientCertificateTests()
    {
        _root = Issue("root", ECDsa.Create(ECCurve.NamedCurves.nistP256), null);
        _intermediate = Issue("intermediate", ECDsa.Create(ECCurve.NamedCurves.nistP256), _root);
        _client = Issue("client", _clientKey, _intermediate);
        _server = Issue("server", ECDsa.Create(ECCurve.NamedCurves.nistP256), _root);
    }

    public void Dispose()
    {
        _clientKey.Dispose();
        _root.Dispose();
        _intermediate.Dispose();
        _client.Dispose();
        _server.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("ssl.keystore.certificate.chain")]
    [InlineData("ssl.certificate.location")]
    [InlineData("ssl.keystore.location")]
    public async Task The_server_gets_the_intermediate_certificate(string property)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        Task<string> accepted = AcceptAsync(listener);
        TlsOptions tls = ClientOptions.From(Properties(property)).Tls!;
        using TcpClient socket = new();
        await socket.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        await using SslStream stream = new(socket.GetStream());
        await stream.AuthenticateAsClientAsync(tls.ForHost("server"));
        Assert.Equal("CN=client", await accepted);
    }

    [Fact]
    public async Task Renewed_files_apply_to_the_next_connection_once_they_are_complete()
    {
        string path = Path.Combine(_folder, "client");
        TaskCompletionSource<ClientEvent> raised = new(TaskCreationOptions.RunContinuationsAsynchronously);
        ClientOptions options = ClientOptions.From(Properties("ssl.certificate.location")) with
        {
            EventRaised = clientEvent => raised.TrySetResult(clientEvent),
        };
        Assert.Equal("CN=client", await ConnectAsync(options));

        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 renewed = Issue("renewed", key, _root);
        await File.WriteAllTextAsync(path, renewed.ExportCertificatePem());
        Assert.Equal("CN=client", await ConnectAsync(options));
        Assert.Equal(
            ClientEventKind.CertificateReloadFailed, (await raised.Task.WaitAsync(TimeSpan.FromMinutes(1))).Kind);

        await File.WriteAllTextAsync($"{path}.key", key.ExportPkcs8PrivateKeyPem());
        Assert.Equal("CN=renewed", await ConnectAsync(options));
        Assert.Equal(
            "CN=client", await ConnectAsync(options with { Tls = options.Tls! with { ClientCertificate = _client } }));
    }

    [Fact]
    public void A_trust_store_follows_its_link_and_never_becomes_empty()
    {
        string link = Path.Combine(_folder, "ca");
        File.WriteAllText($"{link}.1", _root.ExportCertificatePem());
        File.WriteAllText($"{link}.2", _intermediate.ExportCertificatePem());
        File.CreateSymbolicLink(link, $"{link}.1");
        TlsOptions tls = ClientOptions.From(new Dictionary<string, string>
        {
            ["bootstrap.servers"] = "a:1",
            ["security.protocol"] = "SSL",
            ["ssl.ca.location"] = link,
        }).Tls!;
        List<ClientOptionException> failures = [];
        string Trusted() => Assert.Single(tls.Files!.Refresh(tls, failures.Add).TrustedAuthorities!).Subject;

        Assert.Equal("CN=root", Trusted());
        File.Delete(link);
        File.CreateSymbolicLink(link, $"{link}.2");
        Assert.Equal("CN=intermediate", Trusted());
        File.WriteAllText($"{link}.2", "");
        Assert.Equal("CN=intermediate", Trusted());
        Assert.Equal("ssl.ca.location", Assert.Single(failures).Key);
    }

    private async Task<string> ConnectAsync(ClientOptions options)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        Task<string> accepted = AcceptAsync(listener);
        using TcpClient socket = new();
        await socket.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        await using Stream stream =
            await ConnectionSetup.EncryptAsync(socket.GetStream(), new BrokerAddress("server", 1), options, default);
        return await accepted;
    }

    private Dictionary<string, string> Properties(string property)
    {
        string chain = $"{_client.ExportCertificatePem()}\n{_intermediate.ExportCertificatePem()}\n";
        string key = _clientKey.ExportPkcs8PrivateKeyPem();
        string path = Path.Combine(_folder, "client");
        Dictionary<string, string> properties = new()
        {
            ["bootstrap.servers"] = "a:1",
            ["security.protocol"] = "SSL",
            ["ssl.ca.pem"] = _root.ExportCertificatePem(),
        };
        switch (property)
        {
            case "ssl.keystore.certificate.chain":
                properties[property] = chain;
                properties["ssl.keystore.key"] = key;
                break;

            case "ssl.certificate.location":
                properties[property] = path;
                properties["ssl.key.location"] = $"{path}.key";
                File.WriteAllText(path, chain);
                File.WriteAllText($"{path}.key", key);
                break;

            default:
                properties[property] = path;
                properties["ssl.keystore.password"] = "secret";
                using (X509Certificate2 issuer = X509CertificateLoader.LoadCertificate(_intermediate.RawData))
                {
                    X509Certificate2Collection all = [issuer, _client];
                    File.WriteAllBytes(path, all.Export(X509ContentType.Pkcs12, "secret")!);
                }

                break;
        }

        return properties;
    }

    private async Task<string> AcceptAsync(TcpListener listener)
    {
        using TcpClient socket = await listener.AcceptTcpClientAsync();
        await using SslStream stream = new(socket.GetStream());
        await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificate = _server,
            ClientCertificateRequired = true,
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { _root },
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            },
        });
        return stream.RemoteCertificate!.Subject;
    }

    /// <summary>A certificate with its private key; without an issuer, it is signed by itself.</summary>
    private static X509Certificate2 Issue(string name, ECDsa key, X509Certificate2? issuer)
    {
        CertificateRequest request = new($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(name is "root" or "intermediate", false, 0, true));
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        DateTimeOffset end = Begin.AddDays(3);
        if (issuer is null)
        {
            return request.CreateSelfSigned(Begin, end);
        }

        using X509Certificate2 certificate = request.Create(issuer, Begin, end, RandomNumberGenerator.GetBytes(8));
        return certificate.CopyWithPrivateKey(key);
    }
}
