using System.Runtime.InteropServices;

namespace Barnabas.Platform;

/// <summary>gss_buffer_desc.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct GssBuffer(byte* bytes, int length)
{
    public nuint Length = (nuint)length;
    public byte* Bytes = bytes;

    /// <summary>Copies the bytes of a buffer that the library has allocated, and releases it.</summary>
    public byte[] Take()
    {
        byte[] copy = new ReadOnlySpan<byte>(Bytes, checked((int)Length)).ToArray();
        _ = GssNative.ReleaseBuffer(out _, ref this);
        return copy;
    }
}
