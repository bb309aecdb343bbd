namespace Barnabas.ZooKeeper;

public enum ZooKeeperStatus
{
    /// <summary>There is no session yet.</summary>
    Connecting,
    Connected,

    /// <summary>The session may still exist; only a server can tell.</summary>
    Disconnected,

    /// <summary>The session has ended, with its ephemeral znodes and watches. A new one follows.</summary>
    Expired,
    Closed,
}
