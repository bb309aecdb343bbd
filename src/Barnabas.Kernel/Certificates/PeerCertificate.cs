using System.ComponentModel;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Kernel;

/// <summary>The verdict of Java on a peer's certificate, for the validation callback of <c>SslStream</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PeerCertificate
{
    /// <summary>How many paths to a trusted certificate are tried. Several exist if authorities share a name.</summary>
    private const int PathsMax = 16;

    private const int SearchStepsMax = 256;

    /// <summary>Null if the certificate is accepted. The detail of a failure is a reason, or empty.</summary>
    /// <param name="chain">As <c>SslStream</c> has built it.</param>
    /// <param name="errors">What <c>SslStream</c> has found.</param>
    /// <param name="trusted">Null for the authorities of the system.</param>
    /// <param name="isServer">Whether the peer is the server.</param>
    /// <param name="host">Null if the host name is not checked.</param>
    public static TlsFailure? Check(
        X509Chain chain, SslPolicyErrors errors, X509Certificate2Collection? trusted, bool isServer, string? host)
    {
        if (chain.ChainElements.Count == 0)
        {
            return new TlsFailure(TlsFailureKind.CertificateMissing);
        }

        X509Certificate2 peer = chain.ChainElements[0].Certificate;
        X509Certificate2[] sent = [.. chain.ChainPolicy.ExtraStore.Where(certificate => !IsSame(certificate, peer))];
        if (sent.Length >= CertificateRules.ChainLengthMax)
        {
            return new TlsFailure(TlsFailureKind.CertificateInvalid, "the chain is too long");
        }

        TlsFailure? failure = errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors)
            && (trusted is null || !TrustAnchors.Cover(trusted, chain))
                ? FailureOf(chain)
                : ByRules(chain, trusted, isServer);
        if (failure is not null && trusted is not null
            && PathsOf(peer, sent, trusted).Take(PathsMax).Any(path => IsValid(path, chain.ChainPolicy, isServer)))
        {
            failure = null;
        }

        return failure
            ?? (host is null || HostNames.Match(peer.RawDataMemory, host) ? null : new(TlsFailureKind.WrongHost));
    }

    private static TlsFailure FailureOf(X509Chain chain)
    {
        const X509ChainStatusFlags Untrusted = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;
        X509ChainStatusFlags faults = chain.ChainStatus.Aggregate(
            X509ChainStatusFlags.NoError, static (all, status) => all | status.Status);
        return new TlsFailure(
            faults.HasFlag(X509ChainStatusFlags.NotTimeValid) ? TlsFailureKind.CertificateExpired
            : (faults & Untrusted) != 0 ? TlsFailureKind.CertificateUntrusted
            : TlsFailureKind.CertificateInvalid,
            faults.ToString());
    }

    private static TlsFailure? ByRules(X509Chain chain, X509Certificate2Collection? trusted, bool isServer) =>
        CertificateRules.ProblemOf(
            TrustAnchors.UpToFirst(
                trusted, chain.ChainElements.Select(static element => element.Certificate.RawDataMemory)),
            isServer) is { } problem
            ? new TlsFailure(TlsFailureKind.CertificateInvalid, problem)
            : null;

    /// <summary>The chains whose names lead to a trusted certificate, shortest first. .NET tries only one.</summary>
    private static IEnumerable<X509Certificate2[]> PathsOf(
        X509Certificate2 peer, X509Certificate2[] sent, X509Certificate2Collection trusted)
    {
        Queue<X509Certificate2[]> open = new([[peer]]);
        for (int step = 0; step < SearchStepsMax && open.TryDequeue(out X509Certificate2[]? path); step++)
        {
            if (trusted.Any(certificate => IsSame(certificate, path[^1])))
            {
                yield return path;
                continue;
            }

            foreach (X509Certificate2 issuer in trusted.Concat(sent))
            {
                if (issuer.Subject.Equals(path[^1].Issuer, StringComparison.OrdinalIgnoreCase)
                    && !path.Any(certificate => IsSame(certificate, issuer)))
                {
                    open.Enqueue([.. path, issuer]);
                }
            }
        }
    }

    /// <summary>Has .NET verify one path, with the policy of the connection, such as its revocation checks.</summary>
    private static bool IsValid(X509Certificate2[] path, X509ChainPolicy policy, bool isServer)
    {
        using X509Chain chain = new();
        chain.ChainPolicy.RevocationMode = policy.RevocationMode;
        chain.ChainPolicy.RevocationFlag = policy.RevocationFlag;
        chain.ChainPolicy.UrlRetrievalTimeout = policy.UrlRetrievalTimeout;
        chain.ChainPolicy.VerificationTime = policy.VerificationTime;
        chain.ChainPolicy.VerificationTimeIgnored = policy.VerificationTimeIgnored;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.Add(path[^1]);
        chain.ChainPolicy.ExtraStore.AddRange(path[1..]);
        foreach (Oid required in policy.CertificatePolicy)
        {
            chain.ChainPolicy.CertificatePolicy.Add(required);
        }

        foreach (Oid usage in policy.ApplicationPolicy)
        {
            if (usage.Value is not (CertificateRules.ServerAuth or CertificateRules.ClientAuth))
            {
                chain.ChainPolicy.ApplicationPolicy.Add(usage);
            }
        }

        try
        {
            chain.Build(path[0]);
            return TrustAnchors.Cover([path[^1]], chain) && ByRules(chain, [path[^1]], isServer) is null;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static bool IsSame(X509Certificate2 one, X509Certificate2 other) =>
        one.RawDataMemory.Span.SequenceEqual(other.RawDataMemory.Span);
}
