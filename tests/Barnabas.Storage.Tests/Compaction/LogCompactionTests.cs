using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Storage.Tests;

public sealed class LogCompactionTests
{
    [Fact]
    public void The_last_value_of_each_key_stays_at_its_offset()
    {
        CompactedTopic topic = Open();
        topic.Append(("a", "1"), ("b", "1"));
        topic.Append(("a", "2"), ("c", "1"));
        topic.Roll();
        topic.Append(("b", "2"));
        topic.Roll();
        topic.Append(("c", "2"));

        LogCompaction? compaction = topic.Compact();

        Assert.NotNull(compaction);
        Assert.Equal(new Offset(5), compaction.CleanedTo);
        Assert.Equal([(2, "a", "2"), (3, "c", "1"), (4, "b", "2"), (5, "c", "2")], topic.Read());
        Assert.Equal(2, topic.Log.SegmentCount);
        Assert.Null(topic.Compact());
    }

    /// <summary>Retention was faster.</summary>
    [Fact]
    public void A_compaction_whose_segments_are_gone_knows_that()
    {
        CompactedTopic topic = Open();
        topic.Append(("a", "1"));
        var memory = new CompactionMemory(0, 0.9, 0, topic.Test.Services.Entropy);
        DirtyLog dirty = new(topic.Log, topic.Test.Directory, topic.Log.Config, Dirtiness: default);
        var compaction = new LogCompaction(dirty, memory, topic.Test.Services, TestLog.Now);

        Assert.True(compaction.HasLogChanged);
    }

    [Fact]
    public void A_deleted_key_is_told_of_until_its_horizon()
    {
        CompactedTopic topic = Open();
        topic.Append(("a", "1"), ("b", "1"));
        topic.Append(("a", null));
        topic.Roll();
        topic.Compact(TestLog.Now);
        Assert.Equal([(1, "b", "1"), (2, "a", null)], topic.Read());

        topic.Append(("x", "1"));
        topic.Roll();
        topic.Compact(TestLog.Now + CompactedTopic.DeleteRetentionMs - 1);
        Assert.Equal([(1, "b", "1"), (2, "a", null), (3, "x", "1")], topic.Read());

        topic.Append(("y", "1"));
        topic.Roll();
        topic.Compact(TestLog.Now + CompactedTopic.DeleteRetentionMs);
        Assert.Equal([(1, "b", "1"), (3, "x", "1"), (4, "y", "1")], topic.Read());
    }

    [Fact]
    public void Aborted_records_go_at_once_and_their_marker_follows()
    {
        CompactedTopic topic = Open();
        topic.Append(("a", "1"));
        topic.Log.AppendTransactional(
            CompactedTopic.Batch([("a", "2"), ("b", "2")], producerId: 5, baseSequence: 0, transactional: true));
        topic.Log.AppendTransactional(TestLog.Marker(5, isAbort: true));
        // The producer's last word, so that nothing but the transaction keeps the marker above.
        topic.Log.AppendTransactional(
            CompactedTopic.Batch([("c", "3")], producerId: 5, baseSequence: 2, transactional: true));
        topic.Log.AppendTransactional(TestLog.Marker(5, isAbort: false));
        var hasMarker = new List<bool>();
        for (int round = 0; round < 3; round++)
        {
            topic.Roll();
            Assert.NotNull(topic.Compact(TestLog.Now + (round * CompactedTopic.DeleteRetentionMs)));
            Assert.Equal(
                [(0, "a", "1"), (4, "c", "3")], topic.Read(committed: false).FindAll(static r => r.Offset < 6));
            hasMarker.Add(LogScript.BatchesOf(topic.Log).Exists(
                static batch => new RecordBatch(batch).BaseOffset == new Offset(3)));
            topic.Append(("x", "1"));
        }

        // One compaction finds nothing left of the transaction and sets the horizon, the next one is behind it.
        Assert.Equal([true, true, false], hasMarker);
    }

    [Fact]
    public void A_record_with_the_key_of_a_marker_does_not_replace_it()
    {
        CompactedTopic topic = Open();
        topic.Log.AppendTransactional(
            CompactedTopic.Batch([("a", "1")], producerId: 5, baseSequence: 0, transactional: true));
        topic.Log.AppendTransactional(TestLog.Marker(5, isAbort: false));
        // The integer 1, and also the key of a commit marker.
        topic.Append(("\0\0\0\u0001", "1"));
        topic.Roll();

        Assert.NotNull(topic.Compact());

        Assert.Equal(
            [1, 1, 1], LogScript.BatchesOf(topic.Log).Select(static item => new RecordBatch(item).RecordCount));
    }

