using Barnabas.Client;
using Barnabas.Protocol;

namespace Barnabas.Operations;

/// <summary>Asks the brokers for their recent events, and for what they know of one partition or group.</summary>
internal static class NodeReports
{
    private const int EventsMax = 200;

    /// <summary>Brokers that report the same change do so within this time, if their clocks agree.</summary>
    private static readonly TimeSpan SameEventWithin = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    /// <param name="request">Names the partition or the group, if any.</param>
    /// <returns>The responses of those that answer, by broker id.</returns>
    public static async Task<IReadOnlyDictionary<int, DescribeClusterResponse>> ReadAsync(
        ClusterClient client, ClusterStatus cluster, DescribeClusterRequest request, CancellationToken cancellation)
    {
        request.RecentEventsMax = EventsMax;
        request.IncludeReasons = true;
        using Deadline deadline = new(Timeout, client.Time, cancellation);
        BrokerInfo[] brokers = [.. Responding(cluster)];
        NodeResult<DescribeClusterResponse>[] responses = await Task.WhenAll(brokers.Select(broker =>
            client.Nodes.SendAsync<DescribeClusterResponse>(broker, request, deadline))).ConfigureAwait(false);
        return brokers.Zip(responses).Where(static pair => pair.Second.Response is not null)
            .ToDictionary(static pair => pair.First.Id, static pair => pair.Second.Response!);
    }

    /// <summary>The brokers that have answered when the status was read.</summary>
    public static IEnumerable<BrokerInfo> Responding(ClusterStatus cluster) => cluster.Brokers
        .Where(static broker => broker.State is BrokerState.Up or BrokerState.Fenced)
        .Select(static broker => new BrokerInfo(broker.Id, broker.Address!, broker.Rack));

    /// <summary>Why the brokers wait or refuse, by broker id.</summary>
    public static IReadOnlyList<ReportedReason> Reasons(IReadOnlyDictionary<int, DescribeClusterResponse> reports) =>
        [.. reports.OrderBy(static report => report.Key).SelectMany(static entry => Reasons(entry.Key, entry.Value))];

    public static IEnumerable<ReportedReason> Reasons(int broker, DescribeClusterResponse report) =>
        report.Reasons.Select(reason => new ReportedReason(broker, reason.Code, reason.Text)
        {
            Detail = reason.Detail,
            Topic = reason.Topic,
            Partition = reason.Partition < 0 ? null : reason.Partition,
            Group = reason.Group,
            TransactionalId = reason.TransactionalId,
            OtherTopic = reason.OtherTopic,
            Nodes = reason.Nodes,
            Count = reason.Count < 0 ? null : reason.Count,
            AgeMs = reason.AgeMs < 0 ? null : reason.AgeMs,
        });

    /// <summary>The changes, the oldest first. One that may be listed twice has a caveat.</summary>
    public static IReadOnlyList<NodeEvent> Events(IReadOnlyDictionary<int, DescribeClusterResponse> reports)
    {
        List<(NodeEvent Event, List<DescribeClusterResponse.ChangedPartition> Partitions)> all =
        [
            .. reports.SelectMany(static report => report.Value.RecentEvents.Select(candidate => (
                new NodeEvent(
                    DateTimeOffset.FromUnixTimeMilliseconds(candidate.TimeMs),
                    report.Key,
                    candidate.Kind,
                    candidate.BrokerId < 0 ? null : candidate.BrokerId,
                    candidate.Subject,
                    candidate.Text),
                candidate.Partitions))),
        ];

        // Earlier releases report no epochs.
        HashSet<(string, string)> inexact =
            [.. all.Where(static item => item.Partitions.Count == 0).Select(static item => KeyOf(item.Event))];
        return
        [
            .. Merge(all.Select(static item => item.Event).Where(report => inexact.Contains(KeyOf(report))))
                .Concat(PartitionEventMerger.Merge(all.Where(item => !inexact.Contains(KeyOf(item.Event)))))
                .OrderBy(static merged => merged.Time).TakeLast(EventsMax),
        ];

        static (string, string) KeyOf(NodeEvent report) => (report.Kind, report.Text.Split(':')[0]);
    }

    /// <summary>Of the reports of one change, keeps the longest: only the controller knows some reasons.</summary>
    internal static IReadOnlyList<NodeEvent> Merge(IEnumerable<NodeEvent> events)
    {
        List<(NodeEvent Event, HashSet<int> Reporters)> merged = [];
        foreach (NodeEvent next in events.OrderBy(static candidate => candidate.Time))
        {
            int same = merged.FindIndex(known => next.Time - known.Event.Time < SameEventWithin
                && !known.Reporters.Contains(next.Reporter)
                && IsSame(known.Event, next));
            if (same < 0)
            {
                merged.Add((next, [next.Reporter]));
                continue;
            }

            (NodeEvent first, HashSet<int> reporters) = merged[same];
            reporters.Add(next.Reporter);
            merged[same] = (next.Text.Length > first.Text.Length ? next with { Time = first.Time } : first, reporters);
        }

        // A broker that was paused or cut off records a change when it learns of it. So two similar events are known
        // to be two changes only if one broker has reported both.
        List<(NodeEvent Event, HashSet<int> Reporters)> distinct = [];
        List<NodeEvent> result = [];
        foreach ((NodeEvent report, HashSet<int> reporters) in merged)
        {
            if (report.Kind is not ("rebalance" or "disk")
                && distinct.Exists(known => !known.Reporters.Overlaps(reporters) && MayOverlap(known.Event, report)))
            {
                result.Add(report with { Caveat = $"may be broker {report.Reporter}'s late report of an older event" });
                continue;
            }

            distinct.Add((report, reporters));
            result.Add(report);
        }

        return result;
    }

    /// <summary>A subject names only the first few partitions.</summary>
    private static bool MayOverlap(NodeEvent one, NodeEvent other) =>
        one.Text.Split(':')[0] == other.Text.Split(':')[0]
        && ((one.Subject + other.Subject).Contains(" more partitions", StringComparison.Ordinal)
            || one.Subject.Split(", ").Intersect(other.Subject.Split(", ")).Any());

    private static bool IsSame(NodeEvent one, NodeEvent other) =>
        one.Subject == other.Subject && one.Text.Split(':')[0] == other.Text.Split(':')[0];
}
