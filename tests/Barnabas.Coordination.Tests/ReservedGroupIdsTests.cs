using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Coordination.Tests;

/// <summary>Share and streams groups in <c>__consumer_offsets</c> while their features are disabled.</summary>
public sealed class ReservedGroupIdsTests
{
    private const string Id = "app";

    private static readonly int Partition = GroupPartition.Of(Id, GroupWorld.Partitions);

    private static readonly (byte[], byte[]?) Committed = Record(
        new OffsetCommitKey { Group = Id, Topic = "orders", Partition = 1 },
        new OffsetCommitValue { Offset = 42, Metadata = "", CommitTimestamp = 1 });

    private static readonly (byte[], byte[]?) Streams =
        Record(new StreamsGroupMetadataKey { GroupId = Id }, new StreamsGroupMetadataValue { Epoch = 3 });

    [Theory]
    [InlineData("share")]
    [InlineData("share member")]
    [InlineData("streams")]
    [InlineData("streams after its offset")]
    [InlineData("streams topology")]
    public void Nothing_is_written_under_their_ids(string left)
    {
        GroupWorld world = Load(left switch
        {
            "share" => [Record(new ShareGroupMetadataKey { GroupId = Id }, new ShareGroupMetadataValue())],
            "share member" => [Record(
                new ShareGroupMemberMetadataKey { GroupId = Id, MemberId = "m" }, new ShareGroupMemberMetadataValue())],
            "streams" => [Streams, Committed],
            "streams after its offset" => [Committed, Streams],
            _ => [Record(new StreamsGroupTopologyKey { GroupId = Id }, new StreamsGroupTopologyValue()), Committed],
        });
        byte[] before = world.Log.Bytes(Partition);
        TestGroup group = world.Group(Id);

        Assert.Equal(ErrorCode.InconsistentGroupProtocol, (ErrorCode)group.Join().Reply.ErrorCode);
        Assert.Equal(ErrorCode.GroupIdNotFound, (ErrorCode)new TestConsumer(world, Id, "m").Join().ErrorCode);
        Assert.Equal(ErrorCode.GroupIdNotFound, group.Commit("orders", 1, 7));
        Assert.Equal(ErrorCode.GroupIdNotFound, TransactionalOffsetTests.Commit(world, group, 7));
        Assert.Equal(ErrorCode.NonEmptyGroup, world.Delete(Id));
        OffsetDeleteRequest deletion = new() { GroupId = Id };
        deletion.Topics.Add(new() { Name = "orders", Partitions = [new() { PartitionIndex = 1 }] });
        Assert.NotEqual(0, world.Ask<OffsetDeleteRequest, OffsetDeleteResponse>(
            (request, context, to) => world.Coordinator.DeleteOffsets(request, context, to), deletion, 0)
            .Reply.ErrorCode);
        world.Pass(TimeSpan.FromHours(2));

        Assert.Equal(before, world.Log.Bytes(Partition));
        Assert.Equal(left.StartsWith("share", StringComparison.Ordinal) ? -1 : 42, group.Fetch("orders", 1));
        Assert.Equal([(Id, left.Split(' ')[0])], world.Events.Reserved);
    }

    [Fact]
    public void The_id_of_a_deleted_group_is_free()
    {
        GroupWorld world = Load([Streams, (Streams.Item1, null)]);
        Assert.Single(world.Group(Id).Stabilize(1).Members);
        Assert.Empty(world.Events.Reserved);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_group_that_an_earlier_release_gave_the_id_keeps_working(bool isClassic)
    {
        GroupWorld world = Load(
        [
            Streams,
            isClassic
                ? Record(new GroupMetadataKey { Group = Id }, new GroupMetadataValue { ProtocolType = "consumer" })
                : Record(new ConsumerGroupMetadataKey { GroupId = Id }, new ConsumerGroupMetadataValue { Epoch = 1 }),
        ]);
        Assert.Equal(ErrorCode.None, world.Group(Id).Commit("orders", 1, 7));
    }

    private static GroupWorld Load((byte[], byte[]?)[] records)
    {
        var log = new MemoryLog(GroupWorld.Partitions);
        log.Write(Partition, LoadTests.Batch(new RecordBatchTemplate(), records).Span);
        log.Commit(Partition);
        return new GroupWorld(
            new GroupCoordinatorOptions { OffsetsRetention = TimeSpan.FromHours(1), Offers = static _ => false }, log);
    }

    private static (byte[], byte[]?) Record(IRecordMessage key, IRecordMessage value) => (
        CoordinatorRecordCodec.KeyToBytes(key),
        CoordinatorRecordCodec.ValueToBytes(new MessageAndVersion(value, value.HighestSupportedVersion)));
}
