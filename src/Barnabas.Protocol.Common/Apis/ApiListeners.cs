using System.ComponentModel;

namespace Barnabas.Protocol;

/// <summary>The kinds of listeners that serve an API.</summary>
[Flags]
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ApiListeners
{
    None = 0,
    Broker = 1,
    Controller = 2,

    /// <summary>A broker in ZooKeeper mode; only used by retired keys.</summary>
    ZkBroker = 4,
}
