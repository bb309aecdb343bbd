using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>The state of the migration from ZooKeeper.</summary>
/// <param name="Id">
/// Also in <c>/migration</c>, to tell attempts apart; zero while only Apache Kafka has been the controller.
/// </param>
public readonly record struct MigrationImage(
    ZkMigrationState State, RollbackState Rollback = default, Uuid Id = default)
{
    /// <summary>The value of <c>/controller_epoch</c> at the copy or at a later claim; 0 if that is unknown.</summary>
    public int ControllerEpoch { get; init; }

    /// <summary>True if the log is frozen because it is from an older copy, and not after a rollback.</summary>
    public bool IsOutdated { get; init; }

    /// <summary>True from the first start of the quorum until the migration is finalized.</summary>
    public bool IsUnfinished => State is ZkMigrationState.PreMigration or ZkMigrationState.Migration;

    /// <summary>True if the metadata must not change.</summary>
    public bool IsFrozen => Rollback != RollbackState.None;

    public static MigrationImage FromRecord(ZkMigrationStateRecord record)
    {
        var migration = new MigrationImage(
            (ZkMigrationState)record.ZkMigrationState, (RollbackState)record.RollbackState, record.MigrationId)
        {
            ControllerEpoch = record.ControllerEpoch,
            IsOutdated = record.IsOutdated,
        };
        Fault.If(
            !Enum.IsDefined(migration.State) || !Enum.IsDefined(migration.Rollback),
            $"Unknown state {record.ZkMigrationState}/{record.RollbackState} of the migration from ZooKeeper.");
        return migration;
    }

    public MessageAndVersion ToRecord() => new(
        new ZkMigrationStateRecord
        {
            ZkMigrationState = (sbyte)State,
            RollbackState = (sbyte)Rollback,
            MigrationId = Id,
            ControllerEpoch = ControllerEpoch,
            IsOutdated = IsOutdated,
        },
        0);
}
