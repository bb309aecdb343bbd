using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>Why TLS has ended a connection.</summary>
/// <param name="Detail">
/// The library's reason, the certificate concerned, or the client id. May be empty, and may contain text of the peer.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TlsFailure(TlsFailureKind Kind, string Detail = "")
{
    /// <summary>The cause, as a clause for the log.</summary>
    public override string ToString() => Detail.Length == 0 ? Cause : $"{Cause} ({Detail})";

    private string Cause => Kind switch
    {
        TlsFailureKind.PlaintextKafka => "the peer has sent a Kafka request without TLS",
        TlsFailureKind.NotTls => "the peer does not use TLS",
        TlsFailureKind.Closed => "the peer has closed the connection during the handshake",
        TlsFailureKind.TimedOut => "the handshake has timed out",
        TlsFailureKind.TooManyHandshakes => "too many handshakes are unfinished, and this was the oldest",
        TlsFailureKind.NoCommonProtocol => "there is no TLS version that both sides allow",
        TlsFailureKind.NoCommonCipher => "there is no cipher suite that both sides allow",
        TlsFailureKind.CertificateMissing => "the peer has sent no certificate",
        TlsFailureKind.CertificateUntrusted => "the peer's certificate is not issued by a trusted authority",
        TlsFailureKind.CertificateExpired => "the peer's certificate has expired or is not valid yet",
        TlsFailureKind.CertificateInvalid => "the peer's certificate is invalid",
        TlsFailureKind.WrongHost => "the peer's certificate is issued for another host",
        TlsFailureKind.NoUser => "no mapping rule matches the peer's certificate",
        TlsFailureKind.RefusedByPeer => "the peer has refused the handshake",
        _ => "the peer has violated the TLS protocol",
    };
}
