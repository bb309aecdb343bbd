using Barnabas.Kernel;
using Barnabas.Storage;

namespace Barnabas.Tiering.Tests;

/// <summary>The backup of a log that has lost records.</summary>
public sealed class LostRecordsBackupTests
{
    private readonly BackupRig _rig = new();
    private readonly PartitionLog _log;

    public LostRecordsBackupTests()
    {
        _log = _rig.NewLog();
        _rig.Append(_log);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_leader_that_has_lost_saved_records_keeps_the_backup_until_it_is_deleted(int batches)
    {
        _rig.Leader(0).Save(_log, null, 1);
        (PartitionLog other, LogBackup leader) = (_rig.NewLog(), _rig.Leader(1));
        Enumerable.Range(0, batches).ToList().ForEach(_ => _rig.Append(other, epoch: 1));
        Assert.Throws<StoreException>(() => leader.Save(other, null, 2));
        _rig.AssertRestores(_log);

        _rig.Folder.Of(BackupRig.Id).DeleteAll();
        _rig.Append(other, epoch: 1);
        leader.Save(other, null, 3);
        _rig.AssertRestores(other);
    }

    [Theory]
    [InlineData(true, true, 2)]
    [InlineData(false, false, 2)]
    [InlineData(false, true, 100_000_000)]
    public void A_backup_is_kept_if_the_log_is_known_to_have_lost_a_file(bool isOnlyReplica, bool wasSaved, long nowMs)
    {
        _rig.Leader(0).Save(_log, null, 1);
        byte[] saved = BackupRig.Committed(_log);
        if (!wasSaved)
        {
            _rig.Append(_log);
        }

        _log.Roll(1);
        _rig.Append(_log);
        _log.Roll(1);
        _rig.Append(_log);
        (PartitionLog damaged, LogBackup leader) = (_rig.LoseFile(_log, isOnlyReplica), _rig.Leader(1));
        Assert.Contains(
            "has lost",
            Assert.Throws<StoreException>(() => leader.Save(damaged, null, nowMs)).Message,
            StringComparison.Ordinal);
        Assert.Equal(saved, BackupRig.Committed(_rig.Restore()));

        _rig.Folder.Of(BackupRig.Id).DeleteAll();
        Assert.True(leader.Save(damaged, null, nowMs + 1));
        Assert.True(leader.Save(damaged, null, nowMs + 2));
        Assert.Equal(damaged.HighWatermark, _rig.Restore().LogEndOffset);
    }

    [Fact]
    public void A_backup_that_has_the_records_of_a_gap_keeps_them_and_goes_on()
    {
        _rig.Leader(0).Save(_log, null, 1);
        byte[] saved = BackupRig.Committed(_log);
        _log.Roll(1);
        _rig.Append(_log);
        PartitionLog damaged = _rig.LoseFile(_log, isOnlyReplica: false);
        Assert.True(_rig.Leader(1).Save(damaged, null, 2));
        Assert.False(_rig.Plan().Logs[0].Saved.HasGap);
        Assert.Equal([.. saved, .. BackupRig.Committed(damaged, new(2))], BackupRig.Committed(_rig.Restore()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_start_that_was_raised_before_a_gap_appeared_is_no_loss(bool isOnlyReplica)
    {
        byte[] saved = SaveThreeSegments()[BackupRig.Committed(_log).Length..];
        _log.AdvanceLogStartOffset(new(1));
        PartitionLog damaged = _rig.LoseFile(_log, isOnlyReplica, baseOffset: 2);
        _rig.Append(damaged);

        Assert.True(_rig.Leader(1).Save(damaged, null, 2));

        PartitionLog restored = _rig.Restore();
        Assert.Equal((1, 8), (restored.LogStartOffset.Value, restored.LogEndOffset.Value));
        Assert.Equal([.. saved, .. BackupRig.Committed(damaged, new(6))], BackupRig.Committed(restored, new(2)));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(300_000)]
    public void A_chunk_that_went_to_another_store_does_not_cost_the_records_of_a_gap(int size)
    {
        byte[] saved = SaveThreeSegments();
        (PartitionLog damaged, LogBackup leader) = (_rig.LoseFile(_log, false, baseOffset: 2), _rig.Leader(1));
        var real = _rig.Bucket.Contents.ToList();
        _rig.Append(damaged, size: size);
        leader.Save(damaged, null, 2);
        _rig.PutBack(real);
        _rig.Append(damaged);

        Assert.Throws<StoreException>(() => leader.Save(damaged, null, 3));
        Assert.True(leader.Save(damaged, null, 4));

        Assert.Equal([.. saved, .. BackupRig.Committed(damaged, new(6))], BackupRig.Committed(_rig.Restore()));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(300_000)]
    public void A_leader_that_began_in_another_store_keeps_a_backup_with_records_that_it_has_lost(int size)
    {
        _rig.Leader(0).Save(_log, null, 1);
        var real = _rig.Bucket.Contents.ToList();
        _rig.Bucket.Contents.Clear();
        (PartitionLog other, LogBackup leader) = (_rig.NewLog(), _rig.Leader(1));
        _rig.Append(other, epoch: 1, size: size);
        leader.Save(other, null, 2);
        _rig.PutBack(real);
        _rig.Append(other, epoch: 1);

        Assert.Throws<StoreException>(() => leader.Save(other, null, 3));
        Assert.Throws<StoreException>(() => leader.Save(other, null, 4));

        _rig.AssertRestores(_log);
    }

    [Fact]
    public void Chunks_are_not_replaced_by_remote_segments_with_a_hole()
    {
        (RemoteSegments all, RemoteSegments some) = (new("orders", BackupRig.Id), new("orders", BackupRig.Id));
        _rig.Upload(_log, all);
        _rig.Append(_log);
        _rig.Upload(_log, all);
        _rig.Leader(0).Save(_log, all, 1);
        (PartitionLog replica, LogBackup leader) = (_rig.Restore(new(-1, -1)), _rig.Leader(1));
        _rig.Leader(0).Save(_log, null, 2);
        some.Apply(all.At(Offset.Zero).Single() with { State = RemoteSegmentState.CopyStarted });
        some.Apply(all.At(Offset.Zero).Single());
        _rig.Append(replica);
        _rig.Upload(replica, some);

        Assert.Throws<StoreException>(() => leader.Save(replica, some, 3));
        Assert.True(_rig.Plan().Logs[0].Saved is { ChunksFrom.Value: 0, End.Value: 4 });

        _rig.Folder.Of(BackupRig.Id).DeleteAll();
        Assert.True(leader.Save(replica, some, 4));
        Assert.Equal([(new Offset(2), new Offset(4))], _rig.Plan().Logs[0].Saved.FindHoles());
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(2, 4)]
    public void A_gap_at_the_first_save_is_known_to_a_restore_until_the_start_passes_it(long lost, long gapEnd)
    {
        AppendTwoSegments();
        (PartitionLog damaged, LogBackup leader) = (_rig.LoseFile(_log, false, lost), _rig.Leader(1));
        Assert.True(leader.Save(damaged, null, 1));
        _rig.Append(damaged);
        Assert.True(leader.Save(damaged, null, 2));
        Assert.True(_rig.Leader(2).Save(damaged, null, 3));
        Assert.True(_rig.Plan().Logs[0].Saved is { HasGap: true, End.Value: 8 });
        Assert.Equal(gapEnd, _rig.Plan().Logs[0].Saved.GapEnd.Value);

        damaged.AdvanceLogStartOffset(new(gapEnd));
        Assert.True(_rig.Leader(3).Save(damaged, null, 4));
        Assert.False(_rig.Plan().Logs[0].Saved.HasGap);
    }

    /// <summary>It may be complete, or a copy of the incomplete replica.</summary>
    [Theory]
    [InlineData(3)]
    [InlineData(100_000_000)]
    public void A_leader_without_the_gap_of_its_backup_goes_on_and_reports_it_until_it_is_deleted(long nowMs)
    {
        AppendTwoSegments();
        _rig.Leader(0).Save(_rig.LoseFile(_log, false, baseOffset: 2), null, 1);
        (PartitionLog complete, LogBackup leader) = (_rig.NewLog(), _rig.Leader(1));
        Enumerable.Range(0, 4).ToList().ForEach(_ => _rig.Append(complete));
        complete.Roll(1);

        string problem = Assert.Throws<StoreException>(() => leader.Save(complete, null, nowMs)).Message;
        Assert.Contains("had lost records below offset 4", problem, StringComparison.Ordinal);
        Assert.True(_rig.Plan().Logs[0].Saved is { HasGap: true, End.Value: 8 });

        _rig.Folder.Of(BackupRig.Id).DeleteAll();
        Assert.True(leader.Save(complete, null, nowMs + 1));
        Assert.False(_rig.Plan().Logs[0].Saved.HasGap);
        _rig.AssertRestores(complete);
    }

    private void AppendTwoSegments()
    {
        _log.Roll(1);
        _rig.Append(_log);
        _log.Roll(1);
        _rig.Append(_log);
    }

    /// <summary>Each has one batch. Returns their bytes.</summary>
    private byte[] SaveThreeSegments()
    {
        AppendTwoSegments();
        _rig.Leader(0).Save(_log, null, 1);
        return BackupRig.Committed(_rig.Restore());
    }
}
