namespace Barnabas.Coordination;

/// <summary>
/// The last rebalance of each group, classic or not, for those who describe it. Not in the log: a new coordinator
/// knows of no rebalance before its time.
/// </summary>
/// <param name="rebalanced">See <see cref="GroupCoordinatorOptions.Rebalanced"/>.</param>
internal sealed class LastRebalances(GroupDirectory groups, Action<string, string>? rebalanced)
{
    /// <summary>Members can give any reason for leaving or joining.</summary>
    private const int WhyCharsMax = 300;

    /// <summary>So that a few groups are not looked through for each rebalance.</summary>
    private const int RemovedGroupsMax = 100;

    private readonly Dictionary<string, LastRebalance> _byGroup = new(StringComparer.Ordinal);

    public void Note(string groupId, string why, CoordinatorTime now)
    {
        if (_byGroup.Count > (2 * groups.Count) + RemovedGroupsMax)
        {
            foreach (string gone in _byGroup.Keys.Where(id => groups.Find(id) is null).ToList())
            {
                _byGroup.Remove(gone);
            }
        }

        string printable = Printable(why);
        _byGroup[groupId] = new LastRebalance(printable, now.UnixMilliseconds);
        rebalanced?.Invoke(groupId, printable);
    }

    /// <summary>Null if there was none since this node coordinates the group.</summary>
    public LastRebalance? Find(Group group) =>
        // A group that only stores offsets may have the id of a former one.
        group.ProtocolType is not null && _byGroup.TryGetValue(group.Id, out LastRebalance last) ? last : null;

    private static string Printable(string why) => string.Create(
        Math.Min(why.Length, WhyCharsMax),
        why,
        static (text, all) =>
        {
            for (int i = 0; i < text.Length; i++)
            {
                text[i] = char.IsControl(all[i]) ? ' ' : all[i];
            }
        });
}
