using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// Stops a controller whose configuration does not fit the state of the migration. It could otherwise become the active
/// controller and leave the brokers in ZooKeeper mode without one. Subscribe it when the node has caught up.
/// </summary>
internal sealed class MigrationGuard(bool migrates, Action<string> fail) : IMetadataSubscriber
{
    public void Apply(MetadataImage image, MetadataDelta delta) => Check(image);

    /// <summary>False if the node must stop.</summary>
    public bool Check(MetadataImage image)
    {
        if (MigrationRules.Conflict(image, migrates) is not { } conflict)
        {
            return true;
        }

        fail(conflict);
        return false;
    }
}
