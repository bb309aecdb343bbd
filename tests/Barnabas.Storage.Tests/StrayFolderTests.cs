using Barnabas.Kernel;
using Barnabas.Records;

namespace Barnabas.Storage.Tests;

/// <summary>Records that are kept beside a log of ten batches in several segments, written in epoch 3.</summary>
public sealed class StrayFolderTests
{
    private static readonly Uuid NewTopicId = new(8, 8);

    private TestLog _test = new();
    private readonly PartitionLog _log;

    public StrayFolderTests()
    {
        _log = _test.Open();
        for (int i = 0; i < 10; i++)
        {
            _log.Append(TestLog.Batch(), epoch: 3);
            if (i % 3 == 2)
            {
                _log.Roll(TestLog.Now);
            }
        }
    }

    private StrayFolders Strays => new(_test.Disk, TestLog.Root);

    [Fact]
    public void The_report_also_names_the_records_above_the_high_watermark()
    {
        List<string> reports = [];
        _test.Directory.FoundDamage += (_, what) => reports.Add(what);
        lock (_log.Gate)
        {
            _log.AppendAsLeader(TestLog.Batch(), new LeaderEpoch(3), AppendOrigin.Client, TestLog.Now, default);
        }

        Assert.Equal(ErrorCode.None, _log.KeepCopy(new Offset(4), TestLog.Now));

        Assert.Contains("4 to 9 of orders-0 were committed, and those up to 10 may have been", Assert.Single(reports));
    }

    [Fact]
    public void A_copy_has_all_that_is_truncated_is_reported_once_and_survives_a_power_failure()
    {
        byte[] all = _log.ReadAll();
        List<string> reports = [];
        _test.Directory.FoundDamage += (_, what) => reports.Add(what);

        Assert.Equal(ErrorCode.None, _log.KeepCopy(new Offset(4), TestLog.Now));
        Assert.Equal(ErrorCode.None, _log.KeepCopy(new Offset(4), TestLog.Now));
        _test = _test.Restart(losePower: true);

        Assert.StartsWith("Offsets 4 to 9 of orders-0 were committed", Assert.Single(reports));
        string name = Assert.Single(_test.Directory.Ignored);
        byte[] kept = [.. _test.Disk.List($"{TestLog.Root}/{name}")
            .Where(static file => file.EndsWith(".log", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .SelectMany(file => AtomicFile.Read(_test.Disk, $"{TestLog.Root}/{name}/{file}"))];
        Assert.Equal(all[(all.Length / 10 * 4)..], kept);
        Assert.Contains("Offsets 4 to 9 of orders-0", Strays.Explain(name));
        Assert.Contains("only the truncated end", Assert.Throws<LogDirectoryException>(() => Restore(name)).Message);
    }

    [Fact]
    public void Records_above_the_high_watermark_are_reported_as_possibly_lost()
    {
        List<string> reports = [];
        _test.Directory.FoundDamage += (_, what) => reports.Add($"lost: {what}");
        _test.Directory.FoundPossibleLoss += (_, what) => reports.Add($"possibly: {what}");
        lock (_log.Gate)
        {
            _log.AppendAsLeader(TestLog.Batch(), new LeaderEpoch(3), AppendOrigin.Client, TestLog.Now, default);
        }

        Assert.Equal(ErrorCode.None, _log.KeepCopy(new Offset(10), TestLog.Now));
        Assert.Equal(ErrorCode.None, _log.KeepCopy(new Offset(9), TestLog.Now));

        Assert.Collection(
            reports,
            static first => Assert.StartsWith("possibly: Offsets 10 to 10 of orders-0 may have been", first),
            static second => Assert.StartsWith("lost: Offsets 9 to 9 of orders-0 were", second));
    }

    [Fact]
    public void A_partition_that_was_set_aside_is_restored_and_the_broker_cannot_claim_a_clean_shutdown()
    {
        byte[] all = _log.ReadAll();
        string name = SetAside();
        _test.Open().Append(TestLog.Batch());
        Assert.True(_test.Directory.Close(brokerEpoch: 5));

        Restore(name);

        Assert.Equal(-1, _test.Directory.IntactBrokerEpoch);
        PartitionLog restored = _test.Open();
        Assert.Equal(all, restored.ReadAll());
        Assert.Equal(new Offset(10), restored.HighWatermark);
        Assert.NotEqual(name, Assert.Single(_test.Directory.Ignored));
    }

    [Fact]
    public void The_records_join_a_topic_that_was_created_again_in_its_first_epoch()
    {
        string name = SetAside();
        _test.Directory.Open(TestLog.Partition, NewTopicId, _test.Config, TestLog.Now);
        _test.Directory.Close(brokerEpoch: 5);

        Restore(name);

        PartitionLog restored = _test.Directory.Open(TestLog.Partition, NewTopicId, _test.Config, TestLog.Now).Log!;
        Assert.Equal(new Offset(10), restored.LogEndOffset);
        var batches = new RecordBatchIterator(restored.ReadAll());
        while (batches.MoveNext())
        {
            Assert.Equal(0, batches.Current.PartitionLeaderEpoch.Value);
        }

        Assert.Equal(0, restored.LeaderEpochs.Latest.Value);
    }

    [Fact]
    public void Records_of_a_new_topic_are_not_replaced()
    {
        string name = SetAside();
        _test.Directory.Open(TestLog.Partition, NewTopicId, _test.Config, TestLog.Now).Log!.Append(TestLog.Batch());
        _test.Directory.Close(brokerEpoch: 5);

        Assert.Contains("another topic", Assert.Throws<LogDirectoryException>(() => Restore(name)).Message);
        Assert.True(_test.Disk.FileExists($"{TestLog.Root}/{CleanShutdownMarker.Name}"));
    }

    [Fact]
    public void Nothing_is_restored_while_a_node_runs()
    {
        string name = SetAside();

        Assert.Contains(
            "in use", Assert.Throws<LogDirectoryException>(() => Strays.Restore(name, _test.Services.Entropy)).Message);
    }

    private string SetAside()
    {
        _test = _test.Restart();
        return Path.GetFileName(_test.Directory.SetAside(TestLog.Partition)!);
    }

    private void Restore(string name)
    {
        _test.Simulated.EndProcess();
        Strays.Restore(name, _test.Services.Entropy);
        _test = _test.Restart();
    }
}
