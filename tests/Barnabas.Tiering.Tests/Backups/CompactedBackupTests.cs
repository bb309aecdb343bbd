using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Storage;
using Record = Xunit.Record;

namespace Barnabas.Tiering.Tests;

/// <summary>The backup of a log whose records compaction removes.</summary>
public sealed class CompactedBackupTests
{
    private readonly BackupRig _rig = new();
    private readonly PartitionLog _log;

    public CompactedBackupTests()
    {
        _log = _rig.NewLog();
        _rig.Append(_log);
    }

    /// <summary>A new replica knows an epoch only from the first of its batches that compaction has left.</summary>
    [Theory]
    [InlineData(1, 2, true)]
    [InlineData(2, 2, true)]
    [InlineData(0, 2, false)]
    [InlineData(0, 0, false)]
    [InlineData(2, 0, false)]
    public void A_new_replica_continues_the_backup_only_if_compaction_explains_its_epochs(
        int epoch, int gap, bool continues)
    {
        _rig.Append(_log, epoch: 1);
        _rig.Leader(1).Save(_log, null, 1);
        (PartitionLog copy, LogBackup leader) = (_rig.NewLog(), _rig.Leader(3));
        _rig.Append(copy);
        _rig.Append(copy, epoch, gap: gap);
        _rig.Append(copy, epoch: 3);
        Assert.Equal(continues, Record.Exception(() => leader.Save(copy, null, 2)) is not StoreException);
        Assert.Equal((continues ? copy : _log).HighWatermark, _rig.Restore().LogEndOffset);
    }

    [Theory]
    [InlineData(10, 100_000_000)]
    [InlineData(400_000, 2)]
    public void A_compacted_log_is_saved_again_if_tombstones_may_be_gone_or_it_has_shrunk(int size, long nowMs)
    {
        _rig.Append(_log, size: size);
        _rig.Leader(0).Save(_log, null, 1);
        PartitionLog compacted = _rig.NewLog();
        _rig.Append(compacted);
        _rig.Append(compacted, gap: 8);
        compacted.Roll(1);
        _rig.Leader(1).Save(compacted, null, nowMs);
        _rig.AssertRestores(compacted);
    }

    [Fact]
    public void A_compacted_log_that_is_saved_again_replaces_its_backup_only_as_a_whole()
    {
        _rig.Leader(0).Save(_log, null, 1);
        (PartitionLog compacted, LogBackup leader) = (_rig.NewLog(), _rig.Leader(1));
        _rig.Append(compacted);
        Enumerable.Range(0, 17).ToList().ForEach(_ => _rig.Append(compacted, size: 4_200_000));
        compacted.Roll(1);
        Assert.False(leader.Save(compacted, null, 100_000_000));
        Assert.Equal(_log.HighWatermark, _rig.Folder.Of(BackupRig.Id).ReadNewest()!.End);
        Assert.True(leader.Save(compacted, null, 100_000_001));
        Assert.Equal(compacted.HighWatermark, _rig.Folder.Of(BackupRig.Id).ReadNewest()!.End);
    }

    [Fact]
    public void A_log_is_saved_again_if_tombstones_may_have_gone_before_its_compaction_was_turned_off()
    {
        _rig.Leader(0).Save(_log, null, 1);
        PartitionLog compacted = _rig.NewLog();
        _rig.Append(compacted, size: 0);
        _rig.Append(compacted, gap: 8);
        compacted.Roll(1);
        compacted.Configure(new());
        _rig.Leader(1).Save(compacted, null, 100_000_000);
        _rig.AssertRestores(compacted);
    }

    /// <summary>They may replace records that the backup has yet to read.</summary>
    [Theory]
    [InlineData(true, 10)]
    [InlineData(false, 6)]
    public void Records_that_become_compactable_during_a_round_are_saved_in_it(bool isCompacted, long end)
    {
        _log.Configure(new() { Append = new() { IsCompacted = isCompacted } });
        _rig.Append(_log, size: 4_200_000);
        _rig.Append(_log, size: 4_200_000);
        LogBackup leader = _rig.Leader(0, () =>
        {
            if (_log.LogEndOffset == new Offset(6))
            {
                _rig.Append(_log);
                _log.Roll(1);
                _rig.Append(_log);
            }
        });
        Assert.True(leader.Save(_log, null, 1));
        Assert.Equal(new Offset(end), _rig.Restore().LogEndOffset);
    }

    /// <summary>Even in the active segment, it lets compaction remove what its transaction replaces.</summary>
    [Fact]
    public void A_commit_during_a_round_is_saved_in_it()
    {
        _rig.Append(_log, size: 4_200_000);
        _log.Roll(1);
        _rig.Append(_log, producer: 1);
        _log.Roll(1);
        LogBackup leader = _rig.Leader(0, () =>
        {
            if (_log.LogEndOffset == new Offset(6))
            {
                _rig.EndTransaction(_log, 1, ControlRecordType.Commit);
            }
        });
        Assert.True(leader.Save(_log, null, 1));
        Assert.Equal(BackupRig.Committed(_log, new(6)), BackupRig.Committed(_rig.Restore(), new(6)));
    }
}
