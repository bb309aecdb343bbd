namespace Barnabas.ZooKeeper;

/// <summary>The types of requests that the client sends.</summary>
internal enum OpCode
{
    CloseSession = -11,
    Error = -1,
    Create = 1,
    Delete = 2,
    Exists = 3,
    GetData = 4,
    SetData = 5,
    GetAcl = 6,
    SetAcl = 7,
    Sync = 9,
    GetChildren2 = 12,
    Check = 13,
    Multi = 14,
    Create2 = 15,
    SetWatches = 101,
    Sasl = 102,
}
