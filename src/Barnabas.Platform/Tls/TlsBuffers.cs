using System.Buffers;

namespace Barnabas.Platform;

/// <summary>
/// The buffers that all TLS connections of a reactor use, each within one call. They are large, so that many records
/// share a system call, and small enough to stay in the processor's cache.
/// </summary>
internal sealed class TlsBuffers
{
    /// <summary>The most plain text in a record.</summary>
    public const int RecordBytes = 16 * 1024;

    /// <summary>The most that a record occupies on the wire.</summary>
    public const int EncryptedRecordBytes = RecordBytes + 2048 + 5;

    /// <summary>The plain text of one system call. With headers and tags it fits into 256 KiB.</summary>
    public const int SendBytesMax = 15 * RecordBytes;

    public byte[] Received { get; } = GC.AllocateUninitializedArray<byte>(256 * 1024, pinned: true);

    /// <summary>For bytes of a file on their way into the library.</summary>
    public byte[] Plain { get; } = GC.AllocateUninitializedArray<byte>(5 * RecordBytes, pinned: true);

    public ArrayBufferWriter<byte> ToSend { get; } = new(256 * 1024);
}
