using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// A request failed: the broker returned an error, the connection was lost, or a timeout expired. The message names the
/// request.
/// </summary>
public sealed class KafkaException : Exception
{
    public KafkaException(ErrorCode errorCode, string message, bool isFatal = false, Exception? inner = null)
        : base(message, inner)
    {
        ErrorCode = errorCode;
        IsFatal = isFatal;
    }

    /// <summary>
    /// The error code that the broker returned. For errors that the client detects itself:
    /// <see cref="ErrorCode.NetworkException"/> for a lost connection, <see cref="ErrorCode.RequestTimedOut"/> for a
    /// timeout, <see cref="ErrorCode.CorruptMessage"/> for data that does not parse.
    /// </summary>
    public ErrorCode ErrorCode { get; }

    /// <summary>
    /// True if the same call may succeed later. The client has already retried within the limits of its options.
    /// </summary>
    public bool IsRetriable => !IsFatal && ErrorCode.IsRetriable();

    /// <summary>
    /// True if the client that threw this can no longer be used and should be disposed, for example a fenced producer.
    /// </summary>
    public bool IsFatal { get; }

    /// <summary>The client closed the connection because the cluster has replaced its broker.</summary>
    internal bool IsFailover { get; init; }

    /// <summary>
    /// For errors of producing a record: true if the record may be in the log, because the outcome of an attempt to
    /// send it is unknown; false if it is certainly not. Has no meaning for other calls.
    /// </summary>
    public bool MayHaveBeenWritten { get; init; }
}
