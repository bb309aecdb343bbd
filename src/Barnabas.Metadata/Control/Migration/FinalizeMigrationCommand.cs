using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>Ends the migration irreversibly, unless a broker is still in ZooKeeper mode (I-86).</summary>
/// <param name="inZooKeeper">The brokers that have a session in ZooKeeper.</param>
public sealed class FinalizeMigrationCommand(IReadOnlyCollection<BrokerId> inZooKeeper) : MigrationCommand
{
    internal override void Decide(ControllerStep step)
    {
        MigrationImage migration = step.Image.Migration;
        if (migration.State == ZkMigrationState.PostMigration)
        {
            return;
        }

        RefuseIf(migration.IsOutdated, $"{MigrationRules.OutdatedReason}.");
        RefuseIf(migration.IsFrozen, "The migration was rolled back.");
        RefuseIf(migration.State != ZkMigrationState.Migration, "The metadata have not been copied from ZooKeeper.");
        // The session of a killed broker can outlive its start in KRaft mode.
        SortedSet<BrokerId> left =
        [
            .. MigrationRules.ZooKeeperBrokers(step.Image),
            .. inZooKeeper.Where(id => step.Image.Brokers.GetValueOrDefault(id) is not { Fenced: false }),
        ];
        RefuseIf(
            left.Count > 0,
            $"Brokers are still in ZooKeeper mode: {string.Join(", ", left)}. Restart them in KRaft mode; unregister "
            + "those that will not come back.");
        step.Add(new MigrationImage(ZkMigrationState.PostMigration).ToRecord());
    }
}
