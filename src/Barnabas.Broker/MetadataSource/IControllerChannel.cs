using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>Sends commands to the active controller. From any thread.</summary>
internal interface IControllerChannel
{
    /// <summary>The active controller; <see cref="BrokerId.None"/> if it is unknown.</summary>
    BrokerId Leader { get; }

    /// <summary>
    /// Why no controller has been active for a while, and what it takes to have one; null if one is.
    /// </summary>
    string? UnavailableReason { get; }

    /// <summary>
    /// Has a command executed. <paramref name="whenDone"/> runs on <paramref name="mailbox"/> when the command contains
    /// its result: its records are committed, or it has failed.
    /// </summary>
    /// <param name="client">The client that sent the request; null if this node did.</param>
    void Submit(ControllerCommand command, WorkItem whenDone, IMailbox mailbox, ForwardedClient? client = null);
}
