namespace Barnabas.ZooKeeper;

/// <summary>Negative values are ZooKeeper's codes, positive ones come from the client.</summary>
public enum ZooKeeperError
{
    Ok = 0,
    SystemError = -1,
    RuntimeInconsistency = -2,
    MarshallingError = -5,
    Unimplemented = -6,

    /// <summary>Also a path that ZooKeeper does not allow.</summary>
    BadArguments = -8,
    NoNode = -101,
    NoAuth = -102,
    BadVersion = -103,
    NoChildrenForEphemerals = -108,
    NodeExists = -110,
    NotEmpty = -111,

    /// <summary>The call was not executed.</summary>
    SessionExpired = -112,
    InvalidAcl = -114,
    AuthFailed = -115,
    SessionMoved = -118,
    AuthenticationRequired = -124,
    QuotaExceeded = -125,
    Throttled = -127,

    /// <summary>The call was not executed.</summary>
    NotConnected = 1,

    /// <summary>A write was sent, but no reply arrived. A later read shows whether it was executed.</summary>
    OutcomeUnknown = 2,

    /// <summary>The request was not sent, or the reply to a read was skipped.</summary>
    PacketTooLarge = 3,

    /// <summary>The client was closed, and the call was not executed.</summary>
    Closed = 4,
}
