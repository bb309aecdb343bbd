using Barnabas.Kernel;

namespace Barnabas.Cli;

/// <summary>Identifies transient errors. The client has already retried where it could.</summary>
internal static class RetryAdvice
{
    /// <summary>When to repeat the command; null if that alone would not help.</summary>
    /// <remarks>
    /// The protocol calls more errors retriable, such as an unknown topic or a broker that cannot be reached.
    /// </remarks>
    public static string? For(ErrorCode? code, string message = "") => code switch
    {
        ErrorCode.LeaderNotAvailable or ErrorCode.NotLeaderOrFollower or ErrorCode.ReplicaNotAvailable
            or ErrorCode.FencedLeaderEpoch or ErrorCode.UnknownLeaderEpoch or ErrorCode.OffsetNotAvailable
            or ErrorCode.CoordinatorLoadInProgress or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator
            or ErrorCode.NotController or ErrorCode.PreferredLeaderNotAvailable
            or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend =>
            "This is usually temporary: try again. If it lasts, run: barnabas cluster health",
        ErrorCode.RebalanceInProgress or ErrorCode.ConcurrentTransactions or ErrorCode.ThrottlingQuotaExceeded
            or ErrorCode.ShareSessionLimitReached => "This is temporary: try again in a moment.",
        ErrorCode.UnstableOffsetCommit => "Try again when the open transaction has ended.",
        ErrorCode.ReassignmentInProgress => "Try again when the reassignment has ended.",
        ErrorCode.TopicAlreadyExists when message.Contains("marked for deletion", StringComparison.Ordinal) =>
            "Try again when the deletion has ended; it needs all brokers with replicas of the topic.",
        ErrorCode.NonEmptyGroup or ErrorCode.GroupSubscribedToTopic =>
            "Try again when its members have left. One that was killed counts until its session times out.",
        _ => null,
    };

    /// <summary>The first of the errors of several items, if a retry can mend them all.</summary>
    public static ErrorCode? Common(IEnumerable<ErrorCode> errors) =>
        errors.ToArray() is [var first, ..] all && Array.TrueForAll(all, static error => For(error) is not null)
            ? first
            : null;
}
