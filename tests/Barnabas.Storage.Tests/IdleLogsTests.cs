using Barnabas.Kernel;
using Barnabas.Simulation;

namespace Barnabas.Storage.Tests;

/// <summary>Housekeeping visits only logs that have changed, and misses none of them.</summary>
public sealed class IdleLogsTests
{
    private const int Logs = 50;
    private const string Positions = $"{TestLog.Root}/{ValidatedPositions.Name}";

    private readonly SimulatedDisk _simulated = new(1);
    private readonly WatchedDisk _disk;
    private readonly TestLog _test;
    private readonly ManualHousekeeping _housekeeping;
    private readonly List<PartitionLog> _logs;

    public IdleLogsTests()
    {
        _disk = new WatchedDisk(_simulated);
        _test = new TestLog(disk: _disk);
        _housekeeping = new ManualHousekeeping(_test);
        _logs = [.. Enumerable.Range(0, Logs).Select(number => _test.Open(new TopicPartition("orders", number)))];
        _logs.ForEach(static log => log.Append(TestLog.Batch()));
        _housekeeping.Tick();
    }

    [Fact]
    public void A_round_visits_and_writes_only_the_changed_log()
    {
        int written = 0;
        _logs[7].Append(TestLog.Batch());
        _test.Open(new TopicPartition("new", 0));
        _disk.OnWrite = (path, bytes) => written += path.StartsWith(Positions, StringComparison.Ordinal) ? bytes : 0;
        _housekeeping.Tick(3);
        Assert.InRange(written, 1, 60);

        _logs[8].Append(TestLog.Batch());
        _logs[8].Append(TestLog.Batch());
        Assert.Equal([_logs[8]], _test.Directory.TakeChangedLogs());
        Assert.Equal(0, Restart().Open(_logs[7].Partition).Recovery.BytesValidated);
    }

    [Fact]
    public void The_file_of_positions_stays_small()
    {
        for (int round = 0; round < 150; round++)
        {
            _logs.ForEach(static log => log.Append(TestLog.Batch()));
            _housekeeping.Tick();
            Assert.InRange(AtomicFile.Read(_disk, Positions).Length, 1, 70 * 1024);
        }

        Assert.All(ReadPositions().Values, static position => Assert.Equal(new Offset(151), position.EndOffset));
    }

    /// <summary>An older position may be from before a truncation, so only an unfinished write may leave one.</summary>
    [Fact]
    public void An_unfinished_section_is_ignored_and_a_damaged_one_makes_all_positions_void()
    {
        _logs[0].Append(TestLog.Batch());
        int first = AtomicFile.Read(_disk, Positions).Length;
        _housekeeping.Tick();
        byte[] two = AtomicFile.Read(_disk, Positions);
        for (int length = first; length <= two.Length; length++)
        {
            ValidatedPosition found = ValidatedPositions.Parse(two.AsSpan(0, length)).Logs[_logs[0].Partition];
            Assert.Equal(length == two.Length ? 2 : 1, found.EndOffset.Value);
        }

        _logs[1].Append(TestLog.Batch());
        _housekeeping.Tick();
        byte[] three = AtomicFile.Read(_disk, Positions);
        for (int bit = first * 8; bit < two.Length * 8; bit++)
        {
            three[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.Empty(ValidatedPositions.Parse(three).Logs);
            three[bit / 8] ^= (byte)(1 << (bit % 8));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Positions_are_complete_again_after_a_full_disk_or_the_loss_of_their_file(bool isFull)
    {
        _logs[3].Append(TestLog.Batch());
        if (isFull)
        {
            _simulated.FailNext(SimulatedDiskCall.Write, DiskError.NoSpace);
        }
        else
        {
            _disk.DeleteFile(Positions);
        }

        _housekeeping.Tick(2);
        Assert.False(_simulated.PlansFailure);
        Assert.Equal(Logs, ReadPositions().Count);
        Assert.Equal(new Offset(2), ReadPositions()[_logs[3].Partition].EndOffset);
    }

    [Fact]
    public void A_deleted_log_does_not_get_back_into_the_positions()
    {
        _logs[3].Append(TestLog.Batch());
        _test.Directory.Delete([_logs[3].Partition], TestLog.Now);
        _logs[4].Append(TestLog.Batch());
        _housekeeping.Tick(2);
        Assert.False(Restart().Directory.Remembers(_logs[3].Partition));
    }

    [Fact]
    public void A_truncation_and_a_roll_of_an_idle_log_are_noticed()
    {
        Assert.Equal(ErrorCode.None, _logs[1].TruncateTo(Offset.Zero, TestLog.Now));
        Assert.Equal(ErrorCode.None, _logs[2].Roll(TestLog.Now));
        _housekeeping.Tick(2);

        Assert.Equal(Offset.Zero, ReadPositions()[_logs[1].Partition].EndOffset);
        Assert.Equal(new Offset(1), _logs[2].RecoveryPoint);
        Assert.Empty(_test.Directory.TakeChangedLogs());
    }

    [Fact]
    public void Flush_ms_applies_to_a_log_that_gets_no_more_records()
    {
        PartitionLog log = _logs[5];
        log.Configure(log.Config with { FlushMs = 3000 });
        _housekeeping.Tick(2);
        Assert.Equal(Offset.Zero, log.RecoveryPoint);
        _housekeeping.Tick();
        Assert.Equal(log.LogEndOffset, log.RecoveryPoint);

        _housekeeping.Tick(10);
        Assert.Empty(_test.Directory.TakeChangedLogs());
        log.Append(TestLog.Batch());
        _housekeeping.Tick(3);
        Assert.Equal(log.LogEndOffset, log.RecoveryPoint);
    }

    [Fact]
    public void The_cleaner_learns_of_a_changed_policy()
    {
        Assert.Empty(_test.Directory.CompactedLogs);
        _logs[5].Configure(_test.Config with { Append = _test.Config.Append with { IsCompacted = true } });
        Assert.Equal([_logs[5]], _test.Directory.CompactedLogs);
        _test.Directory.Delete([_logs[5].Partition], TestLog.Now);
        Assert.Empty(_test.Directory.CompactedLogs);
    }

    [Fact]
    public void The_checkpoint_has_the_high_watermarks_of_all_logs_whichever_have_changed()
    {
        Random random = new(1);
        for (int round = 0; round < 30; round++)
        {
            for (int changes = random.Next(4); changes > 0; changes--)
            {
                PartitionLog log = _logs[random.Next(3) switch { 0 => 0, 1 => Logs - 1, _ => random.Next(Logs) }];
                log.Append(TestLog.Batch(records: random.Next(1, 200)));
                log.UpdateHighWatermark(new Offset(random.Next(500)));
            }

            if (round % 4 == 1)
            {
                int number = random.Next(Logs);
                _test.Directory.Delete([_logs[number].Partition], TestLog.Now);
                _logs[number] = _test.Open(new TopicPartition("later", round));
                _logs.Add(_test.Open(new TopicPartition("more", round)));
            }

            _test.Directory.CheckpointHighWatermarks();
            Assert.Equal(
                _logs.ToDictionary(static log => log.Partition, static log => log.HighWatermark),
                new FoundCheckpoints(_disk, TestLog.Root).HighWatermarks);
        }
    }

    private Dictionary<TopicPartition, ValidatedPosition> ReadPositions() =>
        ValidatedPositions.Parse(AtomicFile.Read(_disk, Positions)).Logs;

    private TestLog Restart()
    {
        _simulated.EndProcess();
        return new TestLog(2, disk: _simulated);
    }
}
