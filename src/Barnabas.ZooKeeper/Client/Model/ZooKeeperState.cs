namespace Barnabas.ZooKeeper;

/// <summary>The state of a <see cref="ZooKeeperClient"/>.</summary>
/// <param name="Session">Null while connecting; with the status Expired, the session that has ended.</param>
/// <param name="Server">The server that the client is connected to.</param>
/// <param name="Problem">Why the client is not connected, as a sentence for the log.</param>
/// <param name="HasLostData">
/// When this session began, the ensemble was behind a transaction that the client had seen: it was wiped or restored.
/// </param>
public sealed record ZooKeeperState(
    ZooKeeperStatus Status,
    ZooKeeperSessionKey? Session = null,
    string? Server = null,
    string? Problem = null,
    bool HasLostData = false)
{
    public long SessionId => Session?.Id ?? 0;

    public bool IsConnected => Status == ZooKeeperStatus.Connected;
}
