using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>Refuses one item of a command with an error code. It never leaves the controller.</summary>
internal sealed class ControllerException(ErrorCode error, string message) : Exception(message)
{
    public ErrorCode Error { get; } = error;

    /// <summary>Without a timeout, clients take REQUEST_TIMED_OUT to mean that the change is under way.</summary>
    public static ControllerException Postponed(int timeoutMs, string reason) =>
        new(timeoutMs > 0 ? ErrorCode.RequestTimedOut : ErrorCode.BrokerNotAvailable, reason);
}
