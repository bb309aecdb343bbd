using Barnabas.Metadata;

namespace Barnabas.ZooKeeper;

public sealed partial record ControlSender
{
    [Obsolete("Use SendsTo.")]
    public bool Tells(BrokerRegistration broker) => SendsTo(broker);
}
