using System.Buffers.Binary;
using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Storage.Tests;

/// <summary>What a log directory tells of lost records, and what it must not take for a loss.</summary>
public sealed class ToldDamageTests
{
    private const string PartitionPath = "/data/orders-0";

    private readonly List<string> _lost = [];
    private readonly List<string> _cut = [];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Records_that_were_validated_before_a_kill_and_are_gone_are_reported_as_lost(bool wholeSegment)
    {
        TestLog test = Filled(segmentBytes: 1000);
        test.Directory.WriteValidatedPositions();
        Segment active = test.Open().Contents.Segments.Active;
        if (wholeSegment)
        {
            test.Disk.DeleteFile(active.Path);
        }
        else
        {
            Resize(test.Disk, active.Path, active.Size - 3);
        }

        PartitionLog log = Reopen(test.Restart());
        Assert.True(log.HasLostRecords);
        string lost = Assert.Single(_lost);
        Assert.Contains($"Offsets {log.LogEndOffset} to 39 are missing", lost, StringComparison.Ordinal);
        Assert.Empty(_cut);
    }

    [Fact]
    public void What_a_loss_of_power_takes_is_told_but_is_no_damage()
    {
        TestLog test = Filled();
        lock (test.Open().Gate)
        {
            test.Open().UpdateHighWatermark(new Offset(40));
        }

        test.Directory.SyncCreated();
        test.Directory.CheckpointHighWatermarks();
        PartitionLog log = Reopen(test.Restart(losePower: true));
        Assert.True(log.LogEndOffset < new Offset(40));
        Assert.False(log.HasLostRecords);
        Assert.Contains("to 39 are missing", Assert.Single(_cut), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_truncation_that_no_checkpoint_knows_of_yet_is_no_loss(bool isNoted)
    {
        TestLog test = Filled();
        test.Directory.WriteValidatedPositions();
        PartitionLog log = test.Open();
        lock (log.Gate)
        {
            log.TruncateTo(new Offset(10), TestLog.Now);
        }

        if (isNoted)
        {
            test.Directory.WriteValidatedPositions();
            Assert.DoesNotContain(TruncationMark.Name, test.Disk.List(PartitionPath));
        }

        Assert.Equal(new Offset(10), Reopen(test.Restart()).LogEndOffset);
        Assert.Empty(_lost);
        Assert.Empty(_cut);
    }

    [Fact]
    public void A_partition_made_anew_has_not_lost_the_records_of_the_former_one()
    {
        TestLog test = Filled();
        lock (test.Open().Gate)
        {
            test.Open().UpdateHighWatermark(new Offset(40));
        }

        test.Directory.WriteValidatedPositions();
        test.Directory.CheckpointHighWatermarks();
        test.Directory.Delete([TestLog.Partition], TestLog.Now);
        test.Open().Append(TestLog.Batch());
        Assert.Equal(new Offset(1), Reopen(test.Restart()).LogEndOffset);
        Assert.Empty(_lost);
        Assert.Empty(_cut);
    }

    [Fact]
    public void A_segment_that_is_missing_in_the_middle_is_reported_once()
    {
        TestLog test = Filled(segmentBytes: 1000);
        test.Directory.Close(1);
        Segment missing = test.Open().Contents.Segments.All[1];
        test.Disk.DeleteFile(missing.Path);
        ForgetPositions(test);
        test = test.Restart();
        Reopen(test);
        Assert.Empty(_lost);
        test.Directory.FindGaps();
        test.Directory.FindGaps();
        Assert.Contains($"Offsets {missing.BaseOffset} to ", Assert.Single(_lost), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Without_uploads_a_tiered_log_expires_only_after_it_was_checked_for_gaps(bool hasGap)
    {
        TestLog test = Filled(segmentBytes: 1000);
        test.Directory.Close(1);
        if (hasGap)
        {
            test.Disk.DeleteFile(test.Open().Contents.Segments.All[1].Path);
        }

        ForgetPositions(test);
        TieringConfig tiering = new(-1, -1) { IsCopyDisabled = true };
        test = test.Restart(config: test.Config with { RetentionMs = 1, Tiering = tiering });
        PartitionLog log = Reopen(test);
        log.UpdateHighWatermark(log.LogEndOffset);

        log.DeleteOldSegments(TestLog.Now + 1000);
        Assert.Equal(Offset.Zero, log.LogStartOffset);
        test.Directory.FindGaps();
        log.DeleteOldSegments(TestLog.Now + 1000);

        Assert.Equal(hasGap ? Offset.Zero : log.LogEndOffset, log.LogStartOffset);
    }

    /// <summary>
    /// The batch that the last entry of its index names is the one that was cut: what lies before it is still there.
    /// </summary>
    [Fact]
    public void Of_a_segment_cut_short_in_the_middle_only_what_is_gone_is_reported()
    {
        TestLog test = Filled(segmentBytes: 50_000, valueBytes: 5_000);
        test.Directory.Close(1);
        Segment[] segments = test.Open().Contents.Segments.All;
        Resize(test.Disk, segments[1].Path, segments[1].Size - 1);
        ForgetPositions(test);
        test = test.Restart();
        Reopen(test);
        test.Directory.FindGaps();
        long last = segments[2].BaseOffset.Value - 1;
        Assert.StartsWith($"Offsets {last} to {last} are missing", Assert.Single(_lost), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "offsets 39 to 39 are missing or unreadable")]
    [InlineData(false, "offsets 39 to 39 are missing")]
    public void A_log_that_is_shorter_than_when_it_was_closed_says_which_offsets_are_gone(bool isCut, string told)
    {
        TestLog test = Filled();
        long before = test.Open().Contents.Segments.Active.Size;
        long batch = before / 40;
        string path = test.Open().Contents.Segments.Active.Path;
        test.Directory.Close(1);
        Resize(test.Disk, path, isCut ? before - 1 : before - batch);
        test = test.Restart();
        LogOpenResult refused = test.Directory.Open(TestLog.Partition, TestLog.TopicId, test.Config, TestLog.Now);
        Assert.Equal(ErrorCode.KafkaStorageError, refused.Error);
        Assert.Contains(told, refused.Message, StringComparison.Ordinal);
    }

    /// <summary>Kafka deletes the whole log in this case.</summary>
    [Fact]
    public void A_start_offset_that_the_log_never_reached_deletes_nothing()
    {
        TestLog test = Filled(segmentBytes: 1000);
        byte[] before = test.Open().ReadAll();
        test.Directory.Close(1);
        WriteStartOffset(test.Disk, "0\n1\norders 0 4000\n");
        test = test.Restart();
        LogOpenResult refused = test.Directory.Open(TestLog.Partition, TestLog.TopicId, test.Config, TestLog.Now);
        Assert.Equal(ErrorCode.KafkaStorageError, refused.Error);
        Assert.Contains("starts at offset 4000, but it ends at 40", refused.Message, StringComparison.Ordinal);

        // What the message advises.
        WriteStartOffset(test.Disk, "0\n0\n");
        Assert.Equal(before, Reopen(test.Restart()).ReadAll());
    }

    [Fact]
    public void A_damaged_topic_id_does_not_replace_a_log_by_an_empty_one()
    {
        TestLog test = Filled();
        test.Directory.Close(1);
        string path = $"{PartitionPath}/{PartitionMetadataFile.Name}";
        using (IDiskFile file = test.Disk.Open(path, FileOpening.CreateOrTruncate))
        {
            file.Write("junk"u8, 0);
        }

        test = test.Restart();
        LogOpenResult refused = test.Directory.Open(TestLog.Partition, TestLog.TopicId, test.Config, TestLog.Now);
        Assert.Equal(ErrorCode.KafkaStorageError, refused.Error);
        Assert.Contains("delete this file", refused.Message, StringComparison.Ordinal);

        // What the message advises.
        test.Disk.DeleteFile(path);
        Assert.Equal(new Offset(40), Reopen(test.Restart()).LogEndOffset);
    }

    [Theory]
    [InlineData("junk", false)]
    [InlineData("version: 0\ntopic_id: ?", false)]
    [InlineData("", true)]
    [InlineData("version: 0\0\0", true)]
    public void A_power_failure_explains_only_a_torn_topic_id_of_a_new_log(string content, bool isCheckpointed)
    {
        var test = new TestLog();
        PartitionLog log = test.Open();
        log.Append(TestLog.Batch());
        log.UpdateHighWatermark(log.LogEndOffset);
        if (isCheckpointed)
        {
            test.Directory.CheckpointHighWatermarks();
        }

        AtomicFile.Write(
            test.Disk, PartitionPath, PartitionMetadataFile.Name, Encoding.UTF8.GetBytes(content));

        test = test.Restart();
        LogOpenResult refused = test.Directory.Open(TestLog.Partition, TestLog.TopicId, test.Config, TestLog.Now);
        Assert.Equal(ErrorCode.KafkaStorageError, refused.Error);
        Assert.Contains("delete this file", refused.Message, StringComparison.Ordinal);
    }

    // Bytes 0 to 7 of a batch are its base offset, 23 to 26 its last offset delta. Every third batch is in the index.
    [Theory]
    [InlineData(5, 0x01)]
    [InlineData(7, 0x20)]
    [InlineData(23, 0x80)]
    [InlineData(24, 0x40)]
    [InlineData(26, 0x02)]
    public void A_batch_with_damaged_offsets_does_not_hide_those_after_it(int position, byte bits)
    {
        for (int damaged = 33; damaged < 39; damaged++)
        {
            PartitionLog log = Filled(valueBytes: 1500).Directory.Find(TestLog.Partition)!;
            LogRead batch = log.Read(new Offset(damaged), 1, log.LogEndOffset, atLeastOneBatch: true);
            byte[] one = new byte[1];
            batch.Region.File.File.Read(one, batch.Region.Position + position);
            one[0] ^= bits;
            batch.Region.File.File.Write(one, batch.Region.Position + position);

            for (Offset from = new(damaged + 1); from < log.LogEndOffset; from += 1)
            {
                LogRead read = log.Read(from, 1, log.LogEndOffset, atLeastOneBatch: true);
                Assert.Equal((ErrorCode.None, from), (read.Error, read.BaseOffset));
            }
        }
    }

    // The batches are at offsets 0, 10, 20 and so on. An overlap with one neighbour leaves open which is damaged.
    [Theory]
    [InlineData(1_000_000, 1)]
    [InlineData(25, 1)]
    [InlineData(12, 2)]
    [InlineData(-10, 1)]
    [InlineData(-1_000_000, 1)]
    public void A_damaged_base_offset_does_not_hide_other_batches_of_a_compacted_log(long change, int unreadable)
    {
        const int Batches = 12;
        for (int damaged = 1; damaged < Batches - 1; damaged++)
        {
            PartitionLog log = new TestLog().Open();
            byte[] batch = TestLog.Batch(valueBytes: 800);
            for (int i = 0; i < Batches; i++)
            {
                BinaryPrimitives.WriteInt64BigEndian(batch, 10 * i);
                lock (log.Gate)
                {
                    Assert.Equal(ErrorCode.None, log.AppendWithOffsets(batch, new LeaderEpoch(0), TestLog.Now).Error);
                }
            }

            FileRegion region = log.Read(new Offset(10 * damaged), 1, log.LogEndOffset, atLeastOneBatch: true).Region;
            BinaryPrimitives.WriteInt64BigEndian(batch, (10 * damaged) + change);
            region.File.File.Write(batch.AsSpan(0, sizeof(long)), region.Position);

            for (Offset from = Offset.Zero; from < log.LogEndOffset; from += 1)
            {
                LogRead read = log.Read(from, 1, log.LogEndOffset, atLeastOneBatch: true);
                long position = (from.Value + 9) / 10 * batch.Length;
                if (position < region.Position || from.Value >= 10 * (damaged + unreadable))
                {
                    Assert.Equal((from, ErrorCode.None, position), (from, read.Error, read.Region.Position));
                }
                else if (change > 0)
                {
                    Assert.True(read.Error == ErrorCode.CorruptMessage || read.Region.Position <= position);
                }
            }
        }
    }

    private static TestLog Filled(int segmentBytes = 1_000_000, int valueBytes = 10)
    {
        var test = new TestLog(config: LogConfig.Default with { SegmentBytes = segmentBytes });
        PartitionLog log = test.Open();
        for (int i = 0; i < 40; i++)
        {
            log.Append(TestLog.Batch(valueBytes: valueBytes));
        }

        return test;
    }

    /// <summary>As after Apache Kafka or a power failure. With them, the start notices the loss.</summary>
    private static void ForgetPositions(TestLog test) =>
        test.Disk.DeleteFile($"{TestLog.Root}/{ValidatedPositions.Name}");

    private static void Resize(IDisk disk, string path, long length)
    {
        using IDiskFile file = disk.Open(path, FileOpening.ReadWrite);
        file.SetLength(length);
    }

    private static void WriteStartOffset(IDisk disk, string text) =>
        AtomicFile.Write(disk, TestLog.Root, OffsetCheckpoint.LogStartOffsets, Encoding.UTF8.GetBytes(text));

    private PartitionLog Reopen(TestLog test)
    {
        test.Directory.FoundDamage += (partition, what) => _lost.Add(what);
        test.Directory.TailTruncated += (partition, what) => _cut.Add(what);
        return test.Open();
    }
}
