namespace Barnabas.ZooKeeper;

/// <summary>An encoded request without its header, and what is needed to read its reply.</summary>
/// <param name="Path">Relative to the chroot.</param>
internal sealed record ZooKeeperRequest(OpCode Code, string Path, byte[] Body)
{
    /// <summary>The xid and the opcode.</summary>
    private const int HeaderBytes = 8;

    /// <summary>The operations of a multi.</summary>
    public IReadOnlyList<ZnodeOperation> Operations { get; init; } = [];

    /// <summary>A path in the request that ZooKeeper does not allow.</summary>
    public string? InvalidPath { get; init; }

    public int Size => HeaderBytes + Body.Length;
}
