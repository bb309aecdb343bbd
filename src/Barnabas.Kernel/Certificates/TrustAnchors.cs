using System.ComponentModel;
using System.Security.Cryptography.X509Certificates;

namespace Barnabas.Kernel;

/// <summary>
/// As in Java, a chain may end at any certificate of the trust store, such as that of the issuing authority. By itself,
/// .NET accepts only a chain that ends at a trusted root.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TrustAnchors
{
    // What the chain lacks above a certificate that is trusted anyway.
    private const X509ChainStatusFlags MissingIssuer = X509ChainStatusFlags.PartialChain
        | X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.RevocationStatusUnknown
        | X509ChainStatusFlags.OfflineRevocation;

    public static bool IsRoot(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);

    /// <summary>A chain in DER without what is above its first trusted certificate.</summary>
    public static List<ReadOnlyMemory<byte>> UpToFirst(
        IEnumerable<X509Certificate2>? trusted, IEnumerable<ReadOnlyMemory<byte>> chain)
    {
        List<ReadOnlyMemory<byte>> all = [.. chain];
        int first = all.FindIndex(
            der => trusted?.Any(certificate => certificate.RawDataMemory.Span.SequenceEqual(der.Span)) == true);
        return first < 0 ? all : all.GetRange(0, first + 1);
    }

    /// <summary>True if the chain has no fault from the peer's certificate up to a trusted one.</summary>
    public static bool Cover(X509Certificate2Collection trusted, X509Chain chain)
    {
        foreach (X509ChainElement element in chain.ChainElements)
        {
            X509ChainStatusFlags faults = element.ChainElementStatus.Aggregate(
                X509ChainStatusFlags.NoError, static (all, status) => all | status.Status);
            if (trusted.Any(
                certificate => certificate.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span)))
            {
                return (faults & ~MissingIssuer) == X509ChainStatusFlags.NoError;
            }

            if (faults != X509ChainStatusFlags.NoError)
            {
                return false;
            }
        }

        return false;
    }
}
