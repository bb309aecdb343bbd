using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// Called when the records of a step are committed or have failed: exactly once, on the coordinator's mailbox.
/// </summary>
internal interface ICoordinatorCompletion
{
    /// <summary>
    /// When it fails at the latest, if that is earlier than after <c>offsets.commit.timeout.ms</c>; null if it is not.
    /// </summary>
    MonotonicTime? CommitDeadline => null;

    /// <summary>
    /// For a step without records, right after it: true if its response holds whether or not the records after this
    /// snapshot are ever committed. Then it does not wait for them, which below the minimum of replicas can take long.
    /// </summary>
    bool HoldsAt(long committed) => false;

    /// <param name="error">
    /// <see cref="ErrorCode.None"/> when the records are below the high watermark, otherwise an error for clients (see
    /// <see cref="CoordinatorErrors"/>). After <see cref="ErrorCode.CoordinatorNotAvailable"/> the records may be in
    /// the log without having been replicated in time.
    /// </param>
    void Complete(ErrorCode error, CoordinatorTime now);
}
