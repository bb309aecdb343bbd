using System.ComponentModel;
using System.Net;

namespace Barnabas.Kernel;

/// <summary>
/// A non-blocking stream connection. Called on its reactor only, except for <see cref="Reactor"/>, <see cref="Id"/> and
/// the addresses. Initially readable notifications are on and writable ones off. A call that returns
/// <see cref="IoStatus.Closed"/> has closed the connection, so the handler may simply return.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IConnection
{
    /// <summary>
    /// The reactor that serves this connection. It changes only if the handler agrees
    /// (<see cref="IConnectionHandler.TryLeave"/>). An item that another thread posts to the old reactor may arrive
    /// after the move.
    /// </summary>
    IReactor Reactor { get; }

    /// <summary>Unique within the process.</summary>
    long Id { get; }

    IPEndPoint Local { get; }

    IPEndPoint Remote { get; }

    /// <summary>Null without TLS, and until the handshake has succeeded.</summary>
    TlsSession? Tls => null;

    /// <summary>Reads what has arrived, at most the length of <paramref name="destination"/>.</summary>
    IoResult Receive(Span<byte> destination);

    /// <summary>
    /// Sends bytes, possibly fewer than given. <paramref name="more"/> says that more follow immediately, so that small
    /// writes share a packet.
    /// </summary>
    IoResult Send(ReadOnlySpan<byte> source, bool more = false);

    /// <summary>
    /// Sends bytes of a file, without copying them to user space where the system supports it. A result of
    /// <see cref="IoStatus.Done"/> with count 0 means the file ended before <paramref name="position"/>.
    /// </summary>
    IoResult SendFile(IDiskFile file, long position, int count);

    /// <summary>Turns <see cref="IConnectionHandler.OnWritable"/> on or off.</summary>
    void NotifyWhenWritable(bool on);

    /// <summary>
    /// Turns <see cref="IConnectionHandler.OnReadable"/> on or off. If bytes are already there when it is turned on,
    /// the handler is called.
    /// </summary>
    void NotifyWhenReadable(bool on);

    /// <summary>
    /// While it is on, the events of this connection have <see cref="IReactor.PostLowPriority">low priority</see>.
    /// </summary>
    void SetLowPriority(bool on)
    {
    }

    /// <summary>
    /// Closes the connection: later calls return <see cref="IoStatus.Closed"/>. Bytes that were accepted by
    /// <see cref="Send"/> are still sent. <see cref="IConnectionHandler.OnClosed"/> follows, exactly once, on the
    /// reactor, but never within this call.
    /// </summary>
    void Close();

    /// <summary>
    /// Like <see cref="Close"/>, but resets the connection: the system discards the bytes that it has not delivered
    /// yet, instead of retransmitting them for minutes.
    /// </summary>
    void Abort() => Close();
}
