using Barnabas.Client;
using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>Explains why a group of any kind rebalances or lags. Pure.</summary>
internal static class GroupDiagnosis
{
    private const int FrequentRebalances = 5;

    private static readonly TimeSpan Recently = TimeSpan.FromMinutes(5);

    /// <summary>Null if the group's partition of <c>__consumer_offsets</c> has a working coordinator.</summary>
    /// <param name="cluster">With that topic.</param>
    public static Diagnosis? WithoutCoordinator(string group, ClusterStatus cluster)
    {
        if (NodeChecks.MissingTopics(cluster, GroupSample.OffsetsTopic).FirstOrDefault() is { } missing)
        {
            return new Diagnosis($"group {group}", [], [missing with { Severity = Severity.Critical }], []);
        }

        if (OffsetsPartition(group, cluster) is not { } partition)
        {
            return null;
        }

        if (cluster.FindBroker(partition.Leader ?? -1)?.State == BrokerState.Up)
        {
            HealthFinding[] failed = [.. NodeChecks.FailedCoordinators(cluster, partition.Topic, partition.Partition)];
            return failed.Length > 0 ? new Diagnosis($"group {group}", [], failed, []) : null;
        }

        HealthFinding finding = HealthFinding.Of(
            Severity.Critical,
            "group-without-coordinator",
            "It has no coordinator, so members can neither join nor commit",
            partition.Leader is { } leader
                ? $"broker {leader}, which leads {partition.Id}, does not answer"
                : $"{partition.Id} has no leader",
            Why(partition));
        return new Diagnosis($"group {group}", [], [finding.About([partition])], []);
    }

    /// <param name="last">The same as <paramref name="first"/> if the group was not watched.</param>
    public static Diagnosis Of(
        GroupSample first, GroupSample last, OpenTransactions transactions, IReadOnlyList<NodeEvent> events)
    {
        ShareWaits waits = new(last);
        GroupDescription group = last.Group;
        GroupLag lag = new(first, last, transactions, waits);
        List<string> facts =
        [
            $"A {group.Type} group in the state {group.State} with {Count(group.Members.Count, "member")}"
            + (group.Coordinator is { } coordinator ? $", coordinated by broker {coordinator.Id}" : ""),
            .. last.OffsetsProblem is null ? lag.Facts() : [],
        ];
        if (group is { LastRebalanceReason: { } reason, LastRebalanceTime: { } time })
        {
            facts.Add($"Last rebalance {Duration(last.Cluster.Time - time)} ago: {reason}");
        }

        if (group.Type == GroupSample.Share && !last.HasAllReasons)
        {
            facts.Add("Not every broker tells whether it has dropped records or waits for a dead-letter topic");
        }

        HealthFinding? refused = CommitsRefused(last) ?? CommitsDelayed(last) ?? GroupPositions.Unknown(last);
        HealthFinding[] findings =
        [
            .. Rebalancing(group, events),
            .. Restless(group, events, last.Cluster.Time),
            .. PartitionChecks.Replication(last.Cluster, [.. last.Partitions()])
                .Where(static finding => finding.Severity == Severity.Critical),
            .. SilentLeaders(last),
            .. StoreChecks.OfTopics(last.Cluster),
            .. LinkChecks.Followers(last.Partitions()),
            .. NodeChecks.CutOffLeaders(last.Cluster, last.Partitions()),
            .. (transactions with { Open = lag.Blocking }).Findings(last.Cluster),
            .. waits.Findings(),
            .. last.Pending.Select(offsets => offsets.Finding(last.Cluster, offsets.Ids.Any(lag.HasMovedIn))),
            .. ShareLossFindings.Of(group.GroupId, last.Reasons, last.Cluster),
            .. refused is null ? GroupPositions.Findings(last).Concat(lag.Findings()) : [refused],
        ];
        return new Diagnosis(
            $"group {group.GroupId}",
            facts,
            [.. findings.OrderByDescending(static finding => finding.Severity)],
            events)
        {
            Transactions = lag.Blocking,
        };
    }

    /// <summary>Such as <c>billing-1 on 10.0.0.7</c>.</summary>
    public static string NameOf(GroupMemberDescription member) =>
        $"{member.GroupInstanceId ?? member.ClientId} on {member.ClientHost.TrimStart('/')}";

    private static PartitionStatus? OffsetsPartition(string group, ClusterStatus cluster)
    {
        // Java's String.hashCode, and Kafka's Utils.abs.
        int hash = group.Aggregate(0, static (sum, character) => unchecked((31 * sum) + character));
        return cluster.Topics
            .FirstOrDefault(static topic => topic.Name == GroupSample.OffsetsTopic)?.Partitions is { } all
            ? all[(hash == int.MinValue ? 0 : Math.Abs(hash)) % all.Count]
            : null;
    }

    private static Remedy Why(PartitionStatus partition) => new(
        RemedyKind.Diagnose, $"Run: barnabas why --topic {partition.Topic} --partition {partition.Partition}")
    {
        Topic = partition.Topic,
        Partition = partition.Partition,
    };

