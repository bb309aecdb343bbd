using System.ComponentModel;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Barnabas.Kernel;

namespace Barnabas.Security;

/// <summary>
/// Makes requests to an OAuth identity provider, limited in time and size. Follows no redirects. Thread-safe.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class IdentityProvider
{
    private const int ResponseBytesMax = 1024 * 1024;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>The trusted authorities for HTTPS, roots or intermediate ones; null for those of the system.</summary>
    public X509Certificate2Collection? Roots { get; init; }

    /// <summary>Takes the trust store from the options of a login module, as Apache Kafka does.</summary>
    /// <param name="option">Returns the value of an option, or null.</param>
    /// <exception cref="SaslException">The trust store cannot be used.</exception>
    public static IdentityProvider FromJaasOptions(Func<string, string?> option)
    {
        ArgumentNullException.ThrowIfNull(option);
        try
        {
            if (option("ssl.truststore.location") is { } path)
            {
                return new() { Roots = TrustStore.ReadPath(path, option("ssl.truststore.password")) };
            }

            return new() { Roots = option("ssl.truststore.certificates") is { } pem ? TrustStore.FromPem(pem) : null };
        }
        catch (Exception error) when (error is StoreException or IOException or UnauthorizedAccessException)
        {
            throw new SaslException(error.Message, isRetriable: false, error);
        }
    }

    /// <summary>Null unless the text is a URL that begins with https://, http:// or file:/.</summary>
    public static Uri? ParseAddress(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        // Java also writes file:/path.
        string whole = text.StartsWith("file:/", StringComparison.Ordinal)
            ? $"file:///{text["file:".Length..].TrimStart('/')}"
            : text;
        return Uri.TryCreate(whole, UriKind.Absolute, out Uri? address) && address.Scheme is "https" or "http" or "file"
            ? address
            : null;
    }

    /// <summary>An address for messages: without credentials and query.</summary>
    public static string NameOf(Uri address) => address.IsFile
        ? address.LocalPath
        : address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);

    /// <summary>Reads a file or a page. Blocks.</summary>
    /// <exception cref="SaslException">It cannot be read.</exception>
    public string Read(Uri address)
    {
        try
        {
            if (address.IsFile)
            {
                return SmallFile.ReadText(address.LocalPath, ResponseBytesMax);
            }

            using HttpClient http = CreateClient();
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

    internal HttpClient CreateClient()
    {
        SocketsHttpHandler handler = new() { AllowAutoRedirect = false };
        if (Roots is not null)
        {
            X509ChainPolicy policy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                // Otherwise each connection would try to download a root that is not needed.
                DisableCertificateDownloads = !Roots.Any(TrustAnchors.IsRoot),
            };
            policy.CustomTrustStore.AddRange(Roots);
            handler.SslOptions.CertificateChainPolicy = policy;
        }

        handler.SslOptions.RemoteCertificateValidationCallback =
            (stream, _, chain, errors) => Accept(((SslStream)stream).TargetHostName, chain, errors);
        return new HttpClient(handler) { Timeout = Timeout, MaxResponseContentBufferSize = ResponseBytesMax };
    }

    // Throws instead of returning false, for which SslStream gives no reason.
    private bool Accept(string host, X509Chain? chain, SslPolicyErrors errors)
    {
        TlsFailure? failure = chain is null
            ? new TlsFailure(TlsFailureKind.CertificateMissing)
            : PeerCertificate.Check(chain, errors, Roots, isServer: true, host);
        return failure is null ? true : throw new AuthenticationException(failure.ToString());
    }
}
