using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Raft;
using Barnabas.Records;
using Barnabas.Simulation;
using Barnabas.Storage;

namespace Barnabas.Broker.Tests;

public sealed class MetadataLogTests
{
    private const int Epoch = 2;

    private readonly SimulatedDisk _disk = new(1);
    private readonly SimulatedRandom _entropy = new(1);
    private readonly LogDirectory _directory;
    private readonly MetadataLog _log;

    public MetadataLogTests()
    {
        new StorageFormatter(_disk, _entropy, TimeProvider.System).Format(QuorumNode.Format("/data"));
        _directory = OpenDirectory();
        _log = MetadataLog.Open(_disk, _directory, LogConfig.Default, nowMs: 0);
        for (int i = 0; i < 5; i++)
        {
            byte[] batch = ControlBatches.LeaderChange(i, Epoch, 0, new BrokerId(1), VoterSet.Empty, [], null);
            _log.Append(batch, Epoch, nowMs: 0, durable: true);
        }

        // From here on the checkpoint says what is synced.
        _directory.CheckpointOffsets();
        _disk.FailNext(SimulatedDiskCall.Write, DiskError.NoSpace);
    }

    [Fact]
    public void A_truncation_waits_for_a_full_disk()
    {
        Assert.True(Assert.Throws<DiskException>(() => _log.TruncateTo(3, nowMs: 0)).IsTransient);
        Assert.Equal(5, _log.EndOffset);
        _log.TruncateTo(3, nowMs: 0);
        Assert.Equal(3, _log.EndOffset);
    }

    [Fact]
    public void The_replacement_by_a_snapshot_waits_for_a_full_disk()
    {
        SnapshotId snapshot = new(100, Epoch);
        Assert.True(Assert.Throws<DiskException>(() => _log.ReplaceBySnapshot(snapshot, nowMs: 0)).IsTransient);
        Assert.Equal(5, _log.EndOffset);
        Assert.Equal(SnapshotId.Bootstrap, _log.LatestSnapshot);
        _log.ReplaceBySnapshot(snapshot, nowMs: 0);
        Assert.Equal((100, 100), (_log.StartOffset, _log.EndOffset));
        Assert.Equal(snapshot, _log.LatestSnapshot);
    }

    /// <summary>
    /// A leader whose records nobody has fetched was killed, and another one began with an empty log.
    /// </summary>
    [Fact]
    public void A_log_that_is_truncated_to_its_start_ends_there()
    {
        _disk.FailNothing();
        _directory.Close(brokerEpoch: -1);
        MetadataLog log = MetadataLog.Open(_disk, OpenDirectory(), LogConfig.Default, nowMs: 0);
        Assert.Equal(new LogPosition(Epoch, 5), log.End);

        log.TruncateTo(0, nowMs: 0);

        Assert.Equal(new LogPosition(0, 0), log.End);
    }

    [Fact]
    public void A_truncation_that_a_full_disk_kept_from_being_marked_is_no_loss_after_a_kill()
    {
        _disk.FailNothing();
        _log.UpdateHighWatermark(5);
        byte[] uncommitted = ControlBatches.LeaderChange(5, Epoch, 0, new BrokerId(1), VoterSet.Empty, [], null);
        _log.Append(uncommitted, Epoch, nowMs: 0, durable: false);
        _directory.CheckpointHighWatermarks();
        _directory.WriteValidatedPositions();
        _disk.FailNext(SimulatedDiskCall.Names, DiskError.NoSpace, below: _log.Directory);
        _log.TruncateTo(5, nowMs: 0);
        Assert.False(_disk.PlansFailure);
        _disk.EndProcess();

        Assert.Equal(5, MetadataLog.Open(_disk, OpenDirectory(), LogConfig.Default, nowMs: 0).EndOffset);
    }

    /// <summary>Somebody has deleted the snapshot of what the log no longer has (I-44).</summary>
    [Fact]
    public void A_log_that_begins_after_a_missing_snapshot_is_not_opened()
    {
        _disk.FailNothing();
        // Only the log is changed here: the file of the snapshot is written before.
        _log.ReplaceBySnapshot(new SnapshotId(100, Epoch), nowMs: 0);
        _directory.Close(brokerEpoch: -1);
        LogDirectory directory = OpenDirectory();

        LogDirectoryException refused = Assert.Throws<LogDirectoryException>(
            () => MetadataLog.Open(_disk, directory, LogConfig.Default, nowMs: 0));

        Assert.Contains("metadata is lost", refused.Message, StringComparison.Ordinal);
    }

    private LogDirectory OpenDirectory()
    {
        CompressionCodecs codecs = new();
        RecordScratchPool scratch = new(1, 1024 * 1024);
        LogServices services = new(_disk, _entropy, new RecordBatchValidator(codecs, scratch), codecs, scratch);
        return LogDirectories.Open(new LogDirectoriesOptions(["/data"], 1), services).All[0];
    }
}
