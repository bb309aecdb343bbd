using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>Creates and connects the parts of a shard that handle consumer groups (KIP-848).</summary>
internal sealed class ConsumerGroupParts : EpochGroupParts<ConsumerGroup>
{
    private readonly TopicPatterns _patterns;
    private readonly ConsumerRemovals _removals;

    public ConsumerGroupParts(GroupShardContext context, Rebalances rebalances)
        : base(context, context.Options.ConsumerConfig)
    {
        GroupDirectory groups = context.Groups;
        GroupCoordinatorOptions options = context.Options;
        ICoordinatorTopics topics = context.Topics;
        _patterns = new TopicPatterns(groups, topics, options, context.Epochs, context.Events, context.Shard.Start);
        var targets = new ConsumerAssignments(context);
        Queries = new ConsumerGroupQueries(groups, targets, topics, context.LastRebalances);

        var protocol = new EmbeddedProtocol(topics);
        var updates = new ConsumerUpdates(topics, context.Epochs, _patterns, targets, Sessions);
        var upgrades = new GroupUpgrades(context.Subscribed, protocol, options);
        _removals = new ConsumerRemovals(context.Epochs, new GroupDowngrades(groups, rebalances, protocol, options));
        Heartbeats = new ConsumerHeartbeats(groups, upgrades, updates, _removals, Sessions, options, context.Entropy);
        ClassicJoins = new ClassicMemberJoins(groups, updates, _removals, Sessions, protocol, options, context.Entropy);
        ClassicRequests = new ClassicMemberRequests(context.Epochs, targets, _removals, Sessions, protocol);
    }

    public ConsumerHeartbeats Heartbeats { get; }

    public ConsumerGroupQueries Queries { get; }

    public ClassicMemberJoins ClassicJoins { get; }

    public ClassicMemberRequests ClassicRequests { get; }

    public void OnTopicsChanged() => _patterns.OnTopicsChanged();

    protected override ConsumerGroup NewGroup(string groupId) => new(groupId);

    protected override RecordSubject SubjectOf(IRecordMessage key) => ConsumerGroupReplay.SubjectOf(key);

    protected override void Apply(ConsumerGroup group, CoordinatorRecord record) =>
        ConsumerGroupReplay.Apply(group, record);

    protected override CoordinatorResult Expel(ConsumerGroup group, string memberId, string why, CoordinatorTime now) =>
        _removals.Remove(group, [group.Members[memberId]], why, completion: null, now);
}
