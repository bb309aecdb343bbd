using Barnabas.Kernel;
using Barnabas.Simulation;

namespace Barnabas.Storage.Tests;

/// <summary>Topics whose records are compacted, and deleted when they are old; and those that once were.</summary>
public sealed class CompactDeleteTests
{
    private const long RetentionMs = 10_000;

    private static readonly DateTimeOffset Compacted =
        DateTimeOffset.FromUnixTimeMilliseconds(TestLog.Now + (2 * RetentionMs));

    private static readonly LogConfig _both =
        CompactedTopic.Config with { CleanupDelete = true, RetentionMs = RetentionMs };

    /// <summary>Otherwise a long compaction would begin anew after each round of retention.</summary>
    [Fact]
    public void Retention_leaves_a_log_alone_that_is_being_compacted()
    {
        CompactedTopic topic = Filled();
        NodeSeams seams = new SimulatedWorld(1).AddNode("node").Start();
        LogCleaner cleaner = new(
            topic.Test.Directories, topic.Test.Services, seams.Time, seams.Scheduler, new LogCleanerOptions());
        DirtyLog? taken = cleaner.Take();
        Assert.Same(topic.Log, taken?.Log);
        int before = topic.Log.SegmentCount;

        topic.Test.Directory.DeleteOldSegments(TestLog.Now + (2 * RetentionMs));
        Assert.Equal(before, topic.Log.SegmentCount);

        cleaner.GiveBack(topic.Log);
        topic.Test.Directory.DeleteOldSegments(TestLog.Now + (2 * RetentionMs));
        Assert.Equal(1, topic.Log.SegmentCount);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_running_compaction_waits_for_a_configuration_that_is_not_applied_yet(bool staysCompacted)
    {
        CompactedTopic topic = Filled();
        topic.Log.Configure(CompactedTopic.Config);
        (long before, bool awaits) = (topic.Log.SizeInBytes, false);
        topic.Test.Services.AwaitsConfigs = () => awaits;
        SimulatedWorld world = new(1);
        NodeSeams seams = world.AddNode("node").Start();
        LogCleanerOptions options = new() { Backoff = TimeSpan.FromHours(1) };
        new LogCleaner(topic.Test.Directories, topic.Test.Services, seams.Time, seams.Scheduler, options).Start();
        Assert.True(world.RunUntil(() => topic.Log.IsBeingCompacted, TimeSpan.FromSeconds(1)));

        awaits = true;
        Assert.False(world.RunUntil(() => !topic.Log.IsBeingCompacted, TimeSpan.FromMinutes(1)));
        Assert.Equal(before, topic.Log.SizeInBytes);

        topic.Log.Configure(CompactedTopic.Config with { Append = new() { IsCompacted = staysCompacted } });
        awaits = false;
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Equal((staysCompacted, false), (topic.Log.SizeInBytes < before, topic.Log.IsBeingCompacted));
    }

    /// <summary>A single step can hang on the disk for any time.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Segments_are_not_replaced_once_retention_is_held_back(bool isPaused)
    {
        CompactedTopic topic = Filled();
        long before = topic.Log.SizeInBytes;
        topic.Test.Services.IsRetentionPaused = isPaused;
        topic.Test.Services.AwaitsConfigs = () => !isPaused;

        Assert.False(topic.Compact()!.IsComplete);
        Assert.Equal(before, topic.Log.SizeInBytes);
    }

    /// <summary>The choice reads the disk, which may hang.</summary>
    [Fact]
    public void New_options_do_not_wait_for_the_choice_of_a_log()
    {
        CompactedTopic topic = Filled();
        NodeSeams seams = new SimulatedWorld(1).AddNode("node").Start();
        Thread applier = null!;
        LogCleaner cleaner = new(
            topic.Test.Directories, topic.Test.Services, seams.Time, seams.Scheduler, new LogCleanerOptions())
        {
            ReplicatedTo = log =>
            {
                applier.Start();
                Assert.True(applier.Join(TimeSpan.FromSeconds(30)));
                return log.LogEndOffset;
            },
        };
        applier = new(() => cleaner.Configure(new LogCleanerOptions { Threads = 2 }));

        cleaner.Take();

        Assert.Equal(2, cleaner.Options.Threads);
    }

    [Fact]
    public void Metrics_do_not_wait_for_the_choice_nor_that_for_a_checkpoint()
    {
        WatchedDisk disk = new(new SimulatedDisk(1));
        CompactedTopic topic = Filled(disk);
        NodeSeams seams = new SimulatedWorld(1).AddNode("node").Start();
        LogCleaner cleaner = null!;
        Thread metrics = new(() => cleaner.UncleanableIn(topic.Test.Directory));
        (bool hasMetrics, bool hasChosen) = (false, false);
        cleaner = new(topic.Test.Directories, topic.Test.Services, seams.Time, seams.Scheduler, new LogCleanerOptions())
        {
            ReplicatedTo = log =>
            {
                hasMetrics = Ends(metrics);
                return log.LogEndOffset;
            },
        };
        disk.OnWrite = (_, _) =>
        {
            disk.OnWrite = null;
            hasChosen = Ends(new Thread(() => cleaner.Take()));
        };

        topic.Test.Directory.CheckpointHighWatermarks();

        Assert.Equal((true, true), (hasMetrics, hasChosen));

        static bool Ends(Thread thread)
        {
            thread.Start();
            return thread.Join(TimeSpan.FromSeconds(30));
        }
    }

    /// <summary>A read that hangs would stop all threads of the cleaner.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_choice_reads_the_age_of_a_segment_at_most_once(bool isRestarted)
    {
        WatchedDisk disk = new(new SimulatedDisk(1));
        TestLog test = Filled(disk).Test;
        if (isRestarted)
        {
            test.Directory.Close(1);
            test = new(config: _both, disk: disk);
            test.Open();
        }

        PartitionLog log = test.Directory.OpenLogs.Single();
        log.Configure(_both with { MaxCompactionLagMs = 1000, MinCompactionLagMs = 1 });
        NodeSeams seams = new SimulatedWorld(1).AddNode("node").Start();
        LogCleaner cleaner = new(test.Directories, test.Services, new Clock(), seams.Scheduler, new());
        Dirtiness first = cleaner.Take()!.Dirtiness;
        cleaner.GiveBack(log);

        disk.OnRead = static (path, _) => Assert.Fail(path);

        Assert.Equal(first, cleaner.Take()!.Dirtiness);
        Assert.True(first.OverdueMs > 0);
    }

    [Fact]
    public void A_log_on_a_hanging_disk_is_not_chosen()
    {
        CompactedTopic topic = Filled();
        NodeSeams seams = new SimulatedWorld(1).AddNode("node").Start();
        LogCleaner cleaner = new(
            topic.Test.Directories, topic.Test.Services, seams.Time, seams.Scheduler, new LogCleanerOptions());

        topic.Test.Directory.Probe.Hangs = true;
        Assert.Null(cleaner.Take());

        topic.Test.Directory.Probe.Hangs = false;
        Assert.NotNull(cleaner.Take());
    }

    /// <summary>Its file is as young as the compaction, and the records behind it are older.</summary>
    [Fact]
    public void A_segment_that_compaction_has_emptied_does_not_hold_back_retention()
    {
        CompactedTopic topic = Filled();
        topic.Compact();
        Segment[] segments = topic.Log.Contents.Segments.All;
        Assert.True(segments.Length > 2);
        Assert.Equal(0, segments[0].Size);
        Assert.Equal(Compacted.ToUnixTimeMilliseconds(), topic.Test.Disk.LastModifiedMs(segments[0].Path));
        Assert.Equal(segments.Length - 1, topic.Log.DeleteOldSegments(TestLog.Now + (2 * RetentionMs)).Segments);
    }

    [Fact]
    public void A_compaction_just_before_a_kill_is_no_loss()
    {
        CompactedTopic topic = Filled();
        long before = topic.Log.SizeInBytes;
        topic.Test.Directory.WriteValidatedPositions();
        topic.Compact();

        Assert.InRange(topic.Test.Restart().Open().SizeInBytes, 1, before - 1);
    }

    [Fact]
    public void A_topic_that_is_not_compacted_any_more_has_lost_nothing()
    {
        CompactedTopic topic = Filled();
        topic.Compact();
        topic.Test.Directory.Close(1);
        List<string> lost = [];
        TestLog again = topic.Test.Restart(config: LogConfig.Default);
        again.Directory.FoundDamage += (_, what) => lost.Add(what);
        Assert.True(again.Open().SegmentCount > 1);
        again.Directory.FindGaps();
        Assert.Empty(lost);
    }

    /// <summary>The first segments are empty, and the checkpoint does not know of it.</summary>
    [Fact]
    public void An_interrupted_compaction_is_no_damage()
    {
        CompactedTopic topic = Filled();
        using (IEnumerator<long> steps = topic.Begin()!.Run().GetEnumerator())
        {
            while (topic.Log.Contents.Segments.All[0].Size > 0)
            {
                Assert.True(steps.MoveNext());
            }
        }

        Assert.True(topic.Log.Contents.Segments.All[1].Size > 0);
        Assert.True(topic.Test.Directory.Close(1));
        PartitionReport report = Assert.Single(new LogDirectoryInspection(topic.Test.Disk, TestLog.Root).Run());
        Assert.DoesNotContain(report.Findings, static finding => finding.Kind == FindingKind.Damage);
    }

    /// <summary>
    /// Nothing is removed from the first segment, and everything from the next ones, whose files are renamed one after
    /// the other.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_compaction_that_was_killed_at_any_call_is_no_damage(bool losePower)
    {
        int images = 0;
        for (bool crashed = true; crashed; images++)
        {
            var simulated = new SimulatedDisk((ulong)images + 1);
            var disk = new CrashingDisk(simulated, crashAt: 0, new Random(images));
            CompactedTopic topic = new(new TestLog(config: CompactedTopic.Config, disk: disk));
            foreach (string keys in (ReadOnlySpan<string>)["first", "same", "same", "same"])
            {
                topic.Append([.. Enumerable.Range(0, 15).Select(i => ($"{keys} {i}", (string?)new string('v', 100)))]);
                topic.Roll();
            }

            topic.Test.Directory.CheckpointOffsets();
            topic.Test.Directory.SyncCreated();
            disk.CrashAt = disk.Changes + images + 1;
            try
            {
                topic.Compact();
            }
            catch (PowerLossException)
            {
                // What the test is about.
            }

            crashed = disk.HasCrashed;
            if (losePower)
            {
                simulated.LosePower();
            }
            else
            {
                simulated.EndProcess();
            }

            PartitionReport report = Assert.Single(new LogDirectoryInspection(simulated, TestLog.Root).Run());
            Assert.All(report.Findings, found => Assert.True(found.Kind == FindingKind.Note, $"{images}: {found}"));
            Assert.Equal(new Offset(60), report.EndOffset);
        }

        Assert.True(images > 30, $"{images} images");
    }

    /// <summary>Each segment is full and has the same keys.</summary>
    private static CompactedTopic Filled(IDisk? disk = null)
    {
        CompactedTopic topic = new(new TestLog(config: _both, disk: disk ?? new SimulatedDisk(1, time: new Clock())));
        for (int round = 0; round < 4; round++)
        {
            topic.Append([.. Enumerable.Range(0, 15).Select(static key => ($"{key}", (string?)new string('v', 100)))]);
            topic.Roll();
        }

        return topic;
    }

    private sealed class Clock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => Compacted;
    }
}
