using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Simulation;

namespace Barnabas.Storage.Tests;

/// <summary>Folders that an operator has moved or restored, so that the checkpoints are not theirs.</summary>
public sealed class RestoredFolderTests
{
    private const string Folder = $"{TestLog.Root}/orders-0";
    private const string OtherRoot = "/more";

    private static readonly LogConfig Plain = CompactedTopic.Config with { Append = new AppendRules() };

    public enum End
    {
        Clean,
        Kill,
        Power,
    }

    /// <summary>What the directory had before the folder is put there.</summary>
    public enum Place
    {
        Nothing,
        EmptyLog,
        ShorterLog,
        LostLog,
    }

    public static TheoryData<End> Ends => [.. Enum.GetValues<End>()];

    public static TheoryData<Place, End, bool> Restores
    {
        get
        {
            TheoryData<Place, End, bool> all = [];
            foreach (Place place in Enum.GetValues<Place>())
            {
                foreach (End end in Enum.GetValues<End>())
                {
                    all.Add(place, end, true);
                    all.Add(place, end, false);
                }
            }

            return all;
        }
    }

    [Theory]
    [MemberData(nameof(Restores))]
    public void A_compacted_folder_keeps_its_records_wherever_it_is_put(Place place, End end, bool hasId)
    {
        CompactedTopic source = Compacted();
        var records = source.Read(committed: false);
        TestLog test = Prepared(place, end);
        CopyFolder(source, test.Disk, hasId);

        // The first starts end before the folder is registered.
        for (int start = 0; start < 4; start++)
        {
            CompactedTopic topic = new(test = test.Restart(losePower: start > 0));
            Assert.Equal(records, topic.Read(committed: false));
            Assert.Equal(source.Log.LogEndOffset, topic.Log.PossiblyCommittedEnd);
            Assert.Null(topic.Log.Recovery.MissingSegments);
            test.Directory.CheckpointHighWatermarks();
            new ManualHousekeeping(test).Tick(start / 2);
        }

        Assert.Empty(Strays(test));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_formerly_compacted_folder_keeps_its_records_on_a_new_disk(bool hasId)
    {
        CompactedTopic source = Compacted();
        SimulatedDisk disk = new(2);
        LogDirectories.Format(disk, TestLog.Root, "cluster", TestLog.NodeId, new Uuid(1, 2));
        CopyFolder(source, disk, hasId);

        CompactedTopic topic = new(new TestLog(2, Plain, disk).Restart());

        Assert.Equal(source.Read(committed: false), topic.Read(committed: false));
    }

    [Fact]
    public void A_power_failure_at_any_step_of_the_first_start_loses_nothing()
    {
        CompactedTopic source = Compacted();
        bool hasCrashed = true;
        for (int calls = 0; hasCrashed; calls++)
        {
            TestLog test = Prepared((Place)(calls % 4), End.Kill);
            CopyFolder(source, test.Disk, hasId: true);
            test = test.Restart();
            test.Simulated.CrashAfter(calls / 4);
            hasCrashed = Xunit.Record.Exception(() =>
            {
                test.Open();
                new ManualHousekeeping(test).Tick();
            }) is SimulatedCrashException || calls % 4 != (int)Place.ShorterLog;
            test.Simulated.CrashAfter(null);

            CompactedTopic topic = new(test.Restart(losePower: true));

            Assert.Equal(source.Read(committed: false), topic.Read(committed: false));
        }
    }

    [Fact]
    public void A_folder_that_was_absent_between_a_kill_and_a_clean_stop_is_recovered()
    {
        CompactedTopic source = Compacted();
        source.Append(("unflushed", "value"));
        var records = source.Read(committed: false);
        TestLog test = source.Test;
        test.Disk.Rename(Folder, "/away");
        test = test.Restart();
        Stop(test, End.Clean);
        test.Disk.Rename("/away", Folder);

        Assert.Equal(records, new CompactedTopic(test.Restart()).Read(committed: false));
    }

    [Theory]
    [MemberData(nameof(Ends))]
    public void The_checkpoints_follow_a_folder_to_another_directory_and_back(End end)
    {
        CompactedTopic source = Compacted();
        (TestLog test, PartitionLog log) = (source.Test, source.Log);
        LogDirectories directories = test.Directories;
        foreach (string root in (string[])[OtherRoot, TestLog.Root, OtherRoot])
        {
            Assert.Equal(ErrorCode.None, log.Append(CompactedTopic.Batch([("a", "1"), ("b", "2")])).Error);
            Offset start = log.LogEndOffset + -1;
            Assert.Equal(ErrorCode.None, log.AdvanceLogStartOffset(start));
            Assert.Equal(ErrorCode.None, log.Flush());
            foreach (LogDirectory directory in directories.All)
            {
                directory.RegisterFolders();
                directory.CheckpointOffsets();
                Assert.True(end != End.Clean || directory.Close(1));
            }

            EndProcess(test, end);
            test.Disk.CreateDirectory(root);
            if (LogDirectories.ReadMeta(test.Disk, root) is null)
            {
                LogDirectories.Format(test.Disk, root, "cluster", TestLog.NodeId, new Uuid(5, 5));
                test.Disk.SyncDirectory("/");
            }

            test.Disk.Rename(log.Identity.Directory, $"{root}/orders-0");

            LogOpenResult opened = OpenInEither(test, out directories);

            Assert.Null(opened.Message);
            log = opened.Log!;
            Assert.Equal((start, start + 1), (log.LogStartOffset, log.LogEndOffset));
        }
    }

    [Theory]
    [InlineData(TestLog.Root)]
    [InlineData(OtherRoot)]
    public void A_backup_from_before_a_move_is_known_to_lack_records(string root)
    {
        TestLog test = Compacted().Test;
        Stop(test, End.Clean);
        SimulatedSnapshot? backup = test.Simulated.TakeSnapshot(Folder);
        LogDirectories.Format(test.Disk, OtherRoot, "cluster", TestLog.NodeId, new Uuid(5, 5));
        test.Disk.Rename(Folder, $"{OtherRoot}/orders-0");
        OpenInEither(test, out LogDirectories directories).Log!.Append(CompactedTopic.Batch([("a", "1")]));
        Assert.All(directories.All, static directory => Assert.True(directory.Close(1)));
        test.Simulated.Restore($"{OtherRoot}/orders-0", null);
        test.Simulated.Restore($"{root}/orders-0", backup);

        LogOpenResult opened = OpenInEither(test, out _);

        Assert.Null(opened.Log);
        Assert.Contains("offset 12", opened.Message);
    }

    [Theory]
    [InlineData(End.Clean)]
    [InlineData(End.Kill)]
    public void A_segment_that_a_move_has_left_behind_is_noticed(End end)
    {
        TestLog test = Compacted().Test;
        Stop(test, end);
        LogDirectories.Format(test.Disk, OtherRoot, "cluster", TestLog.NodeId, new Uuid(5, 5));
        test.Disk.DeleteFile(SegmentFileNames.PathOf(Folder, Offset.Zero, SegmentFileNames.Log));
        test.Disk.Rename(Folder, $"{OtherRoot}/orders-0");

        Assert.True(OpenInEither(test, out _).LacksSealedSegments);
    }

    [Theory]
    [InlineData(TestLog.Root, OtherRoot)]
    [InlineData(OtherRoot, TestLog.Root)]
    public void Of_two_folders_the_one_that_is_further_ahead_is_used(string stale, string current)
    {
        CompactedTopic topic = Compacted();
        SimulatedDisk disk = topic.Test.Simulated;
        Assert.Equal(ErrorCode.None, topic.Log.Flush());
        SimulatedSnapshot? earlier = disk.TakeSnapshot(Folder);
        topic.Append(("later", "value"));
        Stop(topic.Test, End.Clean);
        LogDirectories.Format(disk, OtherRoot, "cluster", TestLog.NodeId, new Uuid(5, 5));
        disk.Restore($"{current}/orders-0", disk.TakeSnapshot(Folder));
        disk.Restore($"{stale}/orders-0", earlier);

        Assert.Equal(new Offset(12), OpenInEither(topic.Test, out _).Log?.LogEndOffset);
    }

    [Theory]
    [InlineData("00000000000000000000.log")]
    [InlineData("00000000000000000010.log")]
    [InlineData(PartitionMetadataFile.Name)]
    public void A_complete_copy_is_preferred_to_the_remains_of_an_interrupted_move(string removed)
    {
        TestLog test = Compacted().Test;
        Stop(test, End.Clean);
        LogDirectories.Format(test.Disk, OtherRoot, "cluster", TestLog.NodeId, new Uuid(5, 5));
        test.Simulated.Restore($"{OtherRoot}/orders-0", test.Simulated.TakeSnapshot(Folder));
        test.Disk.DeleteFile($"{Folder}/{removed}");

        Assert.Equal($"{OtherRoot}/orders-0", OpenInEither(test, out _).Log?.Identity.Directory);
    }

    [Fact]
    public void Restoring_a_stray_folder_hides_no_missing_segment_of_another_log()
    {
        TestLog test = Compacted().Test;
        TopicPartition other = new("other", 0);
        test.Open(other);
        string stray = test.Directory.CloseAndSetAside(other)!;
        Stop(test, End.Clean);
        test.Disk.DeleteFile(SegmentFileNames.PathOf(Folder, Offset.Zero, SegmentFileNames.Log));

        new StrayFolders(test.Disk, TestLog.Root).Restore(Path.GetFileName(stray), test.Services.Entropy);

        Assert.True(OpenInEither(test, out _).LacksSealedSegments);
    }

    [Fact]
    public void An_unfinished_write_in_a_folder_from_elsewhere_is_no_damage()
    {
        TestLog test = Prepared(Place.Nothing, End.Clean);
        CompactedTopic source = new(new TestLog(10, CompactedTopic.Config));
        source.Append(("a", "1"));
        CopyFolder(source, test.Disk, hasId: true);
        string last = SegmentFileNames.PathOf(Folder, Offset.Zero, SegmentFileNames.Log);
        using (IDiskFile file = test.Disk.Open(last, FileOpening.ReadWrite))
        {
            file.Write(TestLog.Batch().AsSpan(0, 70), file.Length);
        }

        PartitionReport report = new LogDirectoryInspection(test.Disk, TestLog.Root).Run().Single();

        Assert.DoesNotContain(report.Findings, static finding => finding.Kind == FindingKind.Damage);
        Assert.Equal(new Offset(1), test.Restart().Open().LogEndOffset);
    }

    [Fact]
    public void Fsck_says_that_the_gaps_of_a_folder_from_elsewhere_may_be_from_compaction()
    {
        TestLog test = Prepared(Place.Nothing, End.Clean);
        CopyFolder(Compacted(), test.Disk, hasId: true);

        PartitionReport report = new LogDirectoryInspection(test.Disk, TestLog.Root).Run().Single();

        Assert.Contains(report.Findings, static finding => finding.What.Contains("no damage if the topic"));
    }

    [Theory]
    [MemberData(nameof(Ends))]
    public void A_damaged_list_of_folders_is_reported_and_costs_no_record(End end)
    {
        CompactedTopic source = Compacted();
        TestLog test = Prepared(Place.ShorterLog, end);
        CopyFolder(source, test.Disk, hasId: true);
        test.Simulated.FlipBit($"{TestLog.Root}/{FolderCheckpoint.Name}", 3, 1);

        test = test.Restart();

        Assert.Contains(FolderCheckpoint.Name, Assert.Single(test.Directory.RebuiltCheckpoints));
        Assert.Equal(source.Read(committed: false), new CompactedTopic(test.Restart()).Read(committed: false));
    }

    [Theory]
    [InlineData(true, false, 1)]
    [InlineData(true, true, 1)]
    [InlineData(false, false, 0)]
    [InlineData(false, true, 0)]
    public void A_backup_undoes_a_deletion_of_records_only_without_its_id(bool hasId, bool isListDamaged, int start)
    {
        CompactedTopic topic = new(new TestLog(20, CompactedTopic.Config));
        topic.Append(("a", "1"), ("b", "2"));
        Assert.Equal(ErrorCode.None, topic.Log.AdvanceLogStartOffset(new Offset(1)));
        Stop(topic.Test, End.Clean);
        if (isListDamaged)
        {
            topic.Test.Simulated.FlipBit($"{TestLog.Root}/{FolderCheckpoint.Name}", 3, 1);
        }

        if (!hasId)
        {
            Uuid? id = FolderIdFile.Find(topic.Test.Disk.List(Folder));
            topic.Test.Disk.DeleteFile($"{Folder}/{FolderIdFile.Prefix}{id}");
        }

        Assert.Equal(new Offset(start), topic.Test.Restart().Open().LogStartOffset);
    }

    [Fact]
    public void The_checkpoints_of_an_earlier_topic_keep_no_folder_offline()
    {
        TestLog test = new(20, Plain);
        test.Directory.Open(TestLog.Partition, new Uuid(3, 3), Plain, TestLog.Now).Log!.Append(TestLog.Batch(50));
        Stop(test, End.Clean);
        test.Simulated.Restore(Folder, null);
        CopyFolder(Compacted(), test.Disk, hasId: true);

        Assert.Equal(new Offset(11), test.Restart().Open().LogEndOffset);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_start_offset_of_a_log_hides_no_record_of_another(bool startsBetween)
    {
        CompactedTopic earlier = new(new TestLog(20, CompactedTopic.Config));
        earlier.Append(("a", "1"), ("b", "2"));
        Assert.Equal(ErrorCode.None, earlier.Log.AdvanceLogStartOffset(new Offset(1)));
        Stop(earlier.Test, End.Clean);
        earlier.Test.Simulated.Restore(Folder, null);
        TestLog test = startsBetween ? earlier.Test.Restart() : earlier.Test;
        CopyFolder(Compacted(), test.Disk, hasId: true);

        Assert.Equal(Offset.Zero, test.Restart().Open().LogStartOffset);
    }

    [Fact]
    public void A_later_copy_of_the_same_folder_opens_in_a_restored_directory()
    {
        CompactedTopic topic = Compacted();
        Stop(topic.Test, End.Clean);
        SimulatedSnapshot? backup = topic.Test.Simulated.TakeSnapshot(TestLog.Root);
        topic = new CompactedTopic(topic.Test.Restart());
        topic.Append(("later", "value"));
        var records = topic.Read(committed: false);
        Stop(topic.Test, End.Clean);
        SimulatedSnapshot? later = topic.Test.Simulated.TakeSnapshot(Folder);
        topic.Test.Simulated.Restore(TestLog.Root, backup);
        topic.Test.Simulated.Restore(Folder, later);

        Assert.Equal(records, new CompactedTopic(topic.Test.Restart()).Read(committed: false));
    }

    [Fact]
    public void A_compacted_log_survives_the_removal_of_all_of_Kafkas_checkpoints_after_a_crash()
    {
        CompactedTopic topic = Compacted();
        var records = topic.Read(committed: false);
        Assert.Equal(ErrorCode.None, topic.Log.Flush());
        Stop(topic.Test, End.Power);
        foreach (string name in topic.Test.Disk.List(TestLog.Root).Where(static n => n.Contains("-checkpoint")))
        {
            topic.Test.Disk.DeleteFile($"{TestLog.Root}/{name}");
        }

        Assert.Equal(records, new CompactedTopic(topic.Test.Restart()).Read(committed: false));
    }

    [Theory]
    [MemberData(nameof(Ends))]
    public void No_byte_of_a_damaged_folder_is_deleted(End end)
    {
        TestLog test = Prepared(Place.Nothing, end);
        CopyFolder(Compacted(), test.Disk, hasId: true);
        long bytes = TruncatedRecords.SizeOf(test.Disk, Folder);
        string first = SegmentFileNames.PathOf(Folder, Offset.Zero, SegmentFileNames.Log);
        test.Simulated.FlipBit(first, 66, 1);
        PartitionReport report = new LogDirectoryInspection(test.Disk, TestLog.Root).Run().Single();
        Assert.Contains(report.Findings, finding => finding.Kind == FindingKind.Damage && finding.Path == first);
        test = test.Restart();

        LogOpenResult opened = test.Directory.Open(TestLog.Partition, TestLog.TopicId, test.Config, TestLog.Now);

        Assert.Contains(
            end == End.Clean ? "nothing was deleted" : "is kept in", opened.Message ?? opened.Log!.Recovery.Reason);
        Assert.Equal(bytes, Strays(test).Append(Folder).Sum(folder => TruncatedRecords.SizeOf(test.Disk, folder)));
        // With this note they would take the room for a follower's copies.
        Assert.DoesNotContain(TruncatedRecords.NoteName, Strays(test).SelectMany(test.Disk.List));
    }

    private static LogOpenResult OpenInEither(TestLog test, out LogDirectories directories)
    {
        directories = LogDirectories.Open(new([TestLog.Root, OtherRoot], TestLog.NodeId), test.Services);
        return directories.DirectoryFor(TestLog.Partition, null)!
            .Open(TestLog.Partition, TestLog.TopicId, test.Config, TestLog.Now);
    }

    private static CompactedTopic Compacted()
    {
        CompactedTopic topic = new(new TestLog(10, CompactedTopic.Config));
        for (int i = 0; i < 5; i++)
        {
            topic.Append(($"key {i}", new string('v', 1100)));
            topic.Append(("same", $"{i}"));
            topic.Roll();
        }

        topic.Append(("last", "value"));
        Assert.NotNull(topic.Compact());
        new ManualHousekeeping(topic.Test).Tick();
        Assert.Equal(7, topic.Read().Count);
        return topic;
    }

    private static TestLog Prepared(Place place, End end)
    {
        TestLog test = new(20, CompactedTopic.Config);
        CompactedTopic? topic = place == Place.Nothing ? null : new CompactedTopic(test);
        if (place is Place.ShorterLog or Place.LostLog)
        {
            topic!.Append(("other", "value"));
        }

        Stop(test, end);
        test.Simulated.Restore(Folder, null);
        if (place == Place.LostLog)
        {
            Stop(test = test.Restart(), end);
        }

        return test;
    }

    private static void Stop(TestLog test, End end)
    {
        new ManualHousekeeping(test).Tick();
        Assert.True(end != End.Clean || test.Directory.Close(1));
        EndProcess(test, end);
    }

    private static void EndProcess(TestLog test, End end) =>
        (end == End.Power ? (Action)test.Simulated.LosePower : test.Simulated.EndProcess)();

    /// <param name="hasId">False for a folder of Apache Kafka or an earlier release.</param>
    private static void CopyFolder(CompactedTopic source, IDisk target, bool hasId)
    {
        target.CreateDirectory(Folder);
        foreach (string name in source.Test.Disk.List(Folder).Where(name => hasId || !name.Contains("barnabas")))
        {
            AtomicFile.Write(target, Folder, name, AtomicFile.Read(source.Test.Disk, $"{Folder}/{name}"));
        }

        target.SyncDirectory(TestLog.Root);
    }

    private static IEnumerable<string> Strays(TestLog test) => test.Disk.List(TestLog.Root)
        .Where(static name => name.EndsWith("-stray", StringComparison.Ordinal))
        .Select(static name => $"{TestLog.Root}/{name}");
}
