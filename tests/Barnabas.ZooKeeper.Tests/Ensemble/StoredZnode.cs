using System.Collections.Immutable;
using System.Text;
using Barnabas.ZooKeeper;

namespace Barnabas.Tests;

/// <summary>A znode of the simulated ensemble.</summary>
internal sealed record StoredZnode(byte[]? Data, ZnodeStat Stat, IReadOnlyList<ZnodeAcl> Acl)
{
    public ImmutableSortedSet<string> Children { get; init; } =
        ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The number of children that were ever created; the suffix of the next sequential one.</summary>
    public int Created { get; init; }

    public string? Text => Data is null ? null : Encoding.UTF8.GetString(Data);
}
