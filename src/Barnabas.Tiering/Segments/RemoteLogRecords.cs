using System.Buffers.Binary;
using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Storage;

namespace Barnabas.Tiering;

/// <summary>The format and the partitioning of <c>__remote_log_metadata</c>, which are Apache Kafka's.</summary>
public static class RemoteLogRecords
{
    public const string Topic = "__remote_log_metadata";

    /// <summary>Murmur2 of the four bytes of Java's hash code.</summary>
    public static int PartitionOf(TopicIdPartition partition, int partitionCount)
    {
        const uint Multiplier = 0x5bd1e995;
        int code = 31 + Fold(partition.TopicId.LeastSignificant);
        code = (31 * ((31 * code) + Fold(partition.TopicId.MostSignificant))) + partition.Partition;
        uint word = BinaryPrimitives.ReverseEndianness((uint)code) * Multiplier;
        uint hash = unchecked((0x9747b28c ^ sizeof(int)) * Multiplier) ^ ((word ^ (word >> 24)) * Multiplier);
        hash = (hash ^ (hash >> 13)) * Multiplier;
        return (int)((hash ^ (hash >> 15)) & int.MaxValue) % partitionCount;

        static int Fold(long half) => (int)(half ^ (half >> 32));
    }

    public static byte[] Encode(RemoteLogEvent change, BrokerId writer)
    {
        (string topic, (Uuid topicId, int partition), RemoteSegment segment) = change;
        IRecordMessage message = segment.State == RemoteSegmentState.CopyStarted
            ? new RemoteLogSegmentMetadataRecord
            {
                RemoteLogSegmentId = new()
                {
                    TopicIdPartition = new() { Name = topic, Id = topicId, Partition = partition },
                    Id = segment.Id,
                },
                StartOffset = segment.Start.Value,
                EndOffset = segment.End.Value - 1,
                BrokerId = writer.Value,
                MaxTimestampMs = segment.MaxTimestamp,
                EventTimestampMs = segment.EventTimestamp,
                SegmentLeaderEpochs = [.. segment.Epochs.Select(EntryOf)],
                SegmentSizeInBytes = segment.Size,
                TxnIndexEmpty = !segment.MayHaveAborts,
            }
            : new RemoteLogSegmentMetadataUpdateRecord
            {
                RemoteLogSegmentId = new()
                {
                    TopicIdPartition = new() { Name = topic, Id = topicId, Partition = partition },
                    Id = segment.Id,
                },
                BrokerId = writer.Value,
                EventTimestampMs = segment.EventTimestamp,
                RemoteLogSegmentState = (sbyte)segment.State,
            };
        if (message is RemoteLogSegmentMetadataUpdateRecord update && !segment.CustomMetadata.IsDefault)
        {
            update.CustomMetadata = segment.CustomMetadata.ToArray();
        }

        return MetadataRecordCodec.ToBytes(new(message, 0));
    }

    /// <summary>False if the value is malformed, or of an unknown type or version.</summary>
    /// <param name="change">Null for the record of a deleted partition, which has no effect.</param>
    public static bool TryDecode(ReadOnlySpan<byte> value, out RemoteLogEvent? change)
    {
        // Frame version, type and version, each a varint of one byte.
        change = value switch
        {
            [1, 0, 0, .. var body] when MessageBytes.TryRead(
                body.ToArray(), 0, out RemoteLogSegmentMetadataRecord? started) => EventOf(started),
            [1, 1, 0, .. var body] when MessageBytes.TryRead(
                body.ToArray(), 0, out RemoteLogSegmentMetadataUpdateRecord? update) => EventOf(update),
            _ => null,
        };
        return change is not null || value is [1, 2, 0, ..];
    }

    private static RemoteLogSegmentMetadataRecord.SegmentLeaderEpochEntry EntryOf(EpochEntry entry) =>
        new() { LeaderEpoch = entry.Epoch.Value, Offset = entry.StartOffset.Value };

    private static RemoteLogEvent? EventOf(RemoteLogSegmentMetadataRecord record)
    {
        ImmutableArray<EpochEntry> epochs =
        [
            .. record.SegmentLeaderEpochs
                .Where(entry => entry is { LeaderEpoch: >= 0, Offset: >= 0 } && entry.Offset <= record.EndOffset)
                .OrderBy(static entry => entry.LeaderEpoch)
                .Select(static entry => new EpochEntry(new(entry.LeaderEpoch), new(entry.Offset))),
        ];
        RemoteSegment segment = new(
            record.RemoteLogSegmentId.Id,
            new(record.StartOffset),
            new(record.EndOffset + 1),
            record.SegmentSizeInBytes,
            record.MaxTimestampMs,
            epochs)
        {
            EventTimestamp = record.EventTimestampMs,
            MayHaveAborts = !record.TxnIndexEmpty,
            CustomMetadata = Keep(record.CustomMetadata),
        };
        var id = record.RemoteLogSegmentId.TopicIdPartition;
        return epochs.IsEmpty || record.StartOffset < 0 || segment.End <= segment.Start || segment.Size < 0
            || record.RemoteLogSegmentState != 0 || !IsTopicName(id.Name)
                ? null
                : new(id.Name, new(id.Id, id.Partition), segment);
    }

    private static RemoteLogEvent? EventOf(RemoteLogSegmentMetadataUpdateRecord record)
    {
        RemoteSegment segment = new(record.RemoteLogSegmentId.Id, default, default, 0, 0, [])
        {
            State = (RemoteSegmentState)record.RemoteLogSegmentState,
            EventTimestamp = record.EventTimestampMs,
            CustomMetadata = Keep(record.CustomMetadata),
        };
        var id = record.RemoteLogSegmentId.TopicIdPartition;
        return segment.State is > RemoteSegmentState.CopyStarted and <= RemoteSegmentState.DeleteFinished
            && IsTopicName(id.Name)
                ? new(id.Name, new(id.Id, id.Partition), segment)
                : null;
    }

    /// <summary>The name becomes part of paths.</summary>
    private static bool IsTopicName(string name) =>
        name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-');

    private static ImmutableArray<byte> Keep(ReadOnlyMemory<byte>? bytes) =>
        bytes is { IsEmpty: false } present ? [.. present.Span] : default;
}
