using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>The ACLs of one resource pattern, by the hashes of their principals. Immutable, never empty.</summary>
internal sealed class PatternRules
{
    private readonly AclRule[] _rules;
    private readonly ulong[] _hashes;

    private PatternRules(AclRule[] rules)
    {
        _rules = rules;
        _hashes = Array.ConvertAll(rules, static rule => rule.PrincipalHash);
    }

    public IReadOnlyList<AclRule> All => _rules;

    /// <summary>Null if no rule remains.</summary>
    public static PatternRules? Change(PatternRules? before, HashSet<Uuid> removed, List<AclRule> added)
    {
        // Merged rather than sorted, because usually one rule is added to many.
        added.Sort(Order);
        List<AclRule> rules = new((before?._rules.Length ?? 0) + added.Count);
        int next = 0;
        foreach (AclRule kept in before?._rules ?? [])
        {
            while (next < added.Count && Order(added[next], kept) < 0)
            {
                rules.Add(added[next++]);
            }

            if (!removed.Contains(kept.Id))
            {
                rules.Add(kept);
            }
        }

        rules.AddRange(added[next..]);
        return rules.Count == 0 ? null : new PatternRules([.. rules]);
    }

    public bool Contains(AccessControlEntry entry)
    {
        ulong hash = Requester.HashOf(entry.Principal);
        for (int at = FirstAtLeast(_hashes, hash); at < _hashes.Length && _hashes[at] == hash; at++)
        {
            if (_rules[at].Entry == entry)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A rule that denies the operation, otherwise one that allows it; null if none applies.</summary>
    public AclRule? Find(Requester requester, AccessOperation operation)
    {
        // Each element of the shorter list is searched in the longer one: a token can have hundreds of groups.
        bool byRule = _hashes.Length <= requester.Hashes.Length;
        (ulong[] few, ulong[] many) = byRule ? (_hashes, requester.Hashes) : (requester.Hashes, _hashes);
        AclRule? allowing = null;
        for (int i = 0; i < few.Length; i++)
        {
            for (int at = FirstAtLeast(many, few[i]); at < many.Length && many[at] == few[i]; at++)
            {
                AclRule rule = _rules[byRule ? i : at];
                if (rule.Covers(operation, requester) && rule.Entry.Principal == requester.Names[byRule ? at : i])
                {
                    if (rule.IsDeny)
                    {
                        return rule;
                    }

                    allowing ??= rule;
                }
            }
        }

        return allowing;
    }

    private static int Order(AclRule left, AclRule right) => left.PrincipalHash != right.PrincipalHash
        ? left.PrincipalHash.CompareTo(right.PrincipalHash)
        : left.Id.CompareTo(right.Id);

    private static int FirstAtLeast(ulong[] sorted, ulong hash)
    {
        int low = 0;
        int high = sorted.Length;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            (low, high) = sorted[middle] < hash ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
