using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Tiering;

/// <summary>Lowers the offsets of groups to the restored ends, so that they skip no new record. Pure.</summary>
public sealed class OffsetClamp(IReadOnlyList<RestoredLog> logs)
{
    private readonly Dictionary<TopicPartition, long> _endsByName =
        logs.ToDictionary(static log => log.Partition, static log => log.Saved.End.Value);

    private readonly Dictionary<TopicIdPartition, long> _ends =
        logs.ToDictionary(static log => log.Id, static log => log.Saved.End.Value);

    /// <summary>Null for a topic without offsets.</summary>
    public static CoordinatorRecordCodec? CodecOf(string topic) => topic switch
    {
        "__consumer_offsets" => CoordinatorRecordCodec.Group,
        "__share_group_state" => CoordinatorRecordCodec.Share,
        _ => null,
    };

    /// <summary>The new value of a record; null if it stays.</summary>
    public byte[]? Apply(CoordinatorRecordCodec codec, ReadOnlySpan<byte> keyBytes, ReadOnlySpan<byte> valueBytes) =>
        codec.TryReadKey(keyBytes, out IRecordMessage? key) == RecordDecoding.Ok
        && codec.TryReadValue(key!.RecordType, valueBytes, out MessageAndVersion value) == RecordDecoding.Ok
        && Lower(key, value.Message)
            ? CoordinatorRecordCodec.ValueToBytes(value)
            : null;

    private bool Lower(IRecordMessage key, IRecordMessage value)
    {
        long end = key switch
        {
            // The id, since the commit may be for an earlier topic with this name.
            OffsetCommitKey of when value is OffsetCommitValue { TopicId.IsZero: false } commit =>
                _ends.GetValueOrDefault(new(commit.TopicId, of.Partition)),
            OffsetCommitKey of => _endsByName.GetValueOrDefault(new(of.Topic, of.Partition)),
            LegacyOffsetCommitKey of => _endsByName.GetValueOrDefault(new(of.Topic, of.Partition)),
            ShareSnapshotKey of => _ends.GetValueOrDefault(new(of.TopicId, of.Partition)),
            ShareUpdateKey of => _ends.GetValueOrDefault(new(of.TopicId, of.Partition)),
            _ => long.MaxValue,
        };
        switch (value)
        {
            case OffsetCommitValue commit when commit.Offset > end:
                (commit.Offset, commit.LeaderEpoch) = (end, LeaderEpoch.None.Value);
                return true;
            case LegacyOffsetCommitValue commit when commit.Offset > end:
                commit.Offset = end;
                return true;
            case ShareSnapshotValue state
                when state.StartOffset > end || state.StateBatches.Exists(batch => batch.LastOffset >= end):
                (state.StartOffset, state.DeliveryCompleteCount) = (Math.Min(state.StartOffset, end), -1);
                state.StateBatches.RemoveAll(batch => batch.FirstOffset >= end);
                state.StateBatches.ForEach(batch => batch.LastOffset = Math.Min(batch.LastOffset, end - 1));
                return true;
            case ShareUpdateValue update
                when update.StartOffset > end || update.StateBatches.Exists(batch => batch.LastOffset >= end):
                (update.StartOffset, update.DeliveryCompleteCount) = (Math.Min(update.StartOffset, end), -1);
                update.StateBatches.RemoveAll(batch => batch.FirstOffset >= end);
                update.StateBatches.ForEach(batch => batch.LastOffset = Math.Min(batch.LastOffset, end - 1));
                return true;
            default:
                return false;
        }
    }
}
