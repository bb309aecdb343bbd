using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>Records that a unit test makes, to call the code that handles them.</summary>
public sealed class ConsumeResultTests
{
    [Fact]
    public void A_record_is_made_of_its_key_and_value()
    {
        // The guide's example.
        ConsumeResult<string, Order> order = new("orders", "order-1", new Order("tea", 2)) { Offset = new Offset(7) };
        ConsumeResult<string, Order> deleted = new(new Tombstone<string>("orders", "order-1"));

        Assert.Equal(("orders", 7, "order-1"), (order.Topic, order.Offset.Value, order.Key));
        Assert.Equal((true, false, 2), (order.HasKey, order.IsTombstone, order.Value!.Count));
        Assert.Empty(order.Headers);
        Assert.Equal((true, true, "order-1"), (deleted.HasKey, deleted.IsTombstone, deleted.Key));
        Assert.Null(deleted.Value);
    }

    [Fact]
    public void A_record_may_lack_a_key()
    {
        ConsumeResult<string, int> record = new("t", null, 5);
        Assert.Equal((false, false, 5), (record.HasKey, record.IsTombstone, record.Value));
        Assert.False(new ConsumeResult<Null, int>("t", default, 5).HasKey);
        ConsumeResult<string, int> deleted = new(new Tombstone<string>("t", "k"));
        Assert.Throws<InvalidOperationException>(() => deleted.Value);
        Assert.Throws<ArgumentNullException>(() => new ConsumeResult<string, string>("t", "k", null!));
    }

    [Fact]
    public void The_rest_of_a_record_can_be_set()
    {
        ConsumeResult<string, int> record = new("t", "k", 5)
        {
            Partition = new TopicPartition("t", 3),
            TimestampMs = 99,
            Headers = [new RecordHeader("h", null)],
        };
        Assert.Equal((3, 99, "h"), (record.Raw.Partition.Partition, record.Raw.TimestampMs, record.Headers[0].Key));
    }
}
