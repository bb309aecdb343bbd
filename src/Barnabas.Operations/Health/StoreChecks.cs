using Barnabas.Protocol;

namespace Barnabas.Operations;

/// <summary>Findings about the remote store of tiered storage. Pure.</summary>
internal static class StoreChecks
{
    private const string Unused = "keeping unused segments";

    private static readonly TimeSpan Urgent = TimeSpan.FromHours(1);

    public static IEnumerable<HealthFinding> Of(ClusterStatus cluster) =>
        [.. Describe(Reasons(cluster)), .. DescribeHidden([.. Hidden(cluster)])];

    /// <summary>Only if one of the topics that were read is tiered, or a reason names it.</summary>
    public static IEnumerable<HealthFinding> OfTopics(ClusterStatus cluster) =>
        cluster.Topics.Any(static topic => topic.RemoteBytes is not null)
            ? Describe(Reasons(cluster)).Concat(DescribeHidden(
                [.. Hidden(cluster).Where(reason => cluster.Topics.Any(topic => topic.Name == reason.OtherTopic))]))
            : Describe(Reasons(cluster).Where(reason => cluster.Topics.Any(topic => topic.Name == reason.OtherTopic)));

    private static IEnumerable<ReportedReason> Hidden(ClusterStatus cluster) => cluster.Brokers
        .SelectMany(static broker => broker.Reasons)
        .Where(static reason => reason.Code == ReasonCodes.RemoteRecordsHidden)
        .OrderBy(static reason => reason.Text, StringComparer.Ordinal);

    private static IEnumerable<HealthFinding> DescribeHidden(ReportedReason[] reasons)
    {
        if (reasons.Length == 0)
        {
            yield break;
        }

        string[] partitions = [.. reasons.Select(static reason => reason.Text).Distinct()];
        int[] nodes = [.. reasons.Select(static reason => reason.Reporter).Distinct().Order()];
        Remedy remedy = new(
            RemedyKind.CheckRemoteStore,
            "Copy the segments that you need from the store, before the log start passes them. Then accept the loss; "
            + "the log of each leader names the object")
        {
            Nodes = nodes,
        };
        yield return HealthFinding.Of(
            Severity.Warning,
            "remote-records-hidden",
            $"The remote store has records that consumers of {Wording.Names(partitions)} cannot read",
            reasons[0].Detail ?? "the offsets are in the broker's log",
            remedy) with
        {
            Nodes = nodes,
            Partitions = [.. partitions.Take(HealthFinding.PartitionsMax)],
            PartitionCount = partitions.Length,
        };
    }

    private static IEnumerable<ReportedReason> Reasons(ClusterStatus cluster) => cluster.Brokers
        .SelectMany(static broker => broker.Reasons)
        .Where(static reason => reason.Code == ReasonCodes.RemoteStoreFailing);

    private static IEnumerable<HealthFinding> Describe(IEnumerable<ReportedReason> reasons) =>
        from reason in reasons
        group reason by reason.Text into same
        let nodes = same.Select(static reason => reason.Reporter).Distinct().ToArray()
        let worst = same.MinBy(static reason => reason.Count ?? long.MaxValue)!
        let others = same.Select(static reason => reason.OtherTopic).OfType<string>()
            .Where(topic => same.Key == Unused && topic != worst.OtherTopic).Distinct().ToArray()
        let age = TimeSpan.FromMilliseconds(same.Max(static reason => reason.AgeMs ?? 0))
        select HealthFinding.Of(
            worst.Count < Urgent.TotalSeconds ? Severity.Critical : Severity.Warning,
            "remote-store-failing",
            $"The remote store has been {same.Key} on {Wording.Nodes("broker", nodes)} for {Wording.Duration(age)}"
            + (worst.Count is { } seconds
                ? $"; at this rate a disk of broker {worst.Reporter} is full in "
                    + Wording.Duration(TimeSpan.FromSeconds(seconds))
                : ""),
            (worst.Detail?.TrimEnd('.') ?? "the error is in the broker's log")
            + (others.Length > 0 ? $"; likewise for {Wording.Names(others)}" : ""),
            new Remedy(RemedyKind.CheckRemoteStore, AdviceFor(same.Key))
            {
                Nodes = nodes,
            }) with
        {
            Nodes = nodes,
        };

    private static string AdviceFor(string? state) => state switch
    {
        "missing backups" => "Fix that cause. Meanwhile writes go on, but a restore may lack them",
        "holding a backup of unknown age" =>
            "Check the controllers, and the connection to them. Meanwhile a restore prints the last confirmed time",
        Unused =>
            "Set that key, and keep it until the objects are gone. Those that a restore has inherited always stay",
        "failing reads" or "returning damaged data" or "missing segments" =>
            "Fix that cause. Put a missing or damaged object back. The last resort is delete-records, which deletes "
            + "all records below its offset, on all replicas, in remote storage and in the backup",
        "failing deletions" => "Fix that cause. Meanwhile expired segments stay in the store",
        _ => "Fix that cause. Meanwhile writes go on, and segments stay on the disks until they are uploaded",
    };
}