    // I-63
    [Fact]
    public void Expired_markers_and_tombstones_stay_until_all_replicas_have_them()
    {
        CompactedTopic topic = Open();
        topic.Log.AppendTransactional(
            CompactedTopic.Batch([("a", "1")], producerId: 5, baseSequence: 0, transactional: true));
        topic.Log.AppendTransactional(TestLog.Marker(5, isAbort: true));
        topic.Log.AppendTransactional(
            CompactedTopic.Batch([("b", "2")], producerId: 5, baseSequence: 1, transactional: true));
        topic.Log.AppendTransactional(TestLog.Marker(5, isAbort: false));
        topic.Append(("b", null));
        long now = TestLog.Now;

        // The first compaction removes the aborted record, the second sets the horizon of its marker. The commit marker
        // at 3 stays anyway, with the last batch of its producer (I-27).
        Compact(replicatedTo: 0);
        Assert.Equal((1, "1,3,4"), Compact(replicatedTo: 0));
        Assert.Equal((2, "1,3,4"), Compact(replicatedTo: 0));
        Assert.Equal((1, "3,4"), Compact(replicatedTo: 3));
        Assert.Equal((0, "3"), Compact(replicatedTo: 5));

        (long Held, string Offsets) Compact(long replicatedTo)
        {
            topic.Append(("x", "1"));
            topic.Roll();
            topic.ReplicatedTo = new Offset(replicatedTo);
            long held = topic.Compact(now += CompactedTopic.DeleteRetentionMs)!.RecordsHeld;
            return (held, string.Join(',', LogScript.BatchesOf(topic.Log)
                .Where(static batch => new RecordBatch(batch).RecordCount > 0)
                .Select(static batch => new RecordBatch(batch).BaseOffset.Value)
                .Where(static offset => offset < 5)));
        }
    }

