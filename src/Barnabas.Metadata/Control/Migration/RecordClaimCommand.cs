using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>
/// Stores the controller epoch with which the quorum has claimed the tree after the copy. A tree with a lower one is
/// from a backup (I-88), whoever has made the copy.
/// </summary>
public sealed class RecordClaimCommand(int controllerEpoch) : MigrationCommand
{
    /// <summary>Stored if the migration has no id yet.</summary>
    public Uuid MigrationId { get; init; }

    internal override void Decide(ControllerStep step)
    {
        MigrationImage migration = step.Image.Migration;
        if (migration is { State: ZkMigrationState.Migration, IsFrozen: false }
            && migration.ControllerEpoch < controllerEpoch)
        {
            Uuid id = migration.Id.IsZero ? MigrationId : migration.Id;
            step.Add((migration with { ControllerEpoch = controllerEpoch, Id = id }).ToRecord());
        }
    }
}
