using System.ComponentModel;
using System.Net;

namespace Barnabas.Kernel;

/// <summary>
/// A mailbox that also serves connections. Requests run to completion here, on the thread that received them.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IReactor : IMailbox
{
    /// <summary>Opens a connection that this reactor will serve. Thread-safe.</summary>
    void Connect(IPEndPoint remote, IConnectionAcceptor acceptor);

    /// <summary>
    /// Posts work for a peer that has not authenticated. A reactor with priorities gives all such work a bounded share
    /// of each turn, after the other events. The item must not be waiting in a queue already. Thread-safe.
    /// </summary>
    void PostLowPriority(WorkItem item) => Post(item);

    /// <summary>For <see cref="BlockingCall"/>. Returns the call's number; 0 if it cannot be suspended.</summary>
    long BeginBlocking(IBlockingCaller caller) => 0;

    /// <summary>For <see cref="BlockingCall"/>. Returns when this thread runs the reactor again.</summary>
    void EndBlocking(IBlockingCaller caller, long number)
    {
    }
}
