using Barnabas.Protocol;

namespace Barnabas.Tiering.Tests;

/// <summary>How the offsets of groups are lowered to the restored records.</summary>
public sealed class OffsetClampTests
{
    [Theory]
    [InlineData(7, 10)]
    [InlineData(0, 10)]
    [InlineData(6, 0)]
    public void A_commit_for_another_topic_with_the_same_name_skips_nothing(long topicId, long offset)
    {
        OffsetClamp clamp = new([new("orders", BackupRig.Id, [1], new(0), new(new(10), new(10), [], []))]);
        OffsetCommitKey key = new() { Topic = "orders" };
        byte[]? lowered = clamp.Apply(
            CoordinatorRecordCodec.Group,
            CoordinatorRecordCodec.KeyToBytes(key),
            CoordinatorRecordCodec.ValueToBytes(
                new(new OffsetCommitValue { Offset = 500, TopicId = new(topicId, topicId) }, 4)));
        CoordinatorRecordCodec.Group.TryReadValue(1, lowered, out MessageAndVersion value);
        Assert.Equal(offset, Assert.IsType<OffsetCommitValue>(value.Message).Offset);
    }

    [Fact]
    public void A_share_group_has_acknowledged_nothing_beyond_the_restored_end()
    {
        OffsetClamp clamp = new([new("orders", BackupRig.Id, [1], new(0), new(new(10), new(10), [], []))]);
        ShareUpdateKey key = new() { TopicId = BackupRig.Id.TopicId };
        ShareUpdateValue update = new()
        {
            StartOffset = 5,
            StateBatches = [new() { FirstOffset = 8, LastOffset = 11 }, new() { FirstOffset = 12, LastOffset = 20 }],
        };
        byte[]? lowered = clamp.Apply(
            CoordinatorRecordCodec.Share,
            CoordinatorRecordCodec.KeyToBytes(key),
            CoordinatorRecordCodec.ValueToBytes(new(update, 0)));
        CoordinatorRecordCodec.Share.TryReadValue(1, lowered, out MessageAndVersion value);
        Assert.True(
            value.Message is ShareUpdateValue { StartOffset: 5, StateBatches: [{ FirstOffset: 8, LastOffset: 9 }] });
    }
}
