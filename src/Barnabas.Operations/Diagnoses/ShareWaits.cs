using Barnabas.Kernel;
using Barnabas.Protocol;
using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>What the partitions of a share group wait for, other than its members. Pure.</summary>
internal sealed class ShareWaits(GroupSample sample)
{
    /// <summary>A write of dead letters that takes longer is reported like one that has failed.</summary>
    private const long SlowWriteMs = 3_000;

    private readonly ILookup<TopicPartition, ReportedReason> _deadLetters = sample.Reasons
        .Where(
            static reason => reason.Code is GroupReasonCodes.DeadLettersWaiting or GroupReasonCodes.DeadLettersBlocking)
        .ToLookup(IdOf);

    private readonly ReportedReason[] _states =
        [.. sample.Reasons.Where(static reason => reason.Code == GroupReasonCodes.StateWaiting)];

    private readonly ReportedReason[] _stalls = [.. sample.Reasons.Where(reason => IsCurrentStall(sample, reason))];

    /// <summary>The partitions whose progress cannot be stored or reported.</summary>
    public IEnumerable<TopicPartition> WithoutState => _states.Select(IdOf).Concat(sample.ShareErrors.Keys);

    public IEnumerable<TopicPartition> WithFailedFetch => _stalls.Select(IdOf);

    public bool HasDeadLetters(TopicPartition partition) => _deadLetters.Contains(partition);

    /// <summary>True if failing fetches or the dead-letter topic, and not the members, cause this lag.</summary>
    public bool Explains(TopicPartition partition, long lag) =>
        Array.Exists(_stalls, stall => IdOf(stall) == partition)
        || _deadLetters[partition].Any(reason =>
            reason.Code == GroupReasonCodes.DeadLettersBlocking || lag - reason.Count <= GroupLag.Negligible);

    public IEnumerable<HealthFinding> Findings() =>
        [.. OfState(), .. OfStateTopic(), .. OfStalls(), .. OfDeadLetters()];

    private static TopicPartition IdOf(ReportedReason reason) => new(reason.Topic ?? "", reason.Partition ?? -1);

    /// <summary>A leader reports a failed fetch until the next one, even if the offsets have been changed.</summary>
    private static bool IsCurrentStall(GroupSample sample, ReportedReason reason)
    {
        if (reason.Code is not (GroupReasonCodes.StateMissing or GroupReasonCodes.LogDamaged))
        {
            return false;
        }

        TopicPartition partition = IdOf(reason);
        if (sample.Positions.TryGetValue(partition, out long start))
        {
            return reason.Code == GroupReasonCodes.LogDamaged && start <= reason.Count;
        }

        return sample.OffsetsProblem is not null
            || sample.WithoutStart.Contains(partition)
            || sample.Group.Members.Any(member => member.Assignment.Contains(partition));
    }

    private static string Of(PartitionStatus[] partitions) =>
        partitions.Length > 0 ? $" in {Partitions(partitions)}" : "";

    private static Remedy Why(string topic) =>
        new(RemedyKind.Diagnose, $"Run: barnabas why --topic {topic}") { Topic = topic };

    private static Remedy Reach(int[] brokers, string target) => new(
        RemedyKind.CheckNetwork,
        $"Check that {Nodes("broker", brokers)} {Verb(brokers.Length, "reaches", "reach")} {target}")
    {
        Nodes = brokers,
    };

    private IEnumerable<HealthFinding> OfStateTopic() =>
        sample.Group.Type != GroupSample.Share ? []
        : !WithoutState.Any() && sample.OffsetsProblem is null
            ? NodeChecks.MissingTopics(sample.Cluster, GroupSample.StateTopic)
        : PartitionChecks.Replication(
                sample.Cluster,
                [.. sample.Cluster.Partitions().Where(partition => partition.Topic == GroupSample.StateTopic)])
            .Where(static finding => finding.Severity == Severity.Critical)
            .Concat(NodeChecks.MissingTopics(sample.Cluster, GroupSample.StateTopic))
            .Concat(NodeChecks.FailedCoordinators(sample.Cluster, GroupSample.StateTopic));

    private IEnumerable<HealthFinding> OfState()
    {
        foreach (IGrouping<int, ReportedReason> same in _states.GroupBy(static reason => reason.Reporter))
        {
            PartitionStatus[] partitions = Find(same.Select(IdOf));
            yield return HealthFinding.Of(
                Severity.Critical,
                GroupReasonCodes.StateWaiting,
                $"Broker {same.Key} cannot read or store its progress{Of(partitions)}",
                same.First().Text,
                Why(GroupSample.StateTopic),
                Reach([same.Key], "the other brokers")).About(partitions);
        }

        foreach (var same in sample.ShareErrors.ExceptBy(_states.Select(IdOf), static entry => entry.Key)
            .GroupBy(static entry => entry.Value, static entry => entry.Key))
        {
            PartitionStatus[] partitions = Find(same);
            yield return HealthFinding.Of(
                Severity.Warning,
                "not-checked",
                $"Its progress{Of(partitions)} is unknown",
                $"its coordinator answers with {same.Key}",
                new Remedy(RemedyKind.Diagnose, "Run: barnabas cluster health")).About(partitions);
        }
    }

