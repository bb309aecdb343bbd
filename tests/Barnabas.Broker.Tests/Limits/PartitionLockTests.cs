using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker.Tests;

public sealed class PartitionLockTests
{
    [Theory]
    [InlineData("producer")]
    [InlineData("zstd")]
    public async Task A_batch_is_decompressed_while_another_producer_holds_the_lock(string codecOfTopic)
    {
        const int Budget = 1 << 20;
        using TestNode node = TestNode.Start();
        node.CreateTopic("a", 1, ("compression.type", codecOfTopic));
        Partition partition = node.Broker.Gauges!.Partitions.Single();
        byte[] compressed = TestBatch.Of(new RecordBatchTemplate { Compression = CompressionType.Gzip }, "x", "y");
        ExpansionBudget budget = new();
        budget.Begin(Budget);
        Task<AppendResult> waiting;
        lock (partition.Log.Gate)
        {
            waiting = Task.Factory.StartNew(
                () => partition.AppendAsLeader(compressed, AppendOrigin.Client, false, TestBatch.Now, budget: budget),
                TaskCreationOptions.LongRunning);
            Assert.True(SpinWait.SpinUntil(() => budget.BytesLeft < Budget, TimeSpan.FromSeconds(30)));
            partition.AppendAsLeader(TestBatch.Of("first"), AppendOrigin.Client, false, TestBatch.Now);
        }

        AppendResult appended = await waiting;
        Assert.Equal((ErrorCode.None, 1, 2), (appended.Error, appended.BaseOffset.Value, appended.LastOffset.Value));
        using RawConnection consumer = node.Connect();
        ReadOnlyMemory<byte> stored =
            consumer.Ask<Protocol.FetchResponse>(Wire.Fetch("a", 1), 12).Responses[0].Partitions[0].Records!.Value;
        Assert.Equal(1, new RecordBatch(stored.Span).BaseOffset.Value);
        Assert.True(new RecordBatch(stored.Span).IsCrcValid());
    }
}
