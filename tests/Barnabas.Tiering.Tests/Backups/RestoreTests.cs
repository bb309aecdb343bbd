using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Storage;

namespace Barnabas.Tiering.Tests;

/// <summary>What a restore makes of the saved objects, also of damaged and missing ones.</summary>
public sealed class RestoreTests
{
    private readonly BackupRig _rig = new();
    private readonly PartitionLog _log;

    public RestoreTests()
    {
        _log = _rig.NewLog();
        _rig.Append(_log);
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

    [Fact]
    public void The_plan_counts_the_chunks_that_the_store_lacks()
    {
        _rig.Leader(0).Save(_log, null, 1);
        Assert.Equal(0, _rig.Plan().Logs[0].Saved.MissingChunks);
        _rig.Bucket.Delete(_rig.Bucket.Contents.Keys.Single(static key => Path.GetExtension(key) == ".log"));
        Assert.Equal(1, _rig.Plan().Logs[0].Saved.MissingChunks);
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
}
