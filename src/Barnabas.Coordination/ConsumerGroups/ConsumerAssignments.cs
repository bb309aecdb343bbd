namespace Barnabas.Coordination;

/// <summary>Chooses the assignor of a consumer group, and has it compute the target assignments.</summary>
internal sealed class ConsumerAssignments(GroupShardContext context)
{
    private readonly TargetAssignments<ConsumerMember, AssignedPartitions> _targets =
        new(context, context.Options.ConsumerConfig);

    /// <inheritdoc cref="TargetAssignments{TMember,TTarget}.IsDue"/>
    public bool IsDue(ConsumerGroup group, int epoch, CoordinatorTime now) => _targets.IsDue(group, epoch, now);

    /// <summary>Returns the target of the changed member, and the epoch of the target assignment.</summary>
    /// <param name="epoch">The epoch of the group after the change.</param>
    public (int Epoch, AssignedPartitions Target) Update(
        MemberChange change, int epoch, List<CoordinatorRecord> records, CoordinatorTime now)
    {
        ConsumerGroup group = change.Group;
        if (!IsDue(group, epoch, now))
        {
            return (group.AssignmentEpoch, group.Target(change.FormerId));
        }

        IGroupAssignor assignor = AssignorNameOf(change) == "range" ? new RangeAssignor() : new UniformAssignor();
        var assignment = new Assignment(change, assignor, new AssignorTopics(context.Topics));
        return _targets.Compute(group, epoch, (change.After, change.FormerId), assignment, records, now);
    }

    /// <summary>The assignor that most members prefer, or the default one.</summary>
    public string AssignorNameOf(ConsumerGroup group) =>
        group.Assignors.MostWanted() ?? context.Options.ConsumerAssignors[0];

    /// <summary>True if the change makes another assignor the most wanted one.</summary>
    public bool ChangesAssignor(MemberChange change) =>
        change.After.Assignor != change.Before.Assignor && AssignorNameOf(change) != AssignorNameOf(change.Group);

    private string AssignorNameOf(MemberChange change)
    {
        var wanted = new SubscriberCounts();
        foreach (ConsumerMember member in change.Members())
        {
            if (member.Assignor is not null)
            {
                wanted.Add(member.Assignor, 1);
            }
        }

        return wanted.MostWanted() ?? context.Options.ConsumerAssignors[0];
    }

    private sealed class Assignment(MemberChange change, IGroupAssignor assignor, AssignorTopics topics)
        : IAssignment<ConsumerMember, AssignedPartitions>
    {
        private readonly Dictionary<string, ResolvedPattern> _patterns =
            new(change.Group.Patterns, StringComparer.Ordinal);

        private readonly int _memberCount = change.Group.Members.Count + 1;
        private readonly HashSet<string> _names = change.Group.SubscriptionAfter([change.Before], change.After).Topics;

        public string Name => assignor.Name;

        public long Size => topics.SizeOf(_names, _memberCount);

        public AssignedPartitions[] Assign(IReadOnlyList<ConsumerMember> members, AssignedPartitions[] previous) =>
            assignor.Assign(
            [
                .. members.Select((member, place) => new AssignorMember(
                    member.Id,
                    member.InstanceId,
                    topics.Of(member.Topics, _patterns.GetValueOrDefault(member.Pattern)?.Topics),
                    previous[place])),
            ]);
    }
}
