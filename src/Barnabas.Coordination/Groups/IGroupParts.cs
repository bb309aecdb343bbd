using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>What a shard needs from the parts that handle one kind of group.</summary>
internal interface IGroupParts
{
    /// <summary>Applies a record of a group of this kind.</summary>
    void Replay(CoordinatorRecord record);

    /// <summary>Starts the timers of a group of this kind that was loaded.</summary>
    void Resume(Group group, CoordinatorTime now);

    /// <inheritdoc cref="ICoordinatorShard.OnUnloaded"/>
    void OnUnloaded(ErrorCode error);
}
