using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>The controller that a broker in ZooKeeper mode becomes if it wins the election. From any thread.</summary>
internal interface IZooKeeperController
{
    bool IsActive { get; }

    /// <summary>A sentence for the operator; null if all is well.</summary>
    string? Problem { get; }

    /// <summary>
    /// Runs for controller in this session, which ends an earlier candidacy. The broker has registered in it, and its
    /// image has all configurations of the tree.
    /// </summary>
    void Start(long sessionId);

    /// <summary>Resigns permanently, before the session is closed.</summary>
    void Stop();

    /// <summary>As <see cref="IControllerChannel.Submit"/>; fails with NOT_CONTROLLER unless it is active.</summary>
    void Submit(ControllerCommand command, WorkItem whenDone, IMailbox mailbox);
}
