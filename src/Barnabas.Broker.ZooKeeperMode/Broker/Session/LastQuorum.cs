using System.Globalization;

using Barnabas.Storage;
using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>
/// Remembers across restarts that the last controller of this broker was a quorum. A tree that was restored or edited
/// may not show that. Changed on the metadata mailbox; blocks.
/// </summary>
internal sealed class LastQuorum
{
    private readonly MirroredFile _file;
    private volatile int _controllerEpoch;

    public LastQuorum(LogDirectories directories)
    {
        _file = new MirroredFile(directories, ".barnabas-last-quorum").ResetAfterKafka();
        _controllerEpoch = _file.Read()
            .Select(static line => int.TryParse(line, CultureInfo.InvariantCulture, out int epoch) ? epoch : -1)
            .DefaultIfEmpty(-1).Max();
    }

    /// <summary>The quorum's <c>/controller_epoch</c>; -1 if the last controller was a broker. Any thread.</summary>
    public int ControllerEpoch => _controllerEpoch;

    /// <summary>To be called after each UpdateMetadata, which also retries a write that has failed.</summary>
    public void Update(ControlOrigin controller)
    {
        int epoch = controller.IsKRaft ? controller.ControllerEpoch : -1;
        bool hasChanged = epoch != _controllerEpoch;
        _controllerEpoch = epoch;
        _ = hasChanged ? _file.Write([epoch.ToString(CultureInfo.InvariantCulture)]) : _file.Save();
    }
}
