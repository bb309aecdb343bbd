using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>Applies new metadata. Called on the metadata mailbox, in the order of the log.</summary>
internal interface IMetadataSubscriber
{
    /// <summary>
    /// Applies the next image; <paramref name="delta"/> is the difference to the previous one. Commands whose records
    /// are in it are answered afterwards.
    /// </summary>
    void Apply(MetadataImage image, MetadataDelta delta);
}
