using System.Collections.Immutable;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.ZooKeeper;

/// <summary>Changes items in the znodes of entities, and leaves the other items as they are.</summary>
internal sealed class EntityWrites(ZnodeTree tree, PasswordEncoder passwords, WritePlan plan)
{
    /// <summary>What to do about a malformed znode.</summary>
    public const string RepairAdvice = "repair the znode. Deleting it would also remove any retention or denial in it";

    /// <summary>Whether a malformed znode is replaced. If not, it is kept and reported.</summary>
    public bool ReplacesMalformed { get; init; }

    /// <summary>The items all have this path; one without a value is removed.</summary>
    public void Add(string path, IEnumerable<EntityItem> items, bool notifies)
    {
        byte[]? stored = tree.Find(path)?.Data;
        try
        {
            byte[]? data = EntityPaths.IsAcl(path) ? WithAcls(path, stored, [.. items])
                : ZnodePaths.IsBelow(path, ZnodePaths.Tokens) ? WithToken(items.Last())
                : WithValues(path, stored, items);
            if (data is null)
            {
                plan.Delete(path, notifies);
            }
            else if (!data.AsSpan().SequenceEqual(stored))
            {
                plan.Put(path, data, notifies);
            }
        }
        catch (FormatException e)
        {
            plan.Problems.Add(new ZnodeProblem(path, e.Message));
        }
    }

    private static byte[]? WithToken(EntityItem item) =>
        item is { Value: not null, Record: DelegationTokenRecord token } ? new TokenZnode(token).Encode() : null;

    private static AclZnodeEntry EntryOf(EntityItem item)
    {
        var acl = (AccessControlEntryRecord)item.Record;
        return new AclZnodeEntry(acl.Principal, acl.Host, acl.Operation, acl.PermissionType);
    }

    private byte[]? WithAcls(string path, byte[]? stored, List<EntityItem> items)
    {
        Decoded<AclZnode> decoded = AclZnode.Decode(path, stored);
        if (decoded.Problem is not null
            && !ReplacesMalformed
            && items.TrueForAll(static item => item.Value is null)
            && AclZnode.Without(path, stored, items.ConvertAll(EntryOf)) is { } reduced)
        {
            return reduced;
        }

        List<AclZnodeEntry> entries = [.. Stored(decoded)?.Entries ?? []];
        foreach (EntityItem item in items)
        {
            AclZnodeEntry entry = EntryOf(item);
            if (item.Value is null)
            {
                entries.Remove(entry);
            }
            else if (!entries.Contains(entry))
            {
                entries.Add(entry);
            }
        }

        return entries.Count == 0 ? null : new AclZnode([.. entries]).Encode();
    }

    private byte[]? WithValues(string path, byte[]? stored, IEnumerable<EntityItem> items)
    {
        ImmutableSortedDictionary<string, string> values =
            (Stored(ConfigZnode.Decode(path, stored)) ?? ConfigZnode.Empty).Values;
        foreach (EntityItem item in items)
        {
            values = item.Value is null
                ? values.Remove(item.Key)
                : values.SetItem(item.Key, item.IsPassword ? Encrypt(item.Key, item.Value) : item.Value);
        }

        // At its start Apache Kafka must be able to resolve the name of an empty znode too.
        return values.IsEmpty
            && EntityPaths.ParseQuotaEntity(path) is [{ EntityType: ClientQuotaRules.Ip, EntityName: { } name }]
            && !ClientQuotaRules.IsPlainAddress(name)
                ? null
                : new ConfigZnode(values).Encode();
    }

    private string Encrypt(string key, string password)
    {
        try
        {
            return passwords.Encrypt(password);
        }
        catch (FormatException e)
        {
            throw new FormatException($"the value of {key} cannot be encrypted: {e.Message}", e);
        }
    }

    private T? Stored<T>(Decoded<T> decoded)
        where T : class => decoded.Problem is { } problem && !ReplacesMalformed
            ? throw new FormatException($"{problem.Cause}; {RepairAdvice}")
            : decoded.Value;
}
