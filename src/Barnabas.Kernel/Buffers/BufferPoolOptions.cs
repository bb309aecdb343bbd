using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>The limits of a <see cref="BufferPool"/>, in bytes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BufferPoolOptions
{
    /// <summary>
    /// The maximum size of all buffers together, rented and idle; beyond it <see cref="BufferPool.TryRent"/> returns
    /// false. Default 128 MiB.
    /// </summary>
    public long LimitBytes { get; init; } = 128L << 20;

    /// <summary>
    /// The maximum size of idle buffers. Buffers that are returned beyond it are left to the garbage collector, so that
    /// one burst of large requests does not occupy memory for ever. Default 32 MiB.
    /// </summary>
    public long IdleBytesMax { get; init; } = 32L << 20;

    /// <summary>
    /// The largest buffer that can be rented; a power of two, or <see cref="Array.MaxLength"/>. Default 128 MiB.
    /// </summary>
    public int BufferBytesMax { get; init; } = 128 << 20;

    /// <summary>
    /// Records who rented each buffer, so that <see cref="BufferPool.Outstanding"/> can name a leak. For tests.
    /// </summary>
    public bool TrackLeases { get; init; }
}
