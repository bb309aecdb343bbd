using Barnabas.Kernel;
using Barnabas.Simulation;

namespace Barnabas.Storage.Tests;

/// <summary>Appends wait for the gate of their log, so nothing reads much while it holds that.</summary>
public sealed class ReadsUnderTheGateTests
{
    private const int BytesMax = 16 * 1024;

    private readonly SimulatedDisk _simulated = new(1);
    private readonly WatchedDisk _disk;
    private TestLog _test;
    private PartitionLog _log;
    private int _bytes;
    private int _reads;

    public ReadsUnderTheGateTests()
    {
        _disk = new WatchedDisk(_simulated);
        _test = new TestLog(disk: _disk);
        _log = _test.Open();
    }

    [Fact]
    public void Earlier_batches_of_a_producer_are_searched_before_the_append()
    {
        _log.Append(Idempotent(1, 0));
        Fill();
        _log.Append(Idempotent(1, 1));
        Restart();

        _log.PrepareAppend(Idempotent(1, 0));
        Assert.True(_log.Append(Idempotent(1, 0)).IsDuplicate);
        Assert.InRange(_bytes, 0, BytesMax);
    }

    [Fact]
    public void Malformed_batches_are_left_to_the_validation()
    {
        _log.Append(Idempotent(1, 5));
        Restart();

        byte[] batch = Idempotent(1, 4);
        for (int length = 0; length < batch.Length; length++)
        {
            _log.PrepareAppend(batch.AsSpan(0, length));
            Assert.NotEqual(ErrorCode.None, _log.Append(batch[..length]).Error);
        }
    }

    [Fact]
    public void A_missing_index_is_rebuilt_before_the_append()
    {
        Fill();
        Restart(deleted: SegmentFileNames.OffsetIndex);

        _log.PrepareAppend(TestLog.Batch());
        Assert.Equal(ErrorCode.None, _log.Append(TestLog.Batch()).Error);
        Assert.InRange(_bytes, 0, BytesMax);
    }

    [Fact]
    public void Retention_reads_the_timestamps_of_segments_without_the_gate()
    {
        for (int i = 0; i < 30; i++)
        {
            _log.Append(TestLog.Batch());
            _log.Roll(TestLog.Now);
        }

        Restart();
        Assert.Equal(30, _log.DeleteOldSegments(TestLog.Now + _log.Config.RetentionMs + 1).Segments);
        Assert.Equal(0, _reads);
    }

    [Fact]
    public void The_truncation_of_batches_in_flight_replays_no_segment()
    {
        _log.Append(Idempotent(1, 0));
        Fill();
        Offset end = _log.Append(Idempotent(1, 1)).BaseOffset;
        _log.Append(Idempotent(1, 2));
        Watch();

        Assert.Equal(ErrorCode.None, _log.TruncateTo(end, TestLog.Now));
        Assert.InRange(_bytes, 0, BytesMax);
        Assert.True(_log.Append(Idempotent(1, 0)).IsDuplicate);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, _log.Append(Idempotent(1, 2)).Error);
        Assert.Equal(end, _log.Append(Idempotent(1, 1)).BaseOffset);
    }

    [Fact]
    public void The_truncation_of_a_transaction_replays_the_segment_before_it_takes_the_gate()
    {
        Offset first = _log.AppendTransactional(TestLog.Batch(producerId: 9, transactional: true)).BaseOffset;
        Fill();
        Offset marker = _log.AppendTransactional(TestLog.Marker(9, isAbort: true)).BaseOffset;
        Watch();

        Assert.Equal(ErrorCode.None, _log.TruncateTo(marker, TestLog.Now, _log.PrepareTruncation(marker)));

        Assert.InRange(_bytes, 0, BytesMax);
        Assert.Equal(first, _log.OldestTransaction?.FirstOffset);
    }

    [Fact]
    public void A_preparation_is_not_used_after_another_truncation()
    {
        _log.AppendTransactional(TestLog.Batch(producerId: 9, transactional: true));
        Offset end = _log.AppendTransactional(TestLog.Marker(9, isAbort: true)).BaseOffset;
        PreparedTruncation? prepared = _log.PrepareTruncation(end);
        Assert.NotNull(prepared);
        _log.TruncateTo(Offset.Zero, TestLog.Now);
        _log.AppendTransactional(TestLog.Batch(producerId: 8, transactional: true));
        Assert.Equal(end, _log.AppendTransactional(TestLog.Marker(8, isAbort: true)).BaseOffset);

        _log.TruncateTo(end, TestLog.Now, prepared);

        Assert.Equal(8, Assert.Single(_log.ListProducers()).Producer.ProducerId);
    }

    /// <summary>Also across new epochs, transactions, rolls and restarts, which may require a replay.</summary>
    [Fact]
    public void Producers_are_the_same_after_any_truncation_as_after_a_replay()
    {
        Random random = new(1);
        for (int step = 0; step < 3000; step++)
        {
            int producer = random.Next(3);
            ProducerStateEntry? entry = _log.Contents.Producers.Find(producer);
            (short epoch, int next) = entry is null ? ((short)0, 0) : (entry.Epoch, entry.LastSequence + 1);
            switch (random.Next(60))
            {
                case < 8:
                    Offset end = new(Math.Max(0, _log.LogEndOffset.Value - random.Next(9)));
                    _log.TruncateTo(end, TestLog.Now, step % 2 == 0 ? _log.PrepareTruncation(end) : null);
                    ProducerState replayed = new();
                    ProducerReplay.Run(_log.Contents.Segments.All, replayed, Offset.Zero, _log.LogEndOffset);
                    Assert.Equal(replayed.List(), _log.ListProducers());
                    Assert.Equal(replayed.OldestTransaction, _log.OldestTransaction);
                    break;
                case 8: _log.Roll(TestLog.Now); break;
                case 9: Restart(); break;
                case 10: _log.Append(Idempotent(producer, 0, (short)(epoch + 1))); break;
                case 11: _log.AppendTransactional(TestLog.Batch(producerId: 9, transactional: true)); break;
                case 12: _log.AppendTransactional(TestLog.Marker(9, isAbort: false)); break;
                default: _log.Append(Idempotent(producer, next, epoch, TestLog.Now + step)); break;
            }
        }
    }

    private static byte[] Idempotent(long producer, int sequence, short epoch = 0, long timestamp = TestLog.Now) =>
        TestLog.Batch(timestamp: timestamp, producerId: producer, producerEpoch: epoch, baseSequence: sequence);

    private void Fill()
    {
        for (int i = 0; i < 500; i++)
        {
            _log.Append(TestLog.Batch(valueBytes: 1000));
        }
    }

    private void Restart(string? deleted = null)
    {
        Assert.True(_test.Directory.Close(brokerEpoch: -1));
        _simulated.EndProcess();
        if (deleted is not null)
        {
            _disk.DeleteFile(_log.Contents.Segments.Active.Files.PathOf(deleted));
        }

        _test = new TestLog(disk: _disk);
        _log = _test.Open();
        Watch();
    }

    private void Watch() => _disk.OnRead = (_, bytes) =>
    {
        if (_log.Gate.IsHeldByCurrentThread)
        {
            _bytes += bytes;
            _reads++;
        }
    };
}
