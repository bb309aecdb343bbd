using System.Text;

using Barnabas.Kernel;

namespace Barnabas.Storage.Tests;

/// <summary>Offset checkpoints that are zeroed, garbled or missing while the records are intact.</summary>
public sealed class DamagedCheckpointTests
{
    private const string RecoveryPoints = OffsetCheckpoint.RecoveryPoints;
    private const string LogStarts = OffsetCheckpoint.LogStartOffsets;

    public static TheoryData<string, string, bool, bool> Damages()
    {
        TheoryData<string, string, bool, bool> all = [];
        string[] files = [RecoveryPoints, OffsetCheckpoint.HighWatermarks, OffsetCheckpoint.CleanerPositions];
        IEnumerable<(string File, string Damage)> damages = files
            .SelectMany(static file => new[] { (file, "zeroed"), (file, "garbled") })
            .Concat([(RecoveryPoints, "empty"), (RecoveryPoints, "missing"), (LogStarts, "zeroed")]);
        foreach ((string file, string damage) in damages)
        {
            all.Add(file, damage, false, false);
            all.Add(file, damage, false, true);
            all.Add(file, damage, true, false);
            all.Add(file, damage, true, true);
        }

        return all;
    }

    [Theory]
    [MemberData(nameof(Damages))]
    public void A_compacted_log_keeps_all_records(string file, string damage, bool isClean, bool byFsck)
    {
        CompactedTopic topic = Compacted();
        List<(long, string?, string?)> records = topic.Read();
        Stop(topic.Test, isClean);
        Damage(topic.Test, file, damage);

        if (byFsck)
        {
            LogDirectoryInspection repair = Repair(topic.Test);
            Assert.Equal([$"{TestLog.Root}/{file}"], repair.RepairedCheckpoints);
            Assert.DoesNotContain(repair.Findings, static found => found.Kind == FindingKind.Damage);
        }

        TestLog test = topic.Test.Restart();
        Assert.Equal(byFsck ? 0 : 1, test.Directory.RebuiltCheckpoints.Count(what => what.Contains(file)));

        // Power fails before the log is opened, then before a checkpoint, and then after one.
        test.Directory.CheckpointOffsets();
        test = test.Restart(losePower: true);
        Assert.Empty(test.Directory.RebuiltCheckpoints);
        Assert.Equal(records, ReadAll(test));
        test = test.Restart(losePower: true);
        Assert.Equal(records, ReadAll(test));
        test.Directory.CheckpointOffsets();
        Assert.Equal(records, ReadAll(test.Restart(losePower: true)));
    }

    [Fact]
    public void Without_a_recovery_point_a_torn_end_is_truncated()
    {
        CompactedTopic topic = Compacted();
        List<(long, string?, string?)> records = topic.Read();
        Stop(topic.Test, isClean: false);
        Damage(topic.Test, RecoveryPoints, "zeroed");
        topic.Test.Simulated.FlipBit(topic.Log.Contents.Segments.Active.Path, 70, bit: 1);

        Assert.Equal(records[..^1], ReadAll(topic.Test.Restart()));
    }

    [Fact]
    public void Without_a_recovery_point_no_segment_is_deleted_behind_damage()
    {
        CompactedTopic topic = Compacted();
        Stop(topic.Test, isClean: false);
        Damage(topic.Test, RecoveryPoints, "zeroed");
        topic.Test.Simulated.FlipBit(topic.Log.Contents.Segments.All[0].Path, 70, bit: 1);
        List<int> lengths = Lengths();

        TestLog test = topic.Test;
        for (int start = 0; start < 2; start++)
        {
            test = test.Restart();
            LogOpenResult result = test.Directory.Open(TestLog.Partition, TestLog.TopicId, test.Config, TestLog.Now);
            Assert.Contains("Nothing was deleted", result.Message, StringComparison.Ordinal);
            test.Directory.Close(1);
        }

        Assert.Equal(lengths, Lengths());

        List<int> Lengths() =>
            [.. topic.Log.Contents.Segments.All.Select(
                segment => AtomicFile.Read(topic.Test.Disk, segment.Path).Length)];
    }

    [Fact]
    public void Deleted_records_return_only_by_a_repair_that_says_so()
    {
        TestLog test = new();
        PartitionLog log = test.Open();
        log.Append(TestLog.Batch(records: 10));
        lock (log.Gate)
        {
            Assert.Equal(ErrorCode.None, log.AdvanceLogStartOffset(new Offset(6)));
        }

        Stop(test, isClean: true);
        Damage(test, LogStarts, "zeroed");

        string refusal = Assert.Throws<LogDirectoryException>(() => test.Restart()).Message;
        Assert.Contains($"{LogStarts}: it contains only zero bytes", refusal, StringComparison.Ordinal);
        Assert.Contains("fsck --repair", refusal, StringComparison.Ordinal);

        Finding finding = Assert.Single(Repair(test).Findings);
        Assert.Equal(FindingKind.Damage, finding.Kind);
        Assert.Contains("readable again", finding.What, StringComparison.Ordinal);
        Assert.Equal(new Offset(10), test.Restart().Open().LogEndOffset);
    }

    private static CompactedTopic Compacted()
    {
        CompactedTopic topic = new(new TestLog(config: CompactedTopic.Config));
        for (int i = 0; i < 100; i++)
        {
            topic.Append((i % 10 == 0 ? $"once-{i}" : "often", $"{i}"));
        }

        topic.Roll();
        Assert.NotNull(topic.Compact());
        topic.Append(("last", "100"));
        Assert.Equal(ErrorCode.None, topic.Log.Flush());
        topic.Test.Directory.CheckpointOffsets();
        Assert.Equal(12, topic.Read().Count);
        return topic;
    }

    private static List<(long, string?, string?)> ReadAll(TestLog test)
    {
        CompactedTopic topic = new(test);
        lock (topic.Log.Gate)
        {
            topic.Log.UpdateHighWatermark(topic.Log.LogEndOffset);
        }

        return topic.Read();
    }

    private static void Stop(TestLog test, bool isClean)
    {
        Assert.True(!isClean || test.Directory.Close(1));
        test.Simulated.LosePower();
    }

    private static void Damage(TestLog test, string file, string damage)
    {
        string path = $"{TestLog.Root}/{file}";
        AtomicFile.Write(test.Disk, TestLog.Root, file, damage switch
        {
            "zeroed" => new byte[AtomicFile.Read(test.Disk, path).Length],
            "garbled" => Encoding.ASCII.GetBytes("0\n1\nnonsense\n"),
            _ => [],
        });
        if (damage == "missing")
        {
            test.Disk.DeleteFile(path);
        }
    }

    private static LogDirectoryInspection Repair(TestLog test)
    {
        LogDirectoryInspection repair = new(test.Disk, TestLog.Root) { MayChange = true, RepairsCheckpoints = true };
        PartitionReport report = Assert.Single(repair.Run());
        Assert.DoesNotContain(report.Findings, static found => found.Kind == FindingKind.Damage);
        return repair;
    }
}
