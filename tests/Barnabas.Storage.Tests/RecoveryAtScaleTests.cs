using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Simulation;

namespace Barnabas.Storage.Tests;

/// <summary>Recovery of many logs at once, and the work that it leaves out.</summary>
public sealed class RecoveryAtScaleTests
{
    private const int Logs = 200;

    /// <summary>On the real disk, because the simulated one is for a single thread.</summary>
    [Fact]
    public void Logs_that_are_recovered_in_parallel_are_complete_and_stay_in_every_checkpoint()
    {
        string root = Directory.CreateTempSubdirectory("barnabas-storage").FullName;
        try
        {
            TestLog before = new(disk: new LinuxDisk(), root: root);
            List<PartitionLog> logs =
                [.. Enumerable.Range(0, Logs).Select(number => before.Open(new TopicPartition("orders", number)))];
            logs.ForEach(static log => log.Append(TestLog.Batch(producerId: 1, baseSequence: 0)));
            before.Directory.WriteValidatedPositions();
            before.Directory.CheckpointHighWatermarks();
            foreach (PartitionLog log in logs.Where(static log => log.Partition.Partition % 2 == 0))
            {
                log.Append(TestLog.Batch(producerId: 1, baseSequence: 1), epoch: 1);
            }

            logs.ForEach(static log => log.ReleaseFiles());
            before.Directory.Dispose();

            TestLog test = new(disk: new LinuxDisk(), root: root);
            Parallel.For(0, Logs, new ParallelOptions { MaxDegreeOfParallelism = 8 }, number => Recover(test, number));
            Assert.Equal(Logs, test.Directory.OpenLogs.Count);
            Assert.True(test.Directory.Close(1));
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    /// <summary>On ext4, a file that is emptied and written again waits for the device when it is closed.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_scan_rewrites_only_index_files_that_are_wrong(bool isWrong)
    {
        SimulatedDisk simulated = new(1);
        TestLog test = new(disk: simulated);
        PartitionLog log = test.Open();
        for (int i = 0; i < 50; i++)
        {
            log.Append(TestLog.Batch(valueBytes: 1000, timestamp: TestLog.Now + i));
        }

        test.Directory.WriteValidatedPositions();
        string index = log.Contents.Segments.Active.Files.PathOf(SegmentFileNames.OffsetIndex);
        byte[] right = AtomicFile.Read(simulated, index);
        if (isWrong)
        {
            simulated.FlipBit(index, position: 7, bit: 0);
        }

        simulated.EndProcess();
        WatchedDisk disk = new(simulated);
        test = new TestLog(disk: disk);
        List<string> written = [];
        disk.OnWrite = (path, _) => written.Add(path);
        test.Directory.RequireValidation(TestLog.Partition);

        Assert.Equal(log.SizeInBytes, test.Open().Recovery.BytesValidated);
        Assert.Equal(isWrong ? [index] : [], written);
        Assert.Equal(right, AtomicFile.Read(simulated, index));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_log_without_index_entries_gets_no_index_files_after_a_kill(bool wasValidated)
    {
        TestLog test = new();
        test.Open().Append(TestLog.Batch());
        if (wasValidated)
        {
            test.Directory.WriteValidatedPositions();
        }

        PartitionLog log = test.Restart().Open();
        Assert.Equal(new Offset(1), log.Append(TestLog.Batch()).BaseOffset);
        Assert.DoesNotContain(
            test.Disk.List(log.Identity.Directory), static name => name.EndsWith("index", StringComparison.Ordinal));
    }

    [Fact]
    public void A_log_with_many_segments_is_checked_for_gaps_over_several_rounds()
    {
        TestLog test = new();
        PartitionLog log = test.Open();
        for (int i = 0; i < 250; i++)
        {
            log.Append(TestLog.Batch());
            log.Roll(TestLog.Now);
        }

        Assert.True(test.Directory.Close(1));
        test.Disk.DeleteFile(log.Contents.Segments.All[240].Path);
        // As after Apache Kafka. With the positions, the start notices the loss.
        test.Disk.DeleteFile($"{TestLog.Root}/{ValidatedPositions.Name}");
        test = test.Restart();
        log = test.Open();

        test.Directory.FindGaps();
        test.Directory.FindGaps();
        Assert.False(log.HasLostRecords);
        test.Directory.FindGaps();
        Assert.True(log.HasLostRecords);
    }

    private static void Recover(TestLog test, int number)
    {
        PartitionLog log = test.Open(new TopicPartition("orders", number));
        int last = number % 2 == 0 ? 1 : 0;
        Assert.Equal(new Offset(last + 1), log.LogEndOffset);
        Assert.Equal(new LeaderEpoch(last), log.LeaderEpochs.Latest);
        Assert.Equal(last, Assert.Single(log.ListProducers()).LastSequence);
        if (number % 20 == 0)
        {
            // Housekeeping runs meanwhile.
            test.Directory.WriteValidatedPositions();
            test.Directory.CheckpointHighWatermarks();
            Assert.Equal(Logs, new FoundCheckpoints(test.Disk, test.Directory.Path).HighWatermarks.Count);
            byte[] positions = AtomicFile.Read(test.Disk, $"{test.Directory.Path}/{ValidatedPositions.Name}");
            Assert.Equal(Logs, ValidatedPositions.Parse(positions).Logs.Count);
        }
    }
}
