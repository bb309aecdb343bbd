using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>The ACLs that a delta adds and removes, for the next <see cref="AclIndex"/> (I-96).</summary>
internal sealed class AclChanges
{
    private readonly SortedDictionary<Uuid, AccessControlEntryRecord> _added = [];
    private readonly List<AccessControlEntryRecord> _removed = [];

    public void Add(AccessControlEntryRecord acl) => _added.Add(acl.Id, acl);

    public void Remove(AccessControlEntryRecord acl)
    {
        if (!_added.Remove(acl.Id))
        {
            _removed.Add(acl);
        }
    }

    public AclIndex ApplyTo(AclIndex before) => before.With(_removed, _added.Values);
}
