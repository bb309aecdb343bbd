using System.Buffers.Binary;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Client.Tests;

/// <summary>What a reader of committed records gets of a response.</summary>
public sealed class FetchedPartitionTests
{
    private const long Producer = 7;

    // Shared, so that a test that counts allocations does not count them.
    private static readonly ConsumerOptions Options = new()
    {
        BootstrapServers = "localhost:9092",
        IsolationLevel = IsolationLevel.ReadCommitted,
        CheckCrcs = false,
    };

    /// <summary>
    /// The broker reports a transaction whose marker is in the response, although its records are not. The records of
    /// the producer's next transaction are committed.
    /// </summary>
    [Theory]
    [InlineData(10)]
    [InlineData(11)]
    public void Committed_records_follow_the_marker_of_an_aborted_transaction(long fetchOffset)
    {
        byte[][] batches = [Data(10, "aborted"), Marker(11, ControlRecordType.Abort), Data(12, "committed")];
        byte[] response = [.. batches.Skip((int)fetchOffset - 10).SelectMany(static batch => batch)];
        FetchedPartition fetched = Fetched(response, fetchOffset);
        List<ConsumeResult> results = [];

        while (fetched.TryDecodeBatch(results))
        {
        }

        Assert.Equal(["committed"], results.Select(static record => Encoding.UTF8.GetString(record.Value!.Value.Span)));
        Assert.Equal(13, fetched.NextOffset);
    }

    [Fact]
    public void A_batch_whose_end_is_corrupt_gives_no_records_however_often_it_is_read()
    {
        byte[] batch = Data(5, "whole");
        // Two records are announced.
        BinaryPrimitives.WriteInt32BigEndian(batch.AsSpan(57), 2);
        FetchedPartition fetched = Fetched(batch, 5);
        List<ConsumeResult> results = [];

        Assert.Throws<KafkaException>(() => fetched.TryDecodeBatch(results));
        Assert.Throws<KafkaException>(() => fetched.TryDecodeBatch(results));
        Assert.Empty(results);
        Assert.Equal(5, fetched.NextOffset);
    }

    [Fact]
    public void Reused_memory_is_not_overwritten_before_the_next_poll()
    {
        RecordMemory memory = new(isReused: true);
        FetchedPartition first = Fetched([.. Compressed(5, "one"), .. Compressed(6, "two")], 5, memory);
        List<ConsumeResult> poll = [];
        Assert.True(first.TryDecodeBatch(poll));
        Assert.True(first.TryDecodeBatch(poll));
        first.Release();
        FetchedPartition second = Fetched(Compressed(7, "three"), 7, memory);
        Assert.True(second.TryDecodeBatch(poll));
        Assert.Equal(["one", "two", "three"], poll.Select(Text));

        memory.Recycle();
        List<ConsumeResult> next = [];
        Assert.True(Fetched(Compressed(8, "four"), 8, memory).TryDecodeBatch(next));
        Assert.Equal(["four"], next.Select(Text));
        Assert.Contains(poll, record => record.Value!.Value.Span.Overlaps(next[0].Value!.Value.Span));

        static string Text(ConsumeResult record) => Encoding.UTF8.GetString(record.Value!.Value.Span);
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Snappy)]
    [InlineData(CompressionType.Lz4)]
    [InlineData(CompressionType.Zstd)]
    public void Reused_memory_leaves_nothing_to_allocate_for_a_record(CompressionType compression)
    {
        const int Records = 500;
        byte[] batch = Filled(compression, Records);
        RecordMemory memory = new(isReused: true);
        RecordScratch scratch = new();
        List<ConsumeResult> poll = new(Records);
        long allocated = 0;
        for (int i = 0; i < 20; i++)
        {
            // The first rounds make what the others use.
            allocated = i == 10 ? GC.GetAllocatedBytesForCurrentThread() : allocated;
            memory.Recycle();
            poll.Clear();
            FetchedPartition fetched = Fetched(batch, 0, memory, scratch);
            Assert.True(fetched.TryDecodeBatch(poll));
            fetched.Release();
        }

        Assert.InRange((GC.GetAllocatedBytesForCurrentThread() - allocated) / 10 / Records, 0, 5);
    }

    private static FetchedPartition Fetched(
        byte[] response, long fetchOffset, RecordMemory? memory = null, RecordScratch? scratch = null) => new(
        Options,
        new TopicPartition("t", 0),
        response,
        [new AbortedTransaction(Producer, 10)],
        scratch ?? new RecordScratch(),
        new ResponseMemory(),
        memory ?? new RecordMemory(isReused: false),
        fetchOffset);

    private static byte[] Data(long offset, string value)
    {
        RecordBatchBuilder builder = new(new CompressionCodecs(), 1 << 10);
        builder.Reset(Template(offset) with { BaseSequence = 0 });
        Assert.True(builder.TryAppend(1, OptionalBytes.Null, new OptionalBytes(Encoding.UTF8.GetBytes(value))));
        return builder.Build().ToArray();
    }

    private static byte[] Compressed(long offset, string value)
    {
        RecordBatchBuilder builder = new(new ConsumerOptions { BootstrapServers = "localhost:9092" }.Codecs, 1 << 10);
        builder.Reset(new RecordBatchTemplate { BaseOffset = new Offset(offset), Compression = CompressionType.Lz4 });
        Assert.True(builder.TryAppend(1, OptionalBytes.Null, new OptionalBytes(Encoding.UTF8.GetBytes(value))));
        return builder.Build().ToArray();
    }

    private static byte[] Filled(CompressionType compression, int records)
    {
        RecordBatchBuilder builder = new(new ConsumerOptions { BootstrapServers = "localhost:9092" }.Codecs, 1 << 20);
        builder.Reset(new RecordBatchTemplate { Compression = compression });
        for (int i = 0; i < records; i++)
        {
            Assert.True(builder.TryAppend(1, OptionalBytes.Null, new byte[1024]));
        }

        return builder.Build().ToArray();
    }

    private static byte[] Marker(long offset, ControlRecordType type)
    {
        RecordBatchBuilder builder = new(new CompressionCodecs(), 1 << 10);
        builder.Reset(Template(offset) with { IsControl = true });
        byte[] value = new byte[ControlRecord.EndTransactionSize];
        ControlRecord.WriteEndTransaction(value, coordinatorEpoch: 1);
        Assert.True(builder.TryAppendControl(type, 1, value));
        return builder.Build().ToArray();
    }

    private static RecordBatchTemplate Template(long offset) => new()
    {
        BaseOffset = new Offset(offset),
        IsTransactional = true,
        Producer = new ProducerIdAndEpoch(Producer, 0),
    };
}
