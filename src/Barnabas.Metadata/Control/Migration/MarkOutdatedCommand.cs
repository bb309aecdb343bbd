namespace Barnabas.Metadata;

/// <summary>
/// Freezes the metadata for good, because the log lacks a record that ZooKeeper or a broker has seen (I-89).
/// </summary>
/// <param name="epoch">
/// The epoch whose leader has found that. A deposed leader lacks later records too, but can commit nothing.
/// </param>
public sealed class MarkOutdatedCommand(int epoch) : MigrationCommand
{
    internal override void Decide(ControllerStep step)
    {
        RefuseIf(step.Image.Epoch != epoch, "The active controller has changed.");
        if (step.Image.Migration is { State: ZkMigrationState.Migration, Rollback: not RollbackState.Done } migration)
        {
            step.Add((migration with { Rollback = RollbackState.Done, IsOutdated = true }).ToRecord());
        }
    }
}
