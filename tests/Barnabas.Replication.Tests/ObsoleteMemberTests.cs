#pragma warning disable CS0618 // Programs for an earlier release use these, and must still work.
using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Storage;

namespace Barnabas.Replication.Tests;

/// <summary>The obsolete members that do more than forward a call.</summary>
public sealed class ObsoleteMemberTests
{
    private readonly TwoReplicas _world = new(new TransferQuota());

    [Fact]
    public void A_follower_takes_the_records_and_all_offsets_of_a_ReplicatedAnswer()
    {
        _world.Produce(records: 3, bytes: 10);
        PartitionLog log = _world.Followed.Log;

        Assert.Equal(ErrorCode.None, Replicate(from: 0, to: 1, highWatermark: 0, logStart: 0));
        Assert.Equal(ErrorCode.None, Replicate(from: 1, to: 3, highWatermark: 2, logStart: 1));

        Assert.Equal((1, 2, 3), (log.LogStartOffset.Value, log.HighWatermark.Value, log.LogEndOffset.Value));
    }

    [Fact]
    public void ValidateCompressed_checks_only_compressed_batches()
    {
        PartitionLog log = _world.Leading.Log;
        byte[] damaged = Batch(CompressionType.Gzip);
        damaged[^1] ^= 1;

        Assert.Null(log.ValidateCompressed(Batch(CompressionType.None), 0, null));
        Assert.Equal(ErrorCode.None, log.ValidateCompressed(Batch(CompressionType.Gzip), 0, null)?.Error);
        Assert.Equal(ErrorCode.CorruptMessage, log.ValidateCompressed(damaged, 0, null)?.Error);
    }

    private static byte[] Batch(CompressionType compression)
    {
        RecordBatchBuilder builder = new(new CompressionCodecs(new GzipCodec()), 1 << 16);
        builder.Reset(new RecordBatchTemplate { Compression = compression });
        Assert.True(builder.TryAppend(0, OptionalBytes.Null, new byte[100]));
        return builder.Build().ToArray();
    }

    private ErrorCode Replicate(long from, long to, long highWatermark, long logStart)
    {
        ReplicatedAnswer answer = new()
        {
            FetchOffset = new Offset(from),
            Records = ReplicaNode.Copy(_world.Leading.Log.Read(new Offset(from), 4096, new Offset(to), true)),
            HighWatermark = new Offset(highWatermark),
            LogStartOffset = new Offset(logStart),
        };
        return _world.Followed.Follower.Append(answer, _world.Followed.Leadership.Epoch, nowMs: 0).Error;
    }
}
