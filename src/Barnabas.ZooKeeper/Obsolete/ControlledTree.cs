using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.ZooKeeper;

public sealed partial class ControlledTree
{
    [Obsolete("Use OnResponse.")]
    public bool OnAnswered(BrokerRegistration broker, IApiMessage request, IApiMessage response) =>
        OnResponse(broker, request, response);
}
