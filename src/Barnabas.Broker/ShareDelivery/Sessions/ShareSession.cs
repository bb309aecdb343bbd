namespace Barnabas.Broker;

/// <summary>
/// What one member fetches from this broker. It is changed by <see cref="ShareSessions"/>, under their lock.
/// </summary>
internal sealed class ShareSession(string groupId, string memberId, Connection connection)
{
    public const int InitialEpoch = 0;
    public const int FinalEpoch = -1;

    private volatile bool _isClosed;

    public string GroupId { get; } = groupId;

    public string MemberId { get; } = memberId;

    /// <summary>The connection that has opened it, and with which it ends.</summary>
    public Connection Connection { get; } = connection;

    /// <summary>The epoch of the next request.</summary>
    public int Epoch { get; set; } = 1;

    /// <summary>In the order of their ids. The array is replaced, never changed.</summary>
    public SessionPartition[] Partitions { get; set; } = [];

    public bool IsClosed
    {
        get => _isClosed;
        set => _isClosed = value;
    }
}
