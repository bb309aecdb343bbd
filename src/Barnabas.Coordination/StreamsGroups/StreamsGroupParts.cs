using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>Creates and connects the parts of a shard that handle streams groups (KIP-1071).</summary>
internal sealed class StreamsGroupParts : EpochGroupParts<StreamsGroup>
{
    public StreamsGroupParts(GroupShardContext context)
        : base(context, context.Options.StreamsConfig)
    {
        var plans = new TopologyPlans(context);
        Heartbeats = new StreamsHeartbeats(context, plans, Sessions);
        Queries = new StreamsGroupQueries(context.Groups, plans, context.LastRebalances);
    }

    public StreamsHeartbeats Heartbeats { get; }

    public StreamsGroupQueries Queries { get; }

    protected override StreamsGroup NewGroup(string groupId) => Heartbeats.NewGroup(groupId);

    protected override RecordSubject SubjectOf(IRecordMessage key) => StreamsGroupReplay.SubjectOf(key);

    protected override void Apply(StreamsGroup group, CoordinatorRecord record) =>
        StreamsGroupReplay.Apply(group, record);

    protected override CoordinatorResult Expel(StreamsGroup group, string memberId, string why, CoordinatorTime now)
    {
        var records = new List<CoordinatorRecord>();
        Heartbeats.Remove(group, group.Members[memberId], why, records, now);
        return CoordinatorResult.Write(records, completion: null);
    }
}
