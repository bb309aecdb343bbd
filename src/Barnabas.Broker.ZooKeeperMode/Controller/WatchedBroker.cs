using Barnabas.Kernel;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>A registration whose process a <see cref="BrokerWatch"/> follows.</summary>
/// <param name="IsBarnabas">It listens before it registers, and responds to its <see cref="ProbeZnode"/>.</param>
internal sealed record WatchedBroker(BrokerId Id, long Epoch, PeerAddress Address, bool IsBarnabas);
