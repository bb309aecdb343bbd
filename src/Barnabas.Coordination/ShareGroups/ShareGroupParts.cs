using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>Creates and connects the parts of a shard that handle share groups (KIP-932).</summary>
internal sealed class ShareGroupParts : EpochGroupParts<ShareGroup>
{
    public ShareGroupParts(GroupShardContext context)
        : base(context, context.Options.ShareConfig)
    {
        Changes = new ShareStateChanges(context);
        Heartbeats = new ShareHeartbeats(context, Changes, Sessions);
        Offsets = new ShareOffsets(context.Groups, context.Topics, Changes);
        Queries = new ShareGroupQueries(context.Groups, context.Topics, context.LastRebalances);
    }

    public ShareStateChanges Changes { get; }

    public ShareHeartbeats Heartbeats { get; }

    public ShareOffsets Offsets { get; }

    public ShareGroupQueries Queries { get; }

    protected override ShareGroup NewGroup(string groupId) => new(groupId);

    protected override RecordSubject SubjectOf(IRecordMessage key) => ShareGroupReplay.SubjectOf(key);

    protected override void Apply(ShareGroup group, CoordinatorRecord record) => ShareGroupReplay.Apply(group, record);

    protected override CoordinatorResult Expel(ShareGroup group, string memberId, string why, CoordinatorTime now) =>
        CoordinatorResult.Write(Heartbeats.Remove(group, group.Members[memberId], why, now), completion: null);
}
