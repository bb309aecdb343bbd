using System.Buffers.Binary;
using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>Looks at the first bytes of a peer before the TLS library does.</summary>
internal static class FirstBytes
{
    private const int RecordHeaderBytes = 5;
    private const byte Alert = 0x15;
    private const byte Handshake = 0x16;

    /// <summary>After length, API key, version and correlation id.</summary>
    private const int ClientIdAt = 12;

    private const int ClientIdBytesMax = 100;

    /// <summary>Null if the bytes may be TLS.</summary>
    /// <param name="bytes">At least one.</param>
    public static TlsFailure? OtherProtocol(ReadOnlySpan<byte> bytes)
    {
        if (bytes[0] is Handshake or Alert)
        {
            return null;
        }

        // A first request is small, and API keys and versions are below 256.
        if (bytes is not [0, _, _, _, 0, _, 0, _, _, _, _, _, _, _, ..])
        {
            return new TlsFailure(TlsFailureKind.NotTls);
        }

        ReadOnlySpan<byte> id = bytes[(ClientIdAt + sizeof(short))..];
        int length = Math.Min((int)BinaryPrimitives.ReadInt16BigEndian(bytes[ClientIdAt..]), ClientIdBytesMax);
        return new TlsFailure(
            TlsFailureKind.PlaintextKafka,
            length > 0 && length <= id.Length ? $"client id '{Encoding.UTF8.GetString(id[..length])}'" : "");
    }

    /// <summary>Also true if the length is impossible, which the library reports.</summary>
    public static bool HoldRecord(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= RecordHeaderBytes
        && RecordHeaderBytes + BinaryPrimitives.ReadUInt16BigEndian(bytes[3..]) is var length
        && (bytes.Length >= length || length > TlsBuffers.EncryptedRecordBytes);
}
