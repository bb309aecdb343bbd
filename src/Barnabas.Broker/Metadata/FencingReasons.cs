using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Why the controller of this node has last fenced each broker, for the log: the metadata do not contain it. Set before
/// the records are committed. From any thread.
/// </summary>
internal sealed class FencingReasons
{
    private readonly SortedDictionary<BrokerId, BrokerFencing> _reasons = [];

    public void Set(BrokerFencing fencing)
    {
        lock (_reasons)
        {
            _reasons[fencing.Broker] = fencing;
        }
    }

    /// <summary>The reason, which is forgotten; null if another node's controller has fenced the broker.</summary>
    public BrokerFencing? Take(BrokerId broker)
    {
        lock (_reasons)
        {
            return _reasons.Remove(broker, out BrokerFencing fencing) ? fencing : null;
        }
    }
}
