using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Coordination;

/// <summary>
/// What the parts of consumer, share and streams groups have in common: replay, and the deadlines of members. Any
/// record can create its group, because compaction keeps only the last record of each key.
/// </summary>
internal abstract class EpochGroupParts<TGroup> : IGroupParts
    where TGroup : EpochGroup
{
    private readonly GroupDirectory _groups;

    protected EpochGroupParts(GroupShardContext context, Func<string, EpochGroupConfig> configOf)
    {
        _groups = context.Groups;
        Sessions = new MemberSessions<TGroup>(context, configOf, Expel);
    }

    protected MemberSessions<TGroup> Sessions { get; }

    public void Replay(CoordinatorRecord record)
    {
        RecordSubject subject = SubjectOf(record.Key);
        if (!_groups.TryFind(subject.GroupId, out TGroup? group))
        {
            if (record.IsTombstone)
            {
                return;
            }

            // There is no such group, or one of another kind without members.
            group = NewGroup(subject.GroupId);
            _groups.Put(group);
        }

        _groups.Change(group, () => Apply(group, record));
        if (record.IsTombstone && subject.MemberId is not null)
        {
            // Not before: if the tombstone cannot be written, the member still exists and needs its deadlines.
            Sessions.Forget(group.Id, subject.MemberId);
        }

        if (record.IsTombstone && subject.IsGroup)
        {
            _groups.Remove(group);
        }
    }

    public virtual void Resume(Group group, CoordinatorTime now) => Sessions.Resume((TGroup)group, now);

    public virtual void OnUnloaded(ErrorCode error) => Sessions.ForgetAll();

    protected abstract TGroup NewGroup(string groupId);

    protected abstract RecordSubject SubjectOf(IRecordMessage key);

    protected abstract void Apply(TGroup group, CoordinatorRecord record);

    /// <summary>Removes a member that has missed a deadline.</summary>
    protected abstract CoordinatorResult Expel(TGroup group, string memberId, string why, CoordinatorTime now);
}
