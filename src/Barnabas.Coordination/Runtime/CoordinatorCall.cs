using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// A request to a shard. It is answered exactly once: by <see cref="Execute"/>, by the completion that this returns,
/// or by <see cref="Refuse"/>.
/// </summary>
internal abstract class CoordinatorCall<TShard>(int partition) : WorkItem
    where TShard : class, ICoordinatorShard
{
    internal CoordinatorDriver<TShard>? Driver { get; set; }

    /// <summary>The partition of the coordinator's topic that is responsible for the request.</summary>
    public int Partition { get; protected set; } = partition;

    /// <summary>
    /// The time since when the request has been waiting for the end of something else; null if it does not wait.
    /// </summary>
    internal MonotonicTime? WaitsSince { get; set; }

    /// <summary>
    /// False if <see cref="Execute"/> changes state that is not part of the snapshots, such as the members of a classic
    /// group. If it fails, the whole shard must be loaded again.
    /// </summary>
    public virtual bool IsRevertible => true;

    /// <summary>False if it responds to nobody, so that a shard whose epoch has ended may still execute it.</summary>
    public virtual bool NeedsLeadership => true;

    /// <summary>Executes the request on the shard.</summary>
    /// <param name="committed">The snapshot epoch with which only committed state is visible.</param>
    public abstract CoordinatorResult Execute(TShard shard, CoordinatorTime now, long committed);

    /// <summary>Checks that do not need the shard.</summary>
    public virtual ErrorCode Check() => ErrorCode.None;

    /// <summary>Responds with an error because no shard can execute the request.</summary>
    public abstract void Refuse(ErrorCode error);

    public sealed override void Run() => Driver!.Execute(this);
}
