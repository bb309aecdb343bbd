using System.Runtime.CompilerServices;
using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Replication;

public sealed partial class FollowerReplica
{
    [Obsolete("Use the overload with FollowerFetchResult.")]
    [OverloadResolutionPriority(-1)]
    public AppendResult Append(in ReplicatedAnswer answer, LeaderEpoch epoch, long nowMs) =>
        Append(answer.ToResult(), epoch, nowMs);
}
