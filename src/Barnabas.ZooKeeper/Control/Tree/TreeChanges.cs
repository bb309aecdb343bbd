namespace Barnabas.ZooKeeper;

/// <summary>What a scan has found to be different in the tree.</summary>
public sealed class TreeChanges
{
    /// <summary>The folders and single znodes that were read, such as <see cref="ZnodePaths.BrokerIds"/>.</summary>
    public HashSet<string> Paths { get; } = new(StringComparer.Ordinal);

    /// <summary>Topics whose znode is new, gone or changed, or that were read again on request.</summary>
    public SortedSet<string> Topics { get; } = new(StringComparer.Ordinal);

    /// <summary>Znodes that exist, but cannot be read. In the tree they look malformed.</summary>
    public List<ZnodeProblem> Unreadable { get; } = [];

    /// <summary>Why the scan is incomplete; nothing may be concluded from it then.</summary>
    public ZnodeProblem? Failure { get; internal set; }
}
