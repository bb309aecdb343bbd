using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Raft;

namespace Barnabas.Broker;

/// <summary>
/// Collects the content of a snapshot or of the log: decoded metadata records, and the control records of the quorum.
/// </summary>
internal sealed class MetadataSink : IRecordSink
{
    public List<(long Offset, MessageAndVersion Record)> Records { get; } = [];

    /// <summary>If set, it gets the records instead of <see cref="Records"/>.</summary>
    public Action<IRecordMessage>? Consumer { get; init; }

    /// <summary>Null if there was no such record.</summary>
    public short? KRaftVersion { get; private set; }

    /// <summary>Null if there was no such record.</summary>
    public VoterSet? Voters { get; private set; }

    public long LastContainedTimestampMs { get; private set; } = -1;

    public void OnHeader(SnapshotHeaderRecord header) => LastContainedTimestampMs = header.LastContainedLogTimestamp;

    public void OnKRaftVersion(short version) => KRaftVersion = version;

    public void OnVoters(VoterSet voters) => Voters = voters;

    public void OnRecord(long offset, ReadOnlySpan<byte> value)
    {
        RecordDecoding decoding = MetadataRecordCodec.TryRead(value, out MessageAndVersion record);
        if (decoding != RecordDecoding.Ok)
        {
            // I-45: records that cannot be decoded are not skipped.
            throw new MetadataFaultException($"The metadata record at offset {offset} cannot be read: {decoding}.");
        }

        if (Consumer is { } consume)
        {
            consume(record.Message);
        }
        else
        {
            Records.Add((offset, record));
        }
    }
}