    [Fact]
    public void The_last_batch_of_a_producer_keeps_its_sequence_number()
    {
        CompactedTopic topic = Open();
        topic.Log.Append(CompactedTopic.Batch([("a", "1"), ("b", "1")], producerId: 5, baseSequence: 0));
        topic.Append(("a", "2"), ("b", "2"));
        topic.Roll();
        topic.Append(("a", "3"));
        topic.Roll();
        topic.Compact();
        Assert.Equal([(3, "b", "2"), (4, "a", "3")], topic.Read());

        var again = new CompactedTopic(topic.Test.Restart());

        byte[] next = CompactedTopic.Batch([("a", "4")], producerId: 5, baseSequence: 2);
        byte[] gap = CompactedTopic.Batch([("a", "4")], producerId: 5, baseSequence: 4);
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, again.Log.Append(gap).Error);
        Assert.Equal(ErrorCode.None, again.Log.Append(next).Error);
    }

    [Fact]
    public void Small_segments_become_one()
    {
        CompactedTopic topic = Open();
        for (int i = 0; i < 30; i++)
        {
            topic.Append(($"{i % 7}", new string('v', 100)));
            topic.Roll();
        }

        topic.Compact();
        topic.Append(("x", "1"));
        topic.Roll();
        topic.Compact();

        // The rest of 30 segments, and the one that is appended to.
        Assert.Equal(2, topic.Log.SegmentCount);
        Assert.Equal(8, topic.Table().Count);
    }

    [Fact]
    public void More_keys_than_fit_the_memory_take_several_rounds()
    {
        CompactedTopic topic = Open();
        for (int i = 0; i < 300; i++)
        {
            topic.Append(($"{i % 100}", $"{i}"));
        }

        topic.Roll();
        int rounds = 0;
        while (topic.Compact(mapBytes: 40 * OffsetMap.SlotSize) is not null)
        {
            rounds++;
        }

        Assert.True(rounds > 5, $"{rounds} rounds");
        Assert.Equal(100, topic.Read().Count);
        Assert.Equal("299", topic.Table()["99"]);
    }

    [Fact]
    public void Readers_go_on_in_files_that_were_replaced()
    {
        CompactedTopic topic = Open();
        topic.Append(("a", "1"), ("b", "1"));
        topic.Append(("a", "2"));
        topic.Roll();
        Segment old = topic.Log.Contents.Segments.All[0];
        LogRead read = topic.Log.Read(Offset.Zero, 1 << 20, topic.Log.LogEndOffset, atLeastOneBatch: true);

        topic.Compact();

        var bytes = new byte[read.Region.Count];
        Assert.Equal(bytes.Length, read.Region.File.File.Read(bytes, read.Region.Position));
        Assert.Equal(2, new RecordBatch(bytes).RecordCount);
        read.Region.File.Release();
        // One that looked the segment up and comes to its files only now.
        SharedDiskFile late = old.AcquireFile();
        Assert.Equal(bytes.Length, late.File.Length);
        late.Release();
        topic.Test.Directory.RemoveDeleted(TestLog.Now + 11);
        Assert.Equal(DiskError.NotFound, Assert.Throws<DiskException>(old.AcquireFile).Error);
        Assert.Equal([(1, "b", "1"), (2, "a", "2")], topic.Read());
    }

    [Fact]
    public void What_is_cut_off_or_deleted_meanwhile_ends_a_compaction()
    {
        foreach (bool isCut in (ReadOnlySpan<bool>)[false, true])
        {
            CompactedTopic topic = Open();
            topic.Append(("a", "1"));
            topic.Append(("a", "2"));
            topic.Roll();
            topic.Append(("b", "1"));
            LogCompaction compaction = topic.Begin()!;
            using IEnumerator<long> steps = compaction.Run().GetEnumerator();
            Assert.True(steps.MoveNext());
            lock (topic.Log.Gate)
            {
                ErrorCode error = isCut
                    ? topic.Log.TruncateTo(new Offset(1), TestLog.Now)
                    : topic.Log.AdvanceLogStartOffset(new Offset(2));
                Assert.Equal(ErrorCode.None, error);
            }

            topic.Log.DeleteOldSegments(TestLog.Now);
            try
            {
                while (steps.MoveNext())
                {
                }
            }
            catch (Exception failure) when (failure is DiskException or LogDamagedException)
            {
                // As whoever runs it asks.
                Assert.True(compaction.HasLogChanged);
            }

            Assert.False(compaction.IsComplete);
            Assert.Equal(isCut ? [(0, "a", "1")] : [(2, "b", "1")], topic.Read());
            Assert.DoesNotContain(
                topic.Test.Disk.List(topic.Log.Identity.Directory),
                static name => name.EndsWith(".cleaned", StringComparison.Ordinal));
        }
    }

    /// <summary>The copy may have the old value already, and would miss that it was deleted.</summary>
    [Fact]
    public void A_copy_that_begins_meanwhile_ends_a_compaction()
    {
        CompactedTopic topic = Open();
        topic.Append(("a", "1"));
        topic.Append(("a", null));
        topic.Roll();
        LogCompaction compaction = topic.Begin()!;
        using IEnumerator<long> steps = compaction.Run().GetEnumerator();
        Assert.True(steps.MoveNext());
        topic.Log.IsBeingCopied = true;
        while (steps.MoveNext())
        {
        }

        Assert.False(compaction.IsComplete);
        Assert.Equal([(0, "a", "1"), (1, "a", null)], topic.Read());
    }

    [Theory]
    [InlineData("cleanup.policy")]
    [InlineData("min.compaction.lag.ms")]
    [InlineData("delete.retention.ms")]
    public void So_does_a_configuration_that_keeps_more(string key)
    {
        CompactedTopic topic = Open();
        topic.Append(("a", "1"));
        topic.Append(("a", "2"));
        topic.Roll();
        using IEnumerator<long> steps = topic.Begin()!.Run().GetEnumerator();
        Assert.True(steps.MoveNext());

        LogConfig config = topic.Log.Config;
        topic.Log.Configure(key switch
        {
            "cleanup.policy" => config with { Append = config.Append with { IsCompacted = false } },
            "min.compaction.lag.ms" => config with { MinCompactionLagMs = 60_000 },
            _ => config with { DeleteRetentionMs = 60_000 },
        });
        while (steps.MoveNext())
        {
        }

        Assert.Equal([(0, "a", "1"), (1, "a", "2")], topic.Read());
    }

    [Fact]
    public void Only_the_setter_waits_for_a_replacement_of_segments()
    {
        PartitionLog log = Open().Log;
        Thread marker = new(() => log.MarkCopied(true));
        Thread setter = new(() => log.IsBeingCopied = false);
        lock (log.Gate)
        {
            marker.Start();
            Assert.True(marker.Join(TimeSpan.FromSeconds(30)));
            setter.Start();
            Assert.False(setter.Join(TimeSpan.FromMilliseconds(200)));
            Assert.True(log.IsBeingCopied);
        }

        Assert.True(setter.Join(TimeSpan.FromSeconds(30)));
        Assert.False(log.IsBeingCopied);
    }

    [Fact]
    public void Damaged_records_are_not_written_anew()
    {
        CompactedTopic topic = Open();
        topic.Append(("a", "1"));
        topic.Append(("a", "2"));
        topic.Roll();
        topic.Test.Simulated.FlipBit(topic.Log.Contents.Segments.All[0].Path, 70, bit: 3);

        Assert.Throws<LogDamagedException>(() => topic.Compact());

        Assert.Equal(2, topic.Log.SegmentCount);
    }

    private static CompactedTopic Open() => new(new TestLog(config: CompactedTopic.Config));
}
