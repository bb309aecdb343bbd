using System.Runtime.InteropServices;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>Translates the errors of OpenSSL, which it keeps in a queue for each thread.</summary>
internal static class OpenSslErrors
{
    private const int ReasonMask = 0x7FFFFF;
    private const int LibraryShift = 23;
    private const int SslLibrary = 20;

    /// <summary>Takes the first error of this thread and drops the others.</summary>
    public static TlsFailure Take()
    {
        nuint error = LibCrypto.ERR_peek_error();
        LibCrypto.ERR_clear_error();
        string reason = Marshal.PtrToStringUTF8(LibCrypto.ERR_reason_error_string(error)) ?? "unknown error";
        // The numbers are SSL_R_* of sslerr.h. From 1000 they are alerts of the peer.
        return (error >> LibraryShift == SslLibrary ? (int)(error & ReasonMask) : 0) switch
        {
            199 => new TlsFailure(TlsFailureKind.CertificateMissing),
            191 or 258 or 396 or 1070 => new TlsFailure(TlsFailureKind.NoCommonProtocol, reason),
            101 or 118 or 193 or 376 => new TlsFailure(TlsFailureKind.NoCommonCipher, reason),
            >= 1000 and < 1256 => new TlsFailure(TlsFailureKind.RefusedByPeer, reason),
            _ => new TlsFailure(TlsFailureKind.Protocol, reason),
        };
    }

    /// <summary>Why the verification of a chain has failed.</summary>
    public static unsafe TlsFailure OfVerification(nint verification, string? host)
    {
        int error = LibCrypto.X509_STORE_CTX_get_error(verification);
        // The numbers are X509_V_ERR_* of x509_vfy.h.
        TlsFailureKind kind = error switch
        {
            2 or 7 or (>= 18 and <= 21) => TlsFailureKind.CertificateUntrusted,
            9 or 10 => TlsFailureKind.CertificateExpired,
            62 or 64 => TlsFailureKind.WrongHost,
            _ => TlsFailureKind.CertificateInvalid,
        };
        nint certificate = LibCrypto.X509_STORE_CTX_get_current_cert(verification);
        byte[] der = new byte[certificate == 0 ? 0 : Math.Max(0, LibCrypto.i2d_X509(certificate, null))];
        fixed (byte* start = der)
        {
            byte* at = start;
            _ = der.Length == 0 ? 0 : LibCrypto.i2d_X509(certificate, &at);
        }

        string reason = Marshal.PtrToStringUTF8(LibCrypto.X509_verify_cert_error_string(error)) ?? "";
        return CertificateFailure.Of(kind, reason, der, host);
    }

    /// <summary>Throws unless a call has succeeded.</summary>
    public static void Check(nint result, string what)
    {
        if (result == 0)
        {
            throw new TlsException($"OpenSSL refuses {what}: {Take().Detail}");
        }
    }
}
