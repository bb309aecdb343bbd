using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Simulation;

namespace Barnabas.Storage.Tests;

/// <summary>
/// Two compactions, the second behind the delete horizon of the first, stopped at every call that changes the disk.
/// What is left must be the same table, and must come out of a further compaction as if nothing had happened.
/// </summary>
public sealed class CompactionCrashTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_crash_brings_back_nothing_and_loses_nothing(bool losePower, bool onWindows)
    {
        SortedDictionary<string, string> expected = Run(new SimulatedDisk(1)).Table();
        Assert.Equal(8, expected.Count);
        int images = 0;
        for (bool crashed = true; crashed; images++)
        {
            var simulated = new SimulatedDisk((ulong)images + 1);
            IDisk System() => onWindows ? new ReopeningDisk(new WindowsDisk(simulated)) : simulated;
            var disk = new CrashingDisk(System(), crashAt: 0, new Random(images));
            try
            {
                Run(disk, crashAfter: images);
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

            try
            {
                Verify(System(), expected);
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"crash at call {images}", failure);
            }
        }

        Assert.True(images > 80, $"{images} images");
    }

    private static CompactedTopic Run(IDisk disk, int crashAfter = int.MaxValue)
    {
        var topic = new CompactedTopic(new TestLog(3, CompactedTopic.Config, disk));
        for (int i = 0; i < 60; i++)
        {
            topic.Append(($"{i % 12}", i % 12 < 4 && i >= 48 ? null : $"{i} {new string('v', 90)}"));
            if (i % 10 == 5)
            {
                byte[] aborted = CompactedTopic.Batch([($"{i % 12}", "aborted")], 7, i / 10, transactional: true);
                topic.Log.AppendTransactional(aborted);
                topic.Log.AppendTransactional(TestLog.Marker(7, isAbort: true));
            }
        }

        topic.Roll();
        topic.Test.Directory.CheckpointOffsets();
        topic.Test.Directory.SyncCreated();
        if (disk is CrashingDisk crashing && crashAfter < int.MaxValue)
        {
            crashing.CrashAt = crashing.Changes + crashAfter + 1;
        }

        topic.Compact(TestLog.Now);
        topic.Append(("4", "last"));
        topic.Roll();
        topic.Compact(TestLog.Now + CompactedTopic.DeleteRetentionMs);
        topic.Test.Directory.RemoveDeleted(TestLog.Now + CompactedTopic.DeleteRetentionMs + 11);
        return topic;
    }

    private static void Verify(IDisk disk, SortedDictionary<string, string> expected)
    {
        var topic = new CompactedTopic(new TestLog(4, CompactedTopic.Config, disk));
        PartitionLog log = topic.Log;
        lock (log.Gate)
        {
            log.UpdateHighWatermark(log.LogEndOffset);
        }

        // The record between the two may have been too late.
        SortedDictionary<string, string> found = topic.Table();
        found["4"] = expected["4"];
        Assert.Equal(expected, found);
        Assert.DoesNotContain(
            disk.List(log.Identity.Directory),
            static name => name.EndsWith(".swap", StringComparison.Ordinal)
                || name.EndsWith(".cleaned", StringComparison.Ordinal));

        topic.Append(("4", "last"));
        topic.Roll();
        topic.Compact(TestLog.Now + CompactedTopic.DeleteRetentionMs);
        topic.Append(("x", null));
        topic.Roll();
        topic.Compact(TestLog.Now + (2 * CompactedTopic.DeleteRetentionMs));
        Assert.Equal(expected, topic.Table());
        // One record for each key, and the one that has just been deleted.
        Assert.Equal(expected.Count + 1, topic.Read(committed: false).Count);
    }
}
