using Barnabas.Coordination;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>Reports the coordinators that cannot load their logs, for <c>cluster health</c> and <c>why</c>.</summary>
internal static class CoordinatorReasons
{
    public static IEnumerable<NodeReason> Of(params CoordinatorCounters?[] coordinators) =>
        from coordinator in coordinators
        from failure in coordinator?.LoadFailures.List() ?? []
        select new NodeReason(ReasonCodes.CoordinatorFailed, "it cannot read the log")
        {
            Detail = failure.Cause,
            OtherTopic = failure.Partition.Topic,
            Count = failure.Partition.Partition,
        };

    public static IEnumerable<NodeReason> OfFollowers(CoordinatorLog log) =>
        from partition in log.DamagedFollowers
        select new NodeReason(ReasonCodes.CoordinatorLogDamaged, "its coordinator could not load it when it last led")
        {
            OtherTopic = partition.Topic,
            Count = partition.Partition,
        };
}
