using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>
/// The ACLs of a metadata image by resource name. A check takes time in proportion to the length of the name, hardly
/// depends on the number of ACLs, and allocates nothing. Immutable.
/// </summary>
public sealed class AclIndex
{
    private const int TypeLimit = (int)ResourceType.User + 1;

    // By resource type. The literal name * applies to every name, so it is not in the tree.
    private readonly PatternNode[] _trees;
    private readonly PatternRules?[] _wildcards;
    private readonly bool _allowsRanges;

    private AclIndex(PatternNode[] trees, PatternRules?[] wildcards, bool allowsRanges) =>
        (_trees, _wildcards, _allowsRanges) = (trees, wildcards, allowsRanges);

    public static AclIndex Empty { get; } =
        new([.. Enumerable.Repeat(PatternNode.Empty, TypeLimit)], new PatternRules?[TypeLimit], allowsRanges: true);

    /// <summary>For ZooKeeper mode: a grant's host is compared as in <see cref="Kafka3Hosts"/>.</summary>
    internal static AclIndex EmptyWithoutRanges { get; } = new(Empty._trees, Empty._wildcards, allowsRanges: false);

    /// <summary>An index of ACLs that do not come from the metadata log.</summary>
    public static AclIndex Of(IEnumerable<AccessControlEntry> entries) =>
        Empty.With([], entries.Select(static entry => entry.ToRecord(Uuid.Zero)));

    /// <summary>Entries with the same resource pattern are adjacent.</summary>
    public IEnumerable<AccessControlEntry> Matching(AccessControlFilter filter) =>
        Candidates(filter).Select(static rule => rule.Entry).Where(filter.Matches);

    internal AclIndex With(IEnumerable<AccessControlEntryRecord> removed, IEnumerable<AccessControlEntryRecord> added)
    {
        PatternNode[] trees = [.. _trees];
        PatternRules?[] wildcards = [.. _wildcards];
        foreach (var pattern in removed.Select(static acl => (Acl: acl, IsAdded: false))
            .Concat(added.Select(static acl => (Acl: acl, IsAdded: true)))
            .Where(static change => change.Acl.ResourceType is >= 0 and < TypeLimit)
            .GroupBy(static change => (change.Acl.ResourceType, change.Acl.PatternType, change.Acl.ResourceName)))
        {
            (sbyte type, sbyte patternType, string name) = pattern.Key;
            HashSet<Uuid> gone = [.. pattern.Where(static item => !item.IsAdded).Select(static item => item.Acl.Id)];
            List<AclRule> come =
            [
                .. pattern.Where(static item => item.IsAdded)
                    .Select(item => new AclRule(item.Acl.Id, AccessControlEntry.Of(item.Acl), _allowsRanges)),
            ];
            bool isPrefixed = (PatternType)patternType == PatternType.Prefixed;
            if (!isPrefixed && name == AccessControlEntry.Wildcard)
            {
                wildcards[type] = PatternRules.Change(wildcards[type], gone, come);
                continue;
            }

            trees[type] = trees[type].With(Encoding.UTF8.GetBytes(name), node => isPrefixed
                ? node with { Prefixed = PatternRules.Change(node.Prefixed, gone, come) }
                : node with { Literal = PatternRules.Change(node.Literal, gone, come) });
        }

        return new AclIndex(trees, wildcards, _allowsRanges);
    }

    /// <summary>A rule that denies the operation, otherwise one that allows it; null if none applies.</summary>
    /// <param name="hasAcls">True if the resource has any ACL, for whomever.</param>
    internal AclRule? Find(Requester requester, Permission permission, ReadOnlySpan<byte> name, out bool hasAcls)
    {
        Search search = new(requester, permission.Operation);
        search.Add(_wildcards[(int)permission.Resource]);
        for (PatternNode? node = _trees[(int)permission.Resource]; node is not null; node = node.Descend(ref name))
        {
            search.Add(node.Prefixed);
            search.Add(name.IsEmpty ? node.Literal : null);
        }

        hasAcls = search.HasAcls;
        return search.Found;
    }

    /// <summary>
    /// A rule that allows the operation on some name or prefix for which it is not denied; null if there is none. The
    /// caller has checked the wildcard.
    /// </summary>
    internal AclRule? FindForAnyName(Requester requester, Permission permission)
    {
        Stack<PatternNode> nodes = new([_trees[(int)permission.Resource]]);
        while (nodes.TryPop(out PatternNode? node))
        {
            AclRule? rule = node.Prefixed?.Find(requester, permission.Operation);
            if (rule is { IsDeny: true })
            {
                continue;
            }

            if ((rule ?? node.Literal?.Find(requester, permission.Operation)) is { IsDeny: false } allowing)
            {
                return allowing;
            }

            Array.ForEach(node.Children, nodes.Push);
        }

        return null;
    }

    internal bool Contains(AccessControlEntry entry) =>
        ApplyingTo(entry.ResourceType, entry.ResourceName).Exists(rules => rules.Contains(entry));

    /// <summary>All rules that the filter matches, and others.</summary>
    internal IEnumerable<AclRule> Candidates(AccessControlFilter filter) => Enumerable.Range(0, TypeLimit)
        .Select(static type => (ResourceType)type)
        .Where(type => filter.ResourceType == ResourceType.Any || filter.ResourceType == type)
        .SelectMany(type => filter.ResourceName is { } name ? ApplyingTo(type, name) : AllOf(type))
        .SelectMany(static rules => rules.All);

    private List<PatternRules> ApplyingTo(ResourceType type, string name)
    {
        List<PatternRules?> found = [_wildcards[(int)type]];
        ReadOnlySpan<byte> rest = Encoding.UTF8.GetBytes(name);
        for (PatternNode? node = _trees[(int)type]; node is not null; node = node.Descend(ref rest))
        {
            found.Add(node.Prefixed);
            found.Add(rest.IsEmpty ? node.Literal : null);
        }

        return [.. found.OfType<PatternRules>()];
    }

    private List<PatternRules> AllOf(ResourceType type)
    {
        List<PatternRules?> found = [_wildcards[(int)type]];
        Stack<PatternNode> nodes = new([_trees[(int)type]]);
        while (nodes.TryPop(out PatternNode? node))
        {
            found.Add(node.Prefixed);
            found.Add(node.Literal);
            for (int child = node.Children.Length - 1; child >= 0; child--)
            {
                nodes.Push(node.Children[child]);
            }
        }

        return [.. found.OfType<PatternRules>()];
    }

    /// <summary>Keeps the first denial, or else the most specific permission.</summary>
    private struct Search(Requester requester, AccessOperation operation)
    {
        public AclRule? Found { get; private set; }

        public bool HasAcls { get; private set; }

        public void Add(PatternRules? rules)
        {
            if (rules is not null && Found is not { IsDeny: true })
            {
                HasAcls = true;
                Found = rules.Find(requester, operation) ?? Found;
            }
        }
    }
}
