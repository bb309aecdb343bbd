using System.Globalization;
using static Barnabas.Protocol.StreamsGroupMetadataValue;

namespace Barnabas.Coordination;

/// <summary>
/// Handles an accepted heartbeat of a member that joins or stays: starts a rebalance if one is needed, has the target
/// assignment computed, and moves the member towards it. The records change the group when they are replayed.
/// </summary>
internal sealed class StreamsUpdates(GroupShardContext context, MemberSessions<StreamsGroup> sessions)
{
    private readonly TargetAssignments<StreamsMember, AssignedTasks> _targets =
        new(context, context.Options.StreamsConfig);

    /// <param name="hash">The hash of the plan's topics.</param>
    public StreamsProgress Update(
        StreamsMemberChange change,
        TopologyPlan plan,
        long hash,
        StreamsGroupConfig config,
        List<CoordinatorRecord> records,
        CoordinatorTime now)
    {
        StreamsGroup group = change.Group;
        if (change.IsNew || !change.After.HasSameMetadata(change.Before))
        {
            records.Add(StreamsGroupRecords.Member(group.Id, change.After));
        }

        int epoch = RaiseEpoch(change, plan, hash, config, records, now);
        int delayMs = InitialDelayMs(group, config, now);
        (int targetEpoch, AssignedTasks target) = delayMs == 0 && _targets.IsDue(group, epoch, now)
            ? _targets.Compute(
                group, epoch, (change.After, change.FormerId), Assignment(change, plan, config, now), records, now)
            : (group.AssignmentEpoch, group.Target(change.FormerId));

        StreamsMember next = new TaskReconciliation(change, targetEpoch, target).Advance();
        if (!next.HasSameAssignment(change.After))
        {
            records.Add(StreamsGroupRecords.Assignment(group.Id, next));
            sessions.AwaitRevocation(group, next, now);
        }

        sessions.Renew(group, next, now);
        return new StreamsProgress(
            next, epoch, delayMs, IsDeferred: targetEpoch < epoch && !_targets.IsComputing(group));
    }

    /// <summary>Returns the epoch of the group after these records.</summary>
    private int RaiseEpoch(
        StreamsMemberChange change,
        TopologyPlan plan,
        long hash,
        StreamsGroupConfig config,
        List<CoordinatorRecord> records,
        CoordinatorTime now)
    {
        StreamsGroup group = change.Group;
        int validated = plan.Problem is null ? plan.Topology.Epoch : -1;
        List<LastAssignmentConfig> configs = AssignmentConfigs(config);
        string? why = change.IsNew ? $"member {change.After.Id} joined"
            : !change.After.HasSamePlacement(change.Before) ? $"member {change.After.Id} changed its process or tags"
            : hash != group.MetadataHash || validated != group.Metadata.ValidatedTopologyEpoch
                ? $"topics of its topology have changed{(plan.Problem is { } problem ? $": {problem.Detail}" : "")}"
            : !Pairs(configs).SequenceEqual(Pairs(group.Metadata.LastAssignmentConfigs ?? []))
                ? "its configuration has changed"
            : HasCaughtUp(change, config, now) ? $"a warm-up task of member {change.After.Id} has caught up"
            : null;
        if (why is null)
        {
            return group.Epoch;
        }

        int epoch = context.Epochs.Next(group, why, now);
        records.Add(StreamsGroupRecords.Group(group, epoch, hash, validated, configs));
        return epoch;

        static IEnumerable<(string, string)> Pairs(List<LastAssignmentConfig> configs) =>
            configs.Select(static candidate => (candidate.Key, candidate.Value));
    }

    /// <summary>With the names and in the order of Apache Kafka, so that a move does not cause a rebalance.</summary>
    private static List<LastAssignmentConfig> AssignmentConfigs(StreamsGroupConfig config)
    {
        string replicas = config.StandbyReplicas.ToString(CultureInfo.InvariantCulture);
        List<LastAssignmentConfig> configs = [new() { Key = "num.standby.replicas", Value = replicas }];
        if (config.RackAwareTags.Count > 0)
        {
            configs.Add(new() { Key = "rack.aware.assignment.tags", Value = string.Join(',', config.RackAwareTags) });
        }

        return configs;
    }

    /// <summary>What is left of the delay that the first member starts. Members ask again when it ends.</summary>
    private static int InitialDelayMs(StreamsGroup group, StreamsGroupConfig config, CoordinatorTime now)
    {
        if (group.IsEmpty)
        {
            group.DelayedUntil = now.Monotonic + TimeSpan.FromMilliseconds(config.InitialRebalanceDelayMs);
        }

        return group.DelayedUntil is { } end && end > now.Monotonic
            ? (int)Math.Ceiling((end - now.Monotonic).TotalMilliseconds)
            : 0;
    }

    private static TaskAssignment Assignment(
        StreamsMemberChange change, TopologyPlan plan, StreamsGroupConfig config, CoordinatorTime now) => new(
        plan.Tasks,
        change.Group.Members.Keys.Union([change.After.Id]).ToDictionary(static id => id, change.Group.Reports.Of),
        config.StandbyReplicas,
        Warmups(change.Group, config, now));

    private static bool HasCaughtUp(StreamsMemberChange change, StreamsGroupConfig config, CoordinatorTime now)
    {
        (StreamsGroup group, StreamsMember member) = (change.Group, change.After);
        return member.IsReconciledTo(group.Epoch) && member.Assigned.Items.Any(task => task.Role == TaskRole.Warmup
            && !Warmups(group, config, now).MustWarmUp(
                new TaskAssignorMember(member.ProcessId, member.Assigned, group.Reports.Of(member.Id)), task.Id));
    }

    private static WarmupRules Warmups(StreamsGroup group, StreamsGroupConfig config, CoordinatorTime now) => new(
        config.WarmupReplicas,
        config.AcceptableRecoveryLag,
        IsOverdue: now.UnixMilliseconds - group.AssignedAtMs > 2L * config.TaskOffsetIntervalMs);
}
