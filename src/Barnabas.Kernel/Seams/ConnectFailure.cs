using System.ComponentModel;

namespace Barnabas.Kernel;

/// <summary>Why an outgoing connection could not be made.</summary>
/// <param name="IsRefused">
/// The machine answered that nobody listens at the port: the process that did is gone, while silence may be a network
/// that was cut.
/// </param>
/// <param name="Reason">For the log.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ConnectFailure(bool IsRefused, string Reason)
{
    /// <summary>The peer closed the connection during the TLS handshake, as a process that is ending does.</summary>
    public bool IsClosedByPeer { get; init; }

    public override string ToString() => Reason;
}
