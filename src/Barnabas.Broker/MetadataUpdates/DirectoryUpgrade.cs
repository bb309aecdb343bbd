using Barnabas.Metadata;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Marks log directories that come from ZooKeeper mode as those of a KRaft broker, once there is no way back. Until
/// then <c>meta.properties</c> keeps version 0, which a broker in ZooKeeper mode requires.
/// </summary>
internal sealed class DirectoryUpgrade(LogDirectories directories) : IMetadataSubscriber
{
    private bool _isDone;

    public void Apply(MetadataImage image, MetadataDelta delta) => Check(image);

    /// <summary>On the metadata mailbox, after the metadata have caught up. Blocks.</summary>
    public void Check(MetadataImage image)
    {
        if (!_isDone && !image.Migration.IsUnfinished)
        {
            _isDone = true;
            foreach (LogDirectory directory in directories.All)
            {
                directory.UpgradeIdentity();
            }
        }
    }
}