    private IEnumerable<HealthFinding> OfStalls()
    {
        foreach (var same in _stalls.GroupBy(static stall => (stall.Code, stall.Topic, stall.Text)))
        {
            PartitionStatus[] partitions = Find(same.Select(IdOf));
            string topic = same.Key.Topic ?? "TOPIC";
            string ids = string.Join(',', same.Select(static stall => stall.Partition).Order());
            yield return HealthFinding.Of(
                Severity.Critical,
                same.Key.Code,
                $"Its last fetch{Of(partitions)} failed, "
                + $"{Milliseconds(same.Min(static stall => stall.AgeMs ?? 0))} ago",
                same.Key.Text,
                same.Key.Code == GroupReasonCodes.StateMissing
                    ? [Reset(topic, ids)]
                    : [Why(topic), ChangeLeader(topic), SkipDamage(topic, ids)]).About(partitions);
        }
    }

    private Remedy Reset(string topic, string partitions) => new(
        RemedyKind.ResetOffsets,
        "If fetches still fail, stop the members and deliver the log again, also what was processed: "
        + $"{ResetCommand(topic, partitions)} --to-earliest --execute")
    {
        Group = sample.Group.GroupId,
        Topic = topic,
    };

    private static Remedy ChangeLeader(string topic) => new(
        RemedyKind.Diagnose,
        "Stop the leader's broker, so that another replica takes over, and check its files with barnabas fsck. After "
        + "the restart, a deleted file is skipped")
    {
        Topic = topic,
    };

    private Remedy SkipDamage(string topic, string partitions) => new(
        RemedyKind.ResetOffsets,
        "Otherwise find the first intact batch after the damage with barnabas dump-log, stop the members, and "
        + $"continue at its base offset: {ResetCommand(topic, partitions)} --to-offset OFFSET --execute")
    {
        Group = sample.Group.GroupId,
        Topic = topic,
        Loses = "the records before that offset that the group has not processed yet",
    };

    private string ResetCommand(string topic, string partitions) =>
        $"barnabas share-groups --reset-offsets --group {Quoted(sample.Group.GroupId)} --topic {topic}:{partitions}";

    private IEnumerable<HealthFinding> OfDeadLetters() => _deadLetters.SelectMany(static all => all)
        .GroupBy(static reason =>
            (reason.Code, reason.OtherTopic, reason.Detail, reason.Text, IsRecent: reason.AgeMs < SlowWriteMs))
        .Select(same => DeadLetters([.. same], same.Key.IsRecent));

    private PartitionStatus[] Find(IEnumerable<TopicPartition> ids) =>
        [.. sample.Cluster.Partitions().IntersectBy(ids, static partition => partition.Id)];

    private HealthFinding DeadLetters(ReportedReason[] same, bool isRecent)
    {
        ReportedReason first = same[0];
        PartitionStatus[] partitions = Find(same.Select(IdOf));
        string topic = $"dead-letter topic{(string.IsNullOrEmpty(first.OtherTopic) ? "" : $" {first.OtherTopic}")}";
        long count = same.Sum(static reason => reason.Count ?? 0);
        string records = Count(count, "record") + (partitions.Length > 0 ? $" of {Partitions(partitions)}" : "");
        if (isRecent)
        {
            return HealthFinding.Of(
                Severity.Info,
                GroupReasonCodes.DeadLettersWaiting,
                $"Its {topic} is about to get {records}",
                first.Text,
                new Remedy(RemedyKind.Wait, "Wait a moment")).About(partitions);
        }

        bool stops = first.Code == GroupReasonCodes.DeadLettersBlocking;
        int[] reporters = [.. same.Select(static reason => reason.Reporter).Distinct()];
        Remedy[] steps = first switch
        {
            { Detail: not null } =>
            [
                new(RemedyKind.Diagnose, "Correct that, and they are written") { Topic = first.OtherTopic },
                Reach(reporters, "its leader, if the error is one of the network"),
            ],
            { AgeMs: not null, OtherTopic: { } name } => [Why(name), Reach(reporters, "its leader")],
            _ => [new(RemedyKind.GrantPermission, "Repeat this with Describe on the cluster and on that topic")],
        };
        Remedy giveUp = new(
            RemedyKind.ChangeGroupConfig,
            "To give them up instead, delete the group's setting errors.deadletterqueue.topic.name")
        {
            Group = sample.Group.GroupId,
            Loses = $"the {Count(count, "waiting dead letter")}, and later ones",
        };
        return HealthFinding.Of(
            stops ? Severity.Critical : Severity.Warning,
            GroupReasonCodes.DeadLettersWaiting,
            $"Its {topic} does not take {records}"
            + (stops ? ", and so many wait that no new records are delivered" : "; other records are delivered"),
            first.Detail ?? first.Text,
            [.. steps, giveUp]).About(partitions);
    }
}
