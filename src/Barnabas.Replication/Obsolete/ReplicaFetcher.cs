using System.Runtime.CompilerServices;
using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Replication;

public sealed partial class ReplicaFetcher
{
    [Obsolete("Use Requested.")]
    public List<FollowedPartition> Asked => Requested;

    [Obsolete("Use OnResponse.")]
    public bool OnAnswer(ErrorCode error, int sessionId) => OnResponse(error, sessionId);

    [Obsolete("Use the overload with FollowerFetchResult.")]
    [OverloadResolutionPriority(-1)]
    public void OnAppended(
        FollowedPartition followed, ErrorCode error, in ReplicatedAnswer answer, MonotonicTime now) =>
        OnAppended(followed, error, answer.ToResult(), now);

    [Obsolete("Use the overload with FollowerFetchResult.")]
    [OverloadResolutionPriority(-1)]
    public void OnRecords(
        FollowedPartition followed,
        ErrorCode error,
        EpochEndOffset? diverging,
        in ReplicatedAnswer answer,
        MonotonicTime now,
        long nowMs) => OnRecords(followed, error, diverging, answer.ToResult(), now, nowMs);
}
