using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Cli;

/// <summary>Formats records of <c>__remote_log_metadata</c> as Apache Kafka does.</summary>
internal sealed class RemoteLogRecordParser : IRecordParser
{
    private static readonly string[] SegmentStates =
        ["COPY_SEGMENT_STARTED", "COPY_SEGMENT_FINISHED", "DELETE_SEGMENT_STARTED", "DELETE_SEGMENT_FINISHED"];

    private static readonly string[] PartitionStates =
        ["DELETE_PARTITION_MARKED", "DELETE_PARTITION_STARTED", "DELETE_PARTITION_FINISHED"];

    // A value starts with its frame version, type and version.
    public (string? Key, string? Value) Parse(Record record) => (null, record.Value.Span switch
    {
        [1, 0, 0, .. var body] when MessageBytes.TryRead(
            body.ToArray(), 0, out RemoteLogSegmentMetadataRecord? segment) => Format(segment),
        [1, 1, 0, .. var body] when MessageBytes.TryRead(
            body.ToArray(), 0, out RemoteLogSegmentMetadataUpdateRecord? update) => Format(update),
        [1, 2, 0, .. var body] when MessageBytes.TryRead(
            body.ToArray(), 0, out RemotePartitionDeleteMetadataRecord? deletion) => Format(deletion),
        _ => $"Error at offset {record.Offset.Value}, skipping. The record is malformed, or of an unknown type.",
    });

    private static string Format(RemoteLogSegmentMetadataRecord record)
    {
        var owner = record.RemoteLogSegmentId.TopicIdPartition;
        IEnumerable<string> epochs = record.SegmentLeaderEpochs.OrderBy(static entry => entry.LeaderEpoch)
            .Select(static entry => $"{entry.LeaderEpoch}={entry.Offset}");
        return $"RemoteLogSegmentMetadata{{{Id(owner.Id, owner.Name, owner.Partition, record.RemoteLogSegmentId.Id)}, "
            + $"startOffset={record.StartOffset}, endOffset={record.EndOffset}, brokerId={record.BrokerId}, "
            + $"maxTimestampMs={record.MaxTimestampMs}, eventTimestampMs={record.EventTimestampMs}, "
            + $"segmentLeaderEpochs={{{string.Join(", ", epochs)}}}, segmentSizeInBytes={record.SegmentSizeInBytes}, "
            + $"{Custom(record.CustomMetadata)}, {State(SegmentStates, record.RemoteLogSegmentState)}, "
            + $"txnIdxEmpty={(record.TxnIndexEmpty ? "true" : "false")}}}";
    }

    private static string Format(RemoteLogSegmentMetadataUpdateRecord record)
    {
        var owner = record.RemoteLogSegmentId.TopicIdPartition;
        return "RemoteLogSegmentMetadataUpdate{"
            + $"{Id(owner.Id, owner.Name, owner.Partition, record.RemoteLogSegmentId.Id)}, "
            + $"{Custom(record.CustomMetadata)}, {State(SegmentStates, record.RemoteLogSegmentState)}, "
            + $"eventTimestampMs={record.EventTimestampMs}, brokerId={record.BrokerId}}}";
    }

    private static string Format(RemotePartitionDeleteMetadataRecord record)
    {
        var owner = record.TopicIdPartition;
        return $"RemotePartitionDeleteMetadata{{topicPartition={owner.Id}:{owner.Name}-{owner.Partition}, "
            + $"{State(PartitionStates, record.RemotePartitionDeleteState)}, "
            + $"eventTimestampMs={record.EventTimestampMs}, brokerId={record.BrokerId}}}";
    }

    private static string Id(Uuid topicId, string topic, int partition, Uuid segment) =>
        $"remoteLogSegmentId=RemoteLogSegmentId{{topicIdPartition={topicId}:{topic}-{partition}, id={segment}}}";

    private static string Custom(byte[]? metadata) =>
        "customMetadata=Optional" + (metadata is { } bytes ? $"[CustomMetadata{{{bytes.Length} bytes}}]" : ".empty");

    private static string State(string[] names, int state) => $"state={names.ElementAtOrDefault(state) ?? $"{state}"}";
}
