namespace Barnabas.Metadata;

/// <summary>Why the controller fences a broker.</summary>
public enum FencingReason
{
    /// <summary>Its process has ended: its connection was closed, and its listener refuses new ones.</summary>
    ProcessEnded,

    /// <summary>There was no heartbeat for <c>broker.session.timeout.ms</c>.</summary>
    SessionExpired,

    /// <summary>It is shutting down and has handed over its leaderships.</summary>
    ControlledShutdown,

    /// <summary>The broker requested fencing in its heartbeat.</summary>
    Requested,
}