    /// <summary>Then the offsets of the group say nothing about its members.</summary>
    private static HealthFinding? CommitsRefused(GroupSample sample) =>
        OffsetsPartition(sample.Group.GroupId, sample.Cluster) is { } partition
        && PartitionChecks.Replication(sample.Cluster, [partition])
            .FirstOrDefault(static finding => finding.Severity == Severity.Critical) is { } trouble
            ? HealthFinding.Of(
                Severity.Critical,
                "group-coordinator-impaired",
                $"Its coordinator cannot write to {partition.Id}, so members can neither join nor commit",
                trouble.Cause,
                trouble.Remedies).About([partition]) with
            {
                Nodes = trouble.Nodes,
                IsInferred = trouble.IsInferred,
            }
            : null;

    private static HealthFinding? CommitsDelayed(GroupSample sample) =>
        OffsetsPartition(sample.Group.GroupId, sample.Cluster) is { } partition
            ? LinkChecks.Followers([partition]).FirstOrDefault()
            : null;

    private static IEnumerable<HealthFinding> SilentLeaders(GroupSample sample) =>
        from partition in sample.Partitions()
        let leader = sample.Cluster.FindBroker(partition.Leader ?? -1)
        where leader is not null
        group partition by ReplicaTrouble.OfProcess(leader) into led
        where led.Key is not null
        select PartitionChecks.NotServed(led.Key, [.. led]);

    private static IEnumerable<HealthFinding> Rebalancing(GroupDescription group, IReadOnlyList<NodeEvent> events)
    {
        string[] awaited =
        [
            .. group.Members.Where(member => member.Epoch >= 0 && member.Epoch < group.TargetAssignmentEpoch)
                .Select(NameOf),
        ];
        (string Summary, RemedyKind Kind, string Step)? state = group.State switch
        {
            "PreparingRebalance" => (
                "It is rebalancing, and waits for all members to join again",
                RemedyKind.CheckClient,
                "A member joins when it next polls, or is removed after max.poll.interval.ms. Look for one that is "
                + "busy or stuck"),
            "CompletingRebalance" => (
                "It is rebalancing, and waits for the assignment from the member that leads it",
                RemedyKind.CheckClient,
                "If this lasts, look at the assignor and the log of that member"),
            "Assigning" => (
                "It is rebalancing, and the coordinator computes the assignment",
                RemedyKind.ReadLog,
                "If this lasts, read the log of the coordinator"),
            "Reconciling" when awaited.Length > 0 => (
                $"It is rebalancing, and waits for {Names(awaited)} to take the new assignment",
                RemedyKind.CheckClient,
                "A member gives up partitions when it next polls. Check whether it is busy or stuck"),
            "Reconciling" => (
                "It is rebalancing, and members are taking over partitions",
                RemedyKind.Wait,
                "This ends with their next heartbeats"),
            "NotReady" => (
                "It is not ready: topics of its topology are missing, or have unsuitable numbers of partitions",
                RemedyKind.CreateTopic,
                "Create the source topics; the log of the application names them"),
            _ => null,
        };
        if (state is var (summary, kind, step))
        {
            yield return HealthFinding.Of(
                Severity.Warning,
                "group-rebalancing",
                summary,
                group.LastRebalanceReason ?? (events.Count > 0 ? events[^1].Text : "the coordinator does not tell"),
                new Remedy(kind, step)
                {
                    Group = group.GroupId,
                    Nodes = kind == RemedyKind.ReadLog && group.Coordinator is { } broker ? [broker.Id] : [],
                });
        }
    }

    private static IEnumerable<HealthFinding> Restless(
        GroupDescription group, IReadOnlyList<NodeEvent> events, DateTimeOffset now)
    {
        NodeEvent[] recent = [.. events.Where(happened => now - happened.Time < Recently)];
        if (recent.Length >= FrequentRebalances)
        {
            // The other members of a share group do not stop when one joins or leaves.
            bool isHarmless = group.Type == GroupSample.Share && Array.TrueForAll(recent, static candidate =>
                candidate.Text.EndsWith(" joined", StringComparison.Ordinal)
                || candidate.Text.EndsWith(" left", StringComparison.Ordinal)
                || candidate.Text.EndsWith(" were initialized", StringComparison.Ordinal));
            yield return HealthFinding.Of(
                isHarmless ? Severity.Info : Severity.Warning,
                "group-restless",
                $"It has rebalanced {recent.Length} times in the last {Duration(Recently)}",
                $"the recent events have each reason; the last was: {recent[^1].Text}",
                ForStableMembers(group));
        }
    }

    /// <summary>Only members of a classic group choose their session timeout.</summary>
    private static Remedy[] ForStableMembers(GroupDescription group)
    {
        Remedy session = new(
            RemedyKind.ChangeGroupConfig,
            $"If sessions time out, raise the group's {group.Type}.session.timeout.ms with 'barnabas configs', up to "
            + $"the brokers' group.{group.Type}.max.session.timeout.ms")
        {
            Group = group.GroupId,
        };
        Remedy poll = new(RemedyKind.ChangeClientConfig, "If members poll too rarely, raise max.poll.interval.ms");
        Remedy instance = new(RemedyKind.ChangeClientConfig, "If they restart, give each a group.instance.id");
        return group.Type switch
        {
            GroupSample.Share =>
            [
                new(RemedyKind.CheckClient, "Members may come and go, but records that one leaves unacknowledged are "
                    + "delivered again, and count towards share.delivery.count.limit"),
                session,
            ],
            "streams" => [poll, session],
            "consumer" => [poll, instance, session],
            _ =>
            [
                new(RemedyKind.ChangeClientConfig, "If members time out, raise max.poll.interval.ms or "
                    + "session.timeout.ms"),
                instance,
            ],
        };
    }
}
