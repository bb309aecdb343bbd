using System.Diagnostics.CodeAnalysis;
using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// The groups of one partition. The set of groups is timeline state: if the first record of a group cannot be appended,
/// the group disappears, and readers see a group only when it is committed. The content of a classic group is not: it
/// changes immediately, and is written to the log when a generation has its assignment.
/// </summary>
/// <param name="offers">See <see cref="GroupCoordinatorOptions.Offers"/>.</param>
internal sealed class GroupDirectory(SnapshotRegistry registry, GroupCounters counters, Func<GroupKind, bool> offers)
{
    private readonly TimelineDictionary<string, Group> _groups = new(registry, StringComparer.Ordinal);

    public int Count => _groups.Count;

    /// <summary>
    /// True if the cluster does not offer groups of its kind at the moment. Then nothing is written under its id: it
    /// keeps its members and offsets for when the feature is enabled, here or in Apache Kafka.
    /// </summary>
    public bool IsReserved(Group group) => group.Kind is GroupKind.Share or GroupKind.Streams && !offers(group.Kind);

    public Group? Find(string groupId, long epoch = SnapshotRegistry.Latest) =>
        _groups.TryGetValue(groupId, out Group? group, epoch) ? group : null;

    /// <summary>Ignores groups of another type.</summary>
    public bool TryFind<TGroup>(ReadOnlySpan<char> groupId, [NotNullWhen(true)] out TGroup group)
        where TGroup : Group?
    {
        _groups.TryGetLatest(groupId, out Group? found);
        group = (found as TGroup)!;
        return group is not null;
    }

    /// <summary>Apache Kafka's message for an id that no group of this kind has.</summary>
    public string WhyNotFound(string groupId, GroupKind kind) => Find(groupId) is null
        ? $"Group {groupId} not found."
        : $"Group {groupId} is not a {Group.NameOf(kind)} group.";

    /// <summary>The first commit without a member id creates a group that only stores offsets.</summary>
    public Group FindOrCreate(ReadOnlySpan<char> groupId)
    {
        if (!TryFind(groupId, out Group? group))
        {
            group = new ClassicGroup(new string(groupId), stateSinceMs: null);
            Put(group);
        }

        return group;
    }

    /// <summary>True if the directory contains this instance, and not another group with the same id.</summary>
    public bool Holds(Group group) => ReferenceEquals(Find(group.Id), group);

    public void Put(Group group)
    {
        if (TryFind(group.Id, out Group? replaced))
        {
            replaced.CountIn(counters, -1);
        }

        _groups.Set(group.Id, group);
        group.CountIn(counters, 1);
    }

    public void Remove(Group group)
    {
        Invariant.That(Holds(group));
        _groups.Remove(group.Id);
        group.CountIn(counters, -1);
    }

    /// <summary>Applies a change that may affect the state of the group, and updates the counters.</summary>
    public void Change(Group group, Action change)
    {
        group.CountIn(counters, -1);
        change();
        group.CountIn(counters, 1);
    }

    /// <summary>
    /// The group was removed by the registry because its first record was not written. An empty group of another type
    /// may have reappeared.
    /// </summary>
    public void Forget(Group group)
    {
        Invariant.That(!Holds(group));
        group.CountIn(counters, -1);
        Find(group.Id)?.CountIn(counters, 1);
    }

    /// <summary>Ordered by id, so that results are reproducible.</summary>
    public List<Group> Sorted(long epoch = SnapshotRegistry.Latest)
    {
        var groups = new List<Group>(_groups.Count);
        foreach ((_, Group group) in _groups.Entries(epoch))
        {
            groups.Add(group);
        }

        groups.Sort(static (left, right) => string.CompareOrdinal(left.Id, right.Id));
        return groups;
    }
}
