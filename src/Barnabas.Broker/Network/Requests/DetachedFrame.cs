using System.Diagnostics.CodeAnalysis;

using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// The frame of a request in a buffer of its own, for a handler that needs it after it has returned. It has one owner,
/// which returns it once.
/// </summary>
internal sealed class DetachedFrame
{
    private readonly BufferLease _buffer;

    private DetachedFrame(BufferLease buffer, Memory<byte> bytes)
    {
        _buffer = buffer;
        Bytes = bytes;
    }

    public Memory<byte> Bytes { get; }

    /// <summary>Set by whoever takes over the ownership while the handler runs.</summary>
    public bool IsTaken { get; set; }

    /// <summary>
    /// Detaches the current frame of a connection. Returns false and closes the connection if there is no memory for
    /// it.
    /// </summary>
    public static bool TryTake(Connection connection, int frameBytes, [NotNullWhen(true)] out DetachedFrame? frame)
    {
        frame = connection.TryDetachFrame(frameBytes, out BufferLease buffer, out int start)
            ? new DetachedFrame(buffer, buffer.Memory.Slice(start, frameBytes))
            : null;
        return frame is not null;
    }

    public void Return() => _buffer.Return();
}
