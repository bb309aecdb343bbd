using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary>
/// Whom the console of a node trusts as a broker. It is decided for each connection, because stores change while
/// sessions last. Thread-safe.
/// </summary>
/// <param name="listener">The present parameters of the listener that the console connects to.</param>
/// <param name="refused">Takes the reason why a certificate is refused, unless it is that of the last one.</param>
internal sealed class ConsoleTrust(Func<TlsParameters> listener, Action<string> refused)
{
    private static readonly Lazy<X509Certificate2[]> OfSystem = new(static () =>
    {
        using X509Store store = new(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        return [.. store.Certificates];
    });

    private string? _refusal;

    public TlsOptions Options => new()
    {
        TrustedAuthorities = [],
        CheckHostName = listener().ChecksHostName,
        Configure = Configure,
    };

    /// <summary>
    /// Trusts the certificates in the listener's trust store, and this node's certificate with its direct issuer, which
    /// the clients of the listener must trust too. Not the authorities above that, which may have other branches.
    /// </summary>
    private void Configure(SslClientAuthenticationOptions options)
    {
        TlsParameters now = listener();
        // Everybody can get a certificate of a public authority, so those count only together with the host name.
        IEnumerable<X509Certificate2> store = now.Trusted ?? (now.ChecksHostName ? OfSystem.Value : []);
        // The store is empty while the dynamic values cannot be used, and then the issuer may be a removed one.
        X509Certificate2[] trusted = [.. store, .. now.Chain.Take(now.Trusted is [] ? 0 : 1), now.Certificate!];
        options.CertificateChainPolicy!.CustomTrustStore.AddRange(trusted);
        RemoteCertificateValidationCallback validate = options.RemoteCertificateValidationCallback!;
        options.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
        {
            try
            {
                return validate(sender, certificate, chain, errors);
            }
            catch (AuthenticationException failure)
            {
                if (Interlocked.Exchange(ref _refusal, failure.Message) != failure.Message)
                {
                    refused($"{options.TargetHost}: {failure.Message}");
                }

                throw;
            }
        };
    }
}
