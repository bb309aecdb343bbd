namespace Barnabas.ZooKeeper;

/// <summary>The result of a call. Properties that the call does not return are empty.</summary>
/// <param name="Path">For a create, the created znode; for a failed multi, the path of the failed operation.</param>
public sealed record ZooKeeperResult(ZooKeeperError Error, string Path)
{
    public bool IsOk => Error == ZooKeeperError.Ok;

    public byte[]? Data { get; init; }

    /// <summary>Not of a create within a multi.</summary>
    public ZnodeStat Stat { get; init; }

    /// <summary>In ordinal order.</summary>
    public IReadOnlyList<string> Children { get; init; } = [];

    public IReadOnlyList<ZnodeAcl> Acl { get; init; } = [];

    /// <summary>For a multi that succeeded: one for each operation.</summary>
    public IReadOnlyList<ZooKeeperResult> Results { get; init; } = [];

    /// <summary>The operation that made a multi fail; otherwise -1.</summary>
    public int FailedIndex { get; init; } = -1;

    /// <summary>Replaces the general explanation of the error.</summary>
    internal string? Reason { get; init; }

    internal string Explanation => Reason ?? Error switch
    {
        ZooKeeperError.Ok => "ok",
        ZooKeeperError.NoNode => "the znode or its parent does not exist",
        ZooKeeperError.NodeExists => "the znode exists already",
        ZooKeeperError.BadVersion => "the znode has another version",
        ZooKeeperError.NotEmpty => "the znode has children",
        ZooKeeperError.NoAuth => "the ACL of the znode or its parent denies access",
        ZooKeeperError.InvalidAcl => "ZooKeeper rejects the ACL; zookeeper.set.acl needs an authenticated client",
        ZooKeeperError.AuthFailed => "authentication failed",
        ZooKeeperError.AuthenticationRequired => "ZooKeeper requires authentication",
        ZooKeeperError.SessionExpired => "the ZooKeeper session has expired",
        ZooKeeperError.NotConnected => "there is no connection to ZooKeeper",
        ZooKeeperError.OutcomeUnknown => "the connection to ZooKeeper was lost, so the write may have happened or not",
        ZooKeeperError.Closed => "the ZooKeeper client is closed",
        _ => $"ZooKeeper reports the error {Error}",
    };

    public override string ToString() => $"{Path}: {Explanation}";
}
