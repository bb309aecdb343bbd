using System.Diagnostics.CodeAnalysis;

namespace Barnabas.Coordination;

/// <summary>An <see cref="EpochGroup"/> with its members and their target assignments.</summary>
/// <param name="noTarget">The empty assignment.</param>
internal abstract class EpochGroup<TMember, TTarget>(string id, TTarget noTarget) : EpochGroup(id)
    where TMember : EpochMember
    where TTarget : class
{
    private readonly Dictionary<string, TMember> _members = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TTarget> _targets = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _staticMembers = new(StringComparer.Ordinal);

    public IReadOnlyDictionary<string, TMember> Members => _members;

    public sealed override IReadOnlyCollection<EpochMember> AllMembers => _members.Values;

    public sealed override EpochMember? FindMember(ReadOnlySpan<char> memberId) =>
        TryGetMember(memberId, out TMember? member) ? member : null;

    public bool TryGetMember(string memberId, [MaybeNullWhen(false)] out TMember member) =>
        _members.TryGetValue(memberId, out member);

    public bool TryGetMember(ReadOnlySpan<char> memberId, [MaybeNullWhen(false)] out TMember member) =>
        _members.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(memberId, out member);

    public TMember? StaticMember(string? instanceId) => instanceId is null ? null : StaticMember(instanceId.AsSpan());

    public TMember? StaticMember(ReadOnlySpan<char> instanceId) =>
        _staticMembers.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(instanceId, out string? memberId)
            ? _members[memberId]
            : null;

    /// <summary>What the member should have.</summary>
    public TTarget Target(string memberId) => _targets.GetValueOrDefault(memberId) ?? noTarget;

    /// <summary>False if no assignment was computed for the member yet.</summary>
    public bool HasTarget(string memberId) => _targets.ContainsKey(memberId);

    /// <summary>The record that sets the target assignment of a member.</summary>
    public abstract CoordinatorRecord TargetRecord(string memberId, TTarget target);

    public abstract bool IsSameTarget(TTarget left, TTarget right);

    /// <summary>Adds or replaces a member.</summary>
    public void Put(TMember member)
    {
        Remove(member.Id);
        _members.Add(member.Id, member);
        if (member.InstanceId is not null)
        {
            _staticMembers[member.InstanceId] = member.Id;
        }

        CountMember(member, 1);
        Index(member, 1);
    }

    public void Remove(string memberId)
    {
        if (!_members.Remove(memberId, out TMember? member))
        {
            return;
        }

        if (member.InstanceId is not null && _staticMembers.GetValueOrDefault(member.InstanceId) == memberId)
        {
            _staticMembers.Remove(member.InstanceId);
        }

        CountMember(member, -1);
        Index(member, -1);
    }

    /// <param name="target">Null to remove it.</param>
    public void SetTarget(string memberId, TTarget? target)
    {
        if (target is null)
        {
            _targets.Remove(memberId);
        }
        else
        {
            _targets[memberId] = target;
        }
    }

    /// <summary>Updates what the group derives from its members. A changed member is removed and added again.</summary>
    /// <param name="change">1 for a member that was added, -1 for one that was removed.</param>
    protected abstract void Index(TMember member, int change);
}
