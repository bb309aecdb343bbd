using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>
/// Builds the image of a snapshot while it is read, because all its decoded records would take more memory than the
/// image.
/// </summary>
internal sealed class SnapshotReplay
{
    private readonly SnapshotId _id;
    private readonly MetadataDelta _delta = new(MetadataImage.Empty);
    private MetadataFaultException? _fault;

    public SnapshotReplay(SnapshotId id)
    {
        _id = id;
        Sink = new MetadataSink { Consumer = Replay };
    }

    public MetadataSink Sink { get; }

    /// <summary>The image, and its difference to the empty image. To be called when the whole file was read.</summary>
    public (MetadataImage Image, MetadataDelta Delta) Finish() => _fault is null
        ? (_delta.Apply(_id.EndOffset - 1, _id.Epoch, Sink.LastContainedTimestampMs), _delta)
        : throw _fault;

    private void Replay(IRecordMessage record)
    {
        try
        {
            if (_fault is null)
            {
                // The registrations in a snapshot are at least as old as the snapshot itself.
                _delta.Replay(record, _id.EndOffset - 1);
            }
        }
        catch (MetadataFaultException fault)
        {
            // If the reader finds that the file is damaged, that is the cause to report.
            _fault = fault;
        }
    }
}
