using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Cli.Tests;

/// <summary>Whom the console of a node trusts as a broker.</summary>
public class ConsoleTrustTests
{
    private static readonly DateTimeOffset Begin = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset End = Begin.AddYears(1);

    [Fact]
    public void Each_connection_has_the_present_trust_store_and_the_direct_issuer()
    {
        CertificateAuthority root = CertificateAuthority.Create("CN=root", Begin, End);
        CertifiedKey own = root.Delegate("CN=issuer", Begin, End).Issue("CN=own", Begin, End);
        TlsParameters listener = new()
        {
            IsServer = true,
            Certificate = own.Certificate,
            Chain = [own.Chain[0], root.Key.Certificate],
            Trusted = [CertificateAuthority.Create("CN=old", Begin, End).Key.Certificate],
        };
        TlsOptions ofSession = new ConsoleTrust(() => listener, Assert.Fail).Options;
        Assert.Equal(["CN=issuer", "CN=old", "CN=own"], Trusted().Order());

        listener = listener with { Trusted = [CertificateAuthority.Create("CN=new", Begin, End).Key.Certificate] };
        Assert.Equal(["CN=issuer", "CN=new", "CN=own"], Trusted().Order());

        listener = listener with { Trusted = [] };
        Assert.Equal(["CN=own"], Trusted());

        listener = listener with { Trusted = null, ChecksHostName = true };
        using X509Store system = new(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        Assert.Equal(system.Certificates.Count + 2, Trusted().Count());

        listener = listener with { ChecksHostName = false };
        Assert.Equal(["CN=issuer", "CN=own"], Trusted().Order());

        IEnumerable<string> Trusted()
        {
            SslClientAuthenticationOptions options = new() { CertificateChainPolicy = new X509ChainPolicy() };
            ofSession.Configure!(options);
            return options.CertificateChainPolicy.CustomTrustStore.Concat(ofSession.TrustedAuthorities!)
                .Select(static candidate => candidate.Subject);
        }
    }
}
