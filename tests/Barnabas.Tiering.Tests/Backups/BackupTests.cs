using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Storage;
using Record = Xunit.Record;

namespace Barnabas.Tiering.Tests;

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
        _rig.Bucket.Contents.Clear();
        real.ForEach(entry => _rig.Bucket.Contents[entry.Key] = entry.Value);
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
        _rig.Bucket.Contents.Clear();
        real.ForEach(entry => _rig.Bucket.Contents[entry.Key] = entry.Value);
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
        _rig.Bucket.Contents.Clear();
        real.ForEach(entry => _rig.Bucket.Contents[entry.Key] = entry.Value);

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
    public void The_restored_metadata_topic_keeps_its_records_for_ever()
    {
        const string Topic = RemoteLogRecords.Topic;
        MessageAndVersion[] records =
        [
            new(new TopicRecord { Name = Topic, TopicId = new(8, 8) }, 0),
            new(new PartitionRecord { TopicId = new(8, 8), PartitionId = 0, Replicas = [1], LeaderEpoch = 0 }, 0),
            new(new ConfigRecord { ResourceType = 2, ResourceName = Topic, Name = "retention.ms", Value = "9" }, 0),
            new(new ConfigRecord { ResourceType = 2, ResourceName = Topic, Name = "flush.messages", Value = "1" }, 0),
        ];
        _rig.Folder.Write(new(1, 0, 1, records, 0, default, [], []));

        Assert.Equal(
            ["flush.messages=1", "cleanup.policy=delete", "retention.bytes=-1", "retention.ms=-1"],
            _rig.Plan().ListRecords().Select(static record => record.Message).OfType<ConfigRecord>()
                .Select(static config => $"{config.Name}={config.Value}"));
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

    [Theory]
    [InlineData("directory", ".snapshot", 2, false)]
    [InlineData("directory", ".leader_epoch_checkpoint", 2, true)]
    [InlineData("directory", "", 0, false)]
    [InlineData("s3", ".indexes", 0, true)]
    public void A_partition_is_restored_without_the_state_of_its_last_remote_segment(
        string kind, string lost, int records, bool hasTail)
    {
        _rig.StoreKind = kind;
        RemoteSegments remote = new("orders", BackupRig.Id);
        _rig.Append(_log, producer: 1);
        _rig.Upload(_log, remote);
        _rig.EndTransaction(_log, 1, ControlRecordType.Abort);
        _rig.Append(_log, size: 9_000_000);
        _rig.Upload(_log, remote, lost);
        if (hasTail)
        {
            _rig.Append(_log, producer: 1);
            _rig.EndTransaction(_log, 1, ControlRecordType.Commit);
        }

        _rig.Leader(0).Save(_log, remote, 1);

        PartitionLog restored = _rig.Restore(new(-1, -1));
        Assert.Equal((Offset.Zero, _log.LogEndOffset), (restored.LogStartOffset, restored.LogEndOffset));
        Assert.Equal(new Offset(4), Assert.Single(_rig.Plan().Logs[0].Saved.Remote).End);
        restored.FindAborted(new(4), restored.LogEndOffset, out List<AbortedTransaction>? aborted);
        Assert.Equal([(2L, 4L)], aborted!.Select(static range => (range.FirstOffset.Value, range.LastOffset.Value)));
        Assert.Equal(records, new RecordBatch(BackupRig.Committed(restored, new(5))).RecordCount);
        Assert.True(!hasTail || BackupRig.Committed(_log, new(7)).SequenceEqual(BackupRig.Committed(restored, new(7))));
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
        PutBack(real);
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
        PutBack(real);
        _rig.Append(other, epoch: 1);

        Assert.Throws<StoreException>(() => leader.Save(other, null, 3));
        Assert.Throws<StoreException>(() => leader.Save(other, null, 4));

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

        PutBack(older);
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

    [Fact]
    public void A_damaged_copy_of_the_metadata_is_explained()
    {
        _rig.Folder.Write(_rig.Plan().Source with { Id = 2, MetadataOffset = 5 });
        string key = _rig.Bucket.Contents.Keys.Single(static name => name.EndsWith("/2", StringComparison.Ordinal));
        _rig.Bucket.Contents[key][7] ^= 1;
        Assert.Contains("move it away", Explain(), StringComparison.Ordinal);

        _rig.Bucket.Delete(key);
        Assert.Equal(1, _rig.Plan().Source.Id);
        _rig.Bucket.Contents.Single().Value[7] ^= 1;
        Assert.Contains("the only copy", Explain(), StringComparison.Ordinal);

        string Explain() => StoreRig.AssertFails(StoreError.Damaged, () => _rig.Plan());
    }

    [Theory]
    [InlineData(".snapshot")]
    [InlineData(".leader_epoch_checkpoint")]
    public void The_remedy_for_the_damaged_state_of_the_last_remote_segment_restores_all_records(string suffix)
    {
        _rig.StoreKind = "directory";
        RemoteSegments remote = new("orders", BackupRig.Id);
        _rig.Upload(_log, remote);
        _rig.Leader(0).Save(_log, remote, 1);
        using ISegmentStore store = _rig.OpenStore();
        string[] keys = [.. store.KeysOf(remote.Locate(remote.At(Offset.Zero).Single()))];
        store.Objects.Put(keys.Single(key => Path.GetExtension(key) == suffix), new("damaged"u8.ToArray()));

        string error = Assert.Throws<LogDirectoryException>(() => _rig.Restore(new(-1, -1))).Message;
        store.Objects.Delete(keys.Single(key => error.Contains($"{key} away", StringComparison.Ordinal)));

        Assert.Equal(BackupRig.Committed(_log), BackupRig.Committed(_rig.Restore(new(-1, -1))));
    }

    [Theory]
    [InlineData("directory")]
    [InlineData("s3")]
    public void A_store_names_the_objects_of_a_segment(string kind)
    {
        StoreRig stores = new();
        using ISegmentStore store = stores.Open(kind);
        SegmentUpload upload = stores.NewSegment() with { TransactionIndex = default };
        store.Copy(upload);
        Assert.Equal(
            store.Objects.List("orders").Order(StringComparer.Ordinal),
            store.KeysOf(upload.Segment).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(".log")]
    [InlineData(".manifest")]
    [InlineData("brokers/1")]
    public void A_damaged_object_stops_the_restore(string suffix)
    {
        _rig.Leader(0).Save(_log, null, 1);
        _rig.Bucket.Contents.Single(pair => pair.Key.EndsWith(suffix, StringComparison.Ordinal)).Value[7] ^= 1;
        Assert.Contains(
            suffix, StoreRig.AssertFails(StoreError.Damaged, () => _rig.Restore()), StringComparison.Ordinal);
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

    [Fact]
    public void Secrets_are_unreadable_without_their_key()
    {
        IEntropy entropy = new StoreRig().Seams.Entropy;
        BackupCipher cipher = new("right", entropy);
        byte[] box = cipher.Encrypt([new(new UserScramCredentialRecord { Name = "alice" }, 0)]);
        Assert.Equal(-1, box.AsSpan().IndexOf("alice"u8));
        Assert.Null(new BackupCipher("wrong", entropy).Decrypt(box));
        Assert.True(cipher.Decrypt(box) is [{ Message: UserScramCredentialRecord { Name: "alice" } }]);
    }

    [Theory]
    [InlineData(7, 10)]
    [InlineData(0, 10)]
    [InlineData(6, 0)]
    public void A_commit_for_another_topic_with_the_same_name_skips_nothing(long topicId, long offset)
    {
        OffsetClamp clamp = new([new("orders", BackupRig.Id, [1], new(0), new(new(10), new(10), [], []))]);
        OffsetCommitKey key = new() { Topic = "orders" };
        byte[]? lowered = clamp.Apply(
            CoordinatorRecordCodec.Group,
            CoordinatorRecordCodec.KeyToBytes(key),
            CoordinatorRecordCodec.ValueToBytes(
                new(new OffsetCommitValue { Offset = 500, TopicId = new(topicId, topicId) }, 4)));
        CoordinatorRecordCodec.Group.TryReadValue(1, lowered, out MessageAndVersion value);
        Assert.Equal(offset, Assert.IsType<OffsetCommitValue>(value.Message).Offset);
    }

    [Fact]
    public void A_share_group_has_acknowledged_nothing_beyond_the_restored_end()
    {
        OffsetClamp clamp = new([new("orders", BackupRig.Id, [1], new(0), new(new(10), new(10), [], []))]);
        ShareUpdateKey key = new() { TopicId = BackupRig.Id.TopicId };
        ShareUpdateValue update = new()
        {
            StartOffset = 5,
            StateBatches = [new() { FirstOffset = 8, LastOffset = 11 }, new() { FirstOffset = 12, LastOffset = 20 }],
        };
        byte[]? lowered = clamp.Apply(
            CoordinatorRecordCodec.Share,
            CoordinatorRecordCodec.KeyToBytes(key),
            CoordinatorRecordCodec.ValueToBytes(new(update, 0)));
        CoordinatorRecordCodec.Share.TryReadValue(1, lowered, out MessageAndVersion value);
        Assert.True(
            value.Message is ShareUpdateValue { StartOffset: 5, StateBatches: [{ FirstOffset: 8, LastOffset: 9 }] });
    }

    /// <summary>Each has one batch. Returns their bytes.</summary>
    private byte[] SaveThreeSegments()
    {
        _log.Roll(1);
        _rig.Append(_log);
        _log.Roll(1);
        _rig.Append(_log);
        _rig.Leader(0).Save(_log, null, 1);
        return BackupRig.Committed(_rig.Restore());
    }

    private void PutBack(List<KeyValuePair<string, byte[]>> objects)
    {
        _rig.Bucket.Contents.Clear();
        objects.ForEach(entry => _rig.Bucket.Contents[entry.Key] = entry.Value);
    }
}
