using Barnabas.Kernel;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>A won election.</summary>
/// <param name="EpochVersion">The version of <c>/controller_epoch</c>, which every write checks (I-46).</param>
/// <param name="Ended">The registration of the predecessor, if its process is known to have ended.</param>
internal readonly record struct WonElection(int Epoch, int EpochVersion, (BrokerId Id, long Epoch)? Ended)
{
    public ZnodeOperation Fence => ZnodeOperation.Check(ZnodePaths.ControllerEpoch, EpochVersion);
}
