using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Security;

/// <summary>Makes requests to an OAuth identity provider, limited in time and size. Thread-safe.</summary>
public sealed class IdentityProvider
{
    private const int ResponseBytesMax = 1024 * 1024;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>The certificate authorities that are trusted for HTTPS; null for those of the system.</summary>
    public X509Certificate2Collection? Roots { get; init; }

    /// <summary>An address for messages: without credentials and query.</summary>
    public static string NameOf(Uri address) => address.IsFile
        ? address.LocalPath
        : address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);

    /// <summary>Reads a file, or a page without following redirects. Blocks.</summary>
    /// <exception cref="SaslException">It cannot be read.</exception>
    public string Read(Uri address)
    {
        try
        {
            if (address.IsFile)
            {
                return SmallFile.ReadText(address.LocalPath, ResponseBytesMax);
            }

            using HttpClient http = CreateClient(followsRedirects: false);
            return http.GetStringAsync(address).GetAwaiter().GetResult();
        }
        catch (Exception error) when (error is IOException or HttpRequestException or OperationCanceledException
            or InvalidOperationException)
        {
            throw new SaslException(
                $"{NameOf(address)} cannot be read: {SaslText.Printable(error.GetBaseException().Message)}",
                isRetriable: true,
                error);
        }
    }

    internal HttpClient CreateClient(bool followsRedirects = true)
    {
        SocketsHttpHandler handler = new() { AllowAutoRedirect = followsRedirects };
        if (Roots is not null)
        {
            X509ChainPolicy policy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            policy.CustomTrustStore.AddRange(Roots);
            handler.SslOptions.CertificateChainPolicy = policy;
        }

        return new HttpClient(handler) { Timeout = Timeout, MaxResponseContentBufferSize = ResponseBytesMax };
    }
}
