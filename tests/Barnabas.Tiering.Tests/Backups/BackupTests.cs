using Barnabas.Kernel;
using Barnabas.Storage;
using Record = Xunit.Record;

namespace Barnabas.Tiering.Tests;

/// <summary>What a leader saves, through elections and faults of the store.</summary>
public sealed class BackupTests
{
    private readonly BackupRig _rig = new();
    private readonly PartitionLog _log;

    public BackupTests()
    {
        _log = _rig.NewLog();
        _rig.Append(_log);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_backup_stays_restorable_through_store_faults_and_elections(ulong seed)
    {
        BackupRig rig = new(seed);
        (PartitionLog log, LogBackup leader, Offset saved) = (rig.NewLog(), rig.Leader(0), Offset.Zero);
        for (int round = 1; round < 40; round++)
        {
            leader = round % 5 == 0 ? rig.Leader(round / 5) : leader;
            rig.Append(log, round / 5, size: 30_000);
            rig.Bucket.ThrottlesOneIn = rig.Bucket.LosesReplyOneIn = rig.Bucket.DamagesOneIn = 15;
            Exception? failure = Record.Exception(() => leader.Save(log, null, round));
            Assert.True(failure is null or StoreException, $"{failure}");
            saved = failure is null ? log.HighWatermark : saved;
            rig.Bucket.FailOneIn(0);
            Assert.True(rig.Restore().LogEndOffset >= saved);
        }

        rig.Append(log, 7);
        Assert.True(leader.Save(log, null, 40));
        rig.AssertRestores(log);
        Assert.Equal(rig.Folder.Of(BackupRig.Id).ReadNewest()!.Chunks.Count + 2, rig.Bucket.Contents.Count);
        Assert.InRange(rig.Bucket.Contents.Count, 3, 7);
    }

    [Fact]
    public void A_chunk_that_went_to_another_store_does_not_spoil_the_last_backup()
    {
        LogBackup leader = _rig.Leader(0);
        _rig.Append(_log, size: 300_000);
        Assert.True(leader.Save(_log, null, 1));
        var real = _rig.Bucket.Contents.ToList();
        _rig.Append(_log, size: 300_000);
        Assert.True(leader.Save(_log, null, 2));
        _rig.PutBack(real);
        _rig.Append(_log);

        Assert.Throws<StoreException>(() => leader.Save(_log, null, 3));

        Assert.Equal(new Offset(4), _rig.Restore().LogEndOffset);
        Assert.True(leader.Save(_log, null, 4));
        _rig.AssertRestores(_log);
    }

    [Fact]
    public void A_name_of_the_right_store_is_not_used_again_in_another()
    {
        LogBackup leader = _rig.Leader(0);
        _rig.Append(_log, size: 300_000);
        leader.Save(_log, null, 1);
        var real = _rig.Bucket.Contents.ToList();
        _rig.Bucket.Contents.Clear();
        leader.ForgetManifest();
        _rig.Append(_log);
        leader.Save(_log, null, 2);
        _rig.PutBack(real);
        _rig.Append(_log);

        Assert.Throws<StoreException>(() => leader.Save(_log, null, 3));

        Assert.True(leader.Save(_log, null, 4));
        _rig.AssertRestores(_log);
    }

    [Fact]
    public void A_manifest_without_new_chunks_that_went_to_another_store_is_saved_again()
    {
        LogBackup leader = _rig.Leader(0);
        _rig.Append(_log);
        leader.Save(_log, null, 1);
        var real = _rig.Bucket.Contents.ToList();
        _log.AdvanceLogStartOffset(new(2));
        leader.Save(_log, null, 2);
        _rig.PutBack(real);

        Assert.Throws<StoreException>(() => Enumerable.Range(3, 12).ToList().ForEach(i => leader.Save(_log, null, i)));

        Assert.True(leader.Save(_log, null, 20));
        _rig.AssertRestores(_log);
    }

    [Fact]
    public void Deleted_and_uncommitted_records_are_not_restored()
    {
        LogBackup leader = _rig.Leader(0);
        _rig.Append(_log);
        leader.Save(_log, null, 1);
        _rig.Append(_log);
        _rig.Append(_log);
        _log.UpdateHighWatermark(new(6));
        _log.AdvanceLogStartOffset(new(3));
        leader.Save(_log, null, 2);
        Assert.Equal(new Offset(6), _log.HighWatermark);
        _rig.AssertRestores(_log);
    }

    [Fact]
    public void A_tiered_log_without_remote_segments_keeps_its_start()
    {
        _rig.Append(_log);
        _log.AdvanceLogStartOffset(new(2));
        _rig.Leader(0).Save(_log, null, 1);
        Assert.Equal(new Offset(2), _rig.Restore(new(-1, -1)).LogStartOffset);
    }

    [Fact]
    public void A_former_leader_deletes_nothing_that_its_successor_uses()
    {
        (LogBackup former, LogBackup successor) = (_rig.Leader(0), _rig.Leader(1));
        former.Save(_log, null, 1);
        successor.Save(_log, null, 2);
        _rig.Append(_log);
        Assert.Throws<StoreException>(() => former.Save(_log, null, 3));
        successor.Save(_log, null, 4);
        _rig.AssertRestores(_log);
    }

    [Fact]
    public void A_backup_is_not_complete_until_a_new_leader_knows_what_was_committed()
    {
        _rig.Leader(0).Save(_log, null, 1);
        _rig.Append(_log);
        _rig.Append(_log, commits: false);
        LogBackup leader = _rig.Leader(1);

        Assert.Throws<StoreException>(() => leader.Save(_log, null, 2));
        Assert.True(_rig.Plan().Logs[0].Saved is { End.Value: 4, CompleteAtMs: 1 });

        _log.UpdateHighWatermark(new(6));
        _rig.Append(_log, epoch: 1, commits: false);
        Assert.True(leader.Save(_log, null, 3));
        Assert.True(_rig.Plan().Logs[0].Saved is { End.Value: 6, CompleteAtMs: 3 });
    }

    [Fact]
    public void The_time_of_a_leader_counts_only_for_the_manifest_that_it_has_seen()
    {
        LogBackup leader = _rig.Leader(0);
        leader.Save(_log, null, 1);
        var older = _rig.Bucket.Contents.ToList();
        _rig.Append(_log);
        leader.Save(_log, null, 2);
        SavedBroker broker = _rig.Plan().Source with { Logs = [(BackupRig.Id, 9)] };
        Assert.Equal((9, false), Read([leader.CompleteManifest]));
        Assert.Equal((9, false), Read([]));

        _rig.PutBack(older);
        Assert.Equal((1, true), Read([leader.CompleteManifest]));

        _rig.Leader(1).Save(_log, null, 3);
        Assert.Equal((3, false), Read([leader.CompleteManifest]));

        (long, bool) Read(string[] manifests)
        {
            _rig.Folder.Write(broker with { Manifests = manifests });
            RestoredLog log = _rig.Plan().Logs[0];
            return (log.Saved.CompleteAtMs, log.IsOutdated);
        }
    }

    [Fact]
    public void An_older_manifest_is_noticed_although_the_confirmed_time_has_stood_still()
    {
        LogBackup leader = _rig.Leader(0);
        leader.Save(_log, null, nowMs: 5, leadsAtMs: 1);
        var older = _rig.Bucket.Contents.ToList();
        _rig.Append(_log);
        leader.Save(_log, null, nowMs: 6, leadsAtMs: 1);
        Assert.True(_rig.Plan().Logs[0].Saved is { End.Value: 4, CompleteAtMs: 1 });

        _rig.PutBack(older);
        SavedBroker broker = _rig.Plan().Source;
        _rig.Folder.Write(broker with { Logs = [(BackupRig.Id, 1)], Manifests = [leader.CompleteManifest] });
        Assert.True(_rig.Plan().Logs[0].IsOutdated);
    }

    [Fact]
    public void Remote_segments_that_were_uploaded_again_replace_the_saved_ones()
    {
        (RemoteSegments first, RemoteSegments second) = (new("orders", BackupRig.Id), new("orders", BackupRig.Id));
        _rig.Upload(_log, first);
        _rig.Leader(0).Save(_log, first, 1);
        PartitionLog replica = _rig.NewLog();
        _rig.Append(replica);
        _rig.Upload(replica, second);

        _rig.Leader(1).Save(replica, second, 2);

        Assert.Equal(second.At(Offset.Zero).Single().Id, Assert.Single(_rig.Plan().Logs[0].Saved.Remote).Id);
    }

    [Theory]
    [InlineData(".log", false)]
    [InlineData(".log", true)]
    [InlineData(".manifest", false)]
    public void An_idle_partition_is_saved_again_if_an_object_is_deleted(string suffix, bool changesLeader)
    {
        LogBackup leader = _rig.Leader(0);
        leader.Save(_log, null, 1);
        _rig.Bucket.Delete(
            _rig.Bucket.Contents.Single(pair => pair.Key.EndsWith(suffix, StringComparison.Ordinal)).Key);
        leader = changesLeader ? _rig.Leader(1) : leader;
        Exception?[] failures =
            [.. Enumerable.Range(2, changesLeader ? 2 : 13).Select(now => Record.Exception(() => Save(now)))];
        Assert.Contains(suffix, Assert.Single(failures.OfType<StoreException>()).Message, StringComparison.Ordinal);
        _rig.AssertRestores(_log);

        bool Save(long nowMs) => leader.Save(_log, null, nowMs);
    }
}
