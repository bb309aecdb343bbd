using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Broker.Tests;

public sealed class DecompressionLimitTests
{
    private const string Raised = "80000000";

    [Theory]
    [InlineData("max.message.bytes", Raised, ErrorCode.None)]
    [InlineData("max.decompressed.message.bytes", Raised, ErrorCode.None)]
    [InlineData("max.message.bytes", "2000000", ErrorCode.MessageTooLarge)]
    public void A_batch_may_expand_as_far_as_the_topic_allows(string key, string value, ErrorCode expected)
    {
        using TestNode node = TestNode.Start();
        node.CreateTopic("t", 1, (key, value));
        using RawConnection connection = node.Connect();

        Assert.Equal(expected, Produce(connection));
    }

    [Fact]
    public void A_stored_batch_is_searched_whatever_the_topic_allows_now()
    {
        using TestNode node = TestNode.Start();
        node.CreateTopic("t");
        using RawConnection connection = node.Connect();
        node.Configure(connection, "message.max.bytes", Raised);
        Assert.Equal(ErrorCode.None, Produce(connection));
        node.Configure(connection, "message.max.bytes", "2000000");

        ListOffsetsRequest search = new() { ReplicaId = -1 };
        search.Topics.Add(new() { Name = "t", Partitions = [new() { Timestamp = 1 }] });
        Assert.Equal(0, connection.Ask<ListOffsetsResponse>(search, 6).Topics[0].Partitions[0].Offset);
    }

    private static ErrorCode Produce(RawConnection connection)
    {
        RecordBatchTemplate zstd = new() { Compression = CompressionType.Zstd };
        ProduceRequest request = Wire.Produce("t", TestBatch.Of(zstd, new string('v', 70_000_000)));
        return (ErrorCode)connection.Ask<ProduceResponse>(request, 9).Responses[0].PartitionResponses[0].ErrorCode;
    }
}
