using System.Collections.Immutable;
using Barnabas.ZooKeeper;

namespace Barnabas.Tests;

/// <summary>A transaction and the tree after it. Each server follows the chain at its own pace.</summary>
internal sealed class EnsembleCommit(long zxid, ImmutableDictionary<string, StoredZnode> tree)
{
    public long Zxid => zxid;

    public ImmutableDictionary<string, StoredZnode> Tree => tree;

    /// <summary>0 if the test wrote it.</summary>
    public long Session { get; init; }

    public bool EndsSession { get; init; }

    /// <summary>Empty if the transaction failed. Paths include the chroot.</summary>
    public IReadOnlyList<ZnodeOperation> Operations { get; init; } = [];

    public IReadOnlyList<WatchEvent> Changes { get; init; } = [];

    public EnsembleCommit? Next { get; set; }
}
