using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>The causes of <see cref="TlsFailure"/>, as far as they have different remedies.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum TlsFailureKind
{
    Protocol,
    PlaintextKafka,
    NotTls,
    Closed,
    TimedOut,
    TooManyHandshakes,
    NoCommonProtocol,
    NoCommonCipher,
    CertificateMissing,
    CertificateUntrusted,
    CertificateExpired,
    CertificateInvalid,
    WrongHost,
    NoUser,
    RefusedByPeer,
}
