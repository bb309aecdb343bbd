using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Simulation;
using Barnabas.Storage;

namespace Barnabas.Broker.Tests;

/// <summary>When a broker that was restarted may say that it has all its records (KIP-966).</summary>
public sealed class PreviousBrokerTests
{
    private static readonly BrokerId Self = new(1);
    private static readonly TopicPartition Partition = new("t", 0);
    private static readonly Uuid TopicId = new(7, 9);

    private readonly SimulatedDisk _disk = new(1);
    private readonly LogServices _services;

    public PreviousBrokerTests()
    {
        CompressionCodecs codecs = new();
        RecordScratchPool scratch = new(1);
        SimulatedEntropy entropy = new(new SimulatedRandom(1), new SimulatedTrace());
        _services = new LogServices(_disk, entropy, new RecordBatchValidator(codecs, scratch), codecs, scratch);
        LogDirectories.Format(_disk, "/a", "cluster", Self.Value, new Uuid(1, 1));
        LogDirectories.Format(_disk, "/b", "cluster", Self.Value, new Uuid(1, 2));
        _disk.SyncDirectory("/");
    }

    [Theory]
    [InlineData(10, 10, 10)]
    [InlineData(10, -1, -1)]
    [InlineData(11, 10, -1)]
    public void All_directories_must_have_the_epoch_of_the_same_process(long first, long second, long expected)
    {
        LogDirectories before = Open();
        before.All[0].WriteBrokerEpoch(first);
        before.All[1].WriteBrokerEpoch(second);
        Assert.Equal(expected, EpochAfterKill(before, MetadataImage.Empty));
    }

    /// <summary>Its volume may have been rolled back. A clean stop before the registration changes nothing.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_kill_proves_nothing_where_another_replica_may_have_more(bool isClosedInBetween)
    {
        LogDirectories before = Open();
        WriteEpochs(before);
        OpenLog(before);
        End(before, isClosed: false, epoch: -1);
        LogDirectories between = Open();
        OpenLog(between);
        End(between, isClosedInBetween, epoch: -1);
        LogDirectories after = Open();
        OpenLog(after);

        MetadataImage image = ImageOf(isInSync: true, [before.All[0].Id, DirectoryId.Unassigned]);
        Assert.Equal(-1, PreviousBroker.IntactEpoch(after, image, Self));
    }

    /// <summary>Its log may be in a directory that was taken out of the configuration.</summary>
    [Theory]
    [InlineData(true, -1)]
    [InlineData(false, 10)]
    public void A_log_that_the_cluster_relies_on_must_not_be_missing(bool isInSync, long expected)
    {
        LogDirectories before = Open();
        WriteEpochs(before);
        List<Uuid> directories = isInSync ? [new Uuid(1, 3)] : [new Uuid(1, 3), DirectoryId.Unassigned];
        Assert.Equal(expected, EpochAfterKill(before, ImageOf(isInSync, directories)));
    }

    /// <summary>
    /// The partition was created while the last process was cut off. Without its log nothing can have been committed.
    /// </summary>
    [Theory]
    [InlineData(false, 10)]
    [InlineData(true, -1)]
    public void A_log_that_there_never_was_is_not_missing(bool wasThere, long expected)
    {
        LogDirectories before = Open();
        WriteEpochs(before);
        if (wasThere)
        {
            before.All[0].Open(Partition, TopicId, LogConfig.Default, nowMs: 0);
            before.All[0].CheckpointHighWatermarks();
            _disk.DeleteDirectory("/a/t-0");
        }

        MetadataImage image = ImageOf(isInSync: true, directories: [before.All[0].Id]);
        Assert.Equal(expected, EpochAfterKill(before, image));
    }

    /// <summary>The process that finds out may end before it has told the controller.</summary>
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_missing_log_is_still_missing_at_the_next_start(bool wasClosed, bool isClosed)
    {
        MetadataImage image = LoseLog(wasClosed);
        LogDirectories first = Open();
        Assert.NotNull(OpenLog(first).Log);
        End(first, isClosed, epoch: -1);

        LogDirectories second = Open();
        Assert.NotNull(OpenLog(second).Log);
        Assert.Equal(-1, PreviousBroker.IntactEpoch(second, image, Self));
    }

    [Fact]
    public void A_missing_log_is_still_missing_while_the_disk_is_full_and_after_it()
    {
        MetadataImage image = LoseLog(wasClosed: false);
        LogDirectories after = Open();
        _disk.CapacityBytes = _disk.UsedBytes;
        Assert.True(OpenLog(after).IsTransient);
        Assert.Equal(-1, PreviousBroker.IntactEpoch(after, image, Self));

        _disk.CapacityBytes *= 2;
        Assert.NotNull(OpenLog(after).Log);
        Assert.Equal(-1, PreviousBroker.IntactEpoch(after, image, Self));
    }

    [Fact]
    public void A_missing_log_is_not_replaced_in_a_directory_that_never_had_it()
    {
        MetadataImage image = LoseLog(wasClosed: false);
        LogDirectories after = Open();
        after.All[0].Open(new TopicPartition("other", 0), new Uuid(7, 10), LogConfig.Default, nowMs: 0);
        Assert.NotNull(OpenLog(after).Log);
        Assert.Equal(-1, PreviousBroker.IntactEpoch(after, image, Self));
    }

    [Fact]
    public void A_log_that_cannot_be_opened_may_lack_records()
    {
        LogDirectories before = Open();
        WriteEpochs(before);
        OpenLog(before);
        End(before, isClosed: false, epoch: -1);
        LogDirectories after = Open();
        _disk.FailNext(SimulatedDiskCall.Names, DiskError.TooManyOpen, below: "/a/t-0");
        Assert.Null(OpenLog(after).Log);
        MetadataImage image = ImageOf(isInSync: true, directories: [after.All[0].Id]);
        Assert.Equal(-1, PreviousBroker.IntactEpoch(after, image, Self));
    }

    // KIP-113
    [Fact]
    public void A_new_log_is_made_where_an_operator_wants_it()
    {
        LogDirectories directories = Open();
        Assert.Equal(
            directories.All[1],
            directories.DirectoryFor(Partition, directories.All[0].Id, preferred: directories.All[1]));
    }

    /// <summary>
    /// Otherwise all other partitions would suffer from a damaged one, at each start. But a repair may have cut it.
    /// </summary>
    [Theory]
    [InlineData(true, -1)]
    [InlineData(false, 10)]
    public void A_log_that_was_closed_in_order_concerns_no_other_partition_until_it_is_repaired(
        bool isRepaired, long expected)
    {
        LogDirectories before = Open();
        OpenLog(before);
        End(before, isClosed: true, epoch: 10);
        LogDirectories after = Open();
        if (!isRepaired)
        {
            _disk.FailNext(SimulatedDiskCall.Names, DiskError.TooManyOpen, below: "/a/t-0");
        }

        Assert.Equal(isRepaired, OpenLog(after).Log is not null);
        MetadataImage image = ImageOf(isInSync: true, directories: [DirectoryId.Lost, DirectoryId.Unassigned]);
        Assert.Equal(expected, PreviousBroker.IntactEpoch(after, image, Self));
    }

    /// <summary>The epoch is in the metadata, but the process did not live to record it.</summary>
    [Theory]
    [InlineData(true, 12)]
    [InlineData(false, 10)]
    public void A_broker_that_was_killed_right_after_its_registration_knows_its_epoch(bool wasRegistered, long expected)
    {
        Uuid incarnation = new(3, 4);
        LogDirectories before = Open();
        WriteEpochs(before);
        OpenLog(before);
        before.All[0].WriteIncarnation(incarnation);
        MetadataDelta delta = new(ImageOf(isInSync: true, [before.All[0].Id]));
        delta.Replay(
            new RegisterBrokerRecord
            {
                BrokerId = Self.Value,
                BrokerEpoch = 12,
                IncarnationId = wasRegistered ? incarnation : new Uuid(5, 6),
            },
            2);

        Assert.Equal(expected, EpochAfterKill(before, delta.Apply(2, 1, 0)));
    }

    /// <summary>The marker of the clean end is gone by then, and the recorded epoch is older than the boot.</summary>
    [Fact]
    public void A_broker_that_is_killed_while_it_starts_after_a_reboot_has_lost_nothing()
    {
        LogDirectories before = Open();
        WriteEpochs(before);
        OpenLog(before);
        End(before, isClosed: true, epoch: 10);
        _disk.LosePower();
        LogDirectories starting = Open();
        OpenLog(starting);
        MetadataImage image = ImageOf(isInSync: true, [before.All[0].Id]);
        Assert.Equal(10, EpochAfterKill(starting, image));
    }

    /// <summary>The last process had a log in the first directory, and its files were deleted since.</summary>
    private MetadataImage LoseLog(bool wasClosed)
    {
        LogDirectories before = Open();
        WriteEpochs(before);
        OpenLog(before);
        before.All[0].CheckpointHighWatermarks();
        End(before, wasClosed, epoch: 10);
        _disk.DeleteDirectory("/a/t-0");
        return ImageOf(isInSync: true, directories: [before.All[0].Id]);
    }

    private static LogOpenResult OpenLog(LogDirectories directories) =>
        directories.DirectoryFor(Partition, directories.All[0].Id)!
            .Open(Partition, TopicId, LogConfig.Default, nowMs: 0);

    private static void End(LogDirectories directories, bool isClosed, long epoch)
    {
        foreach (LogDirectory directory in directories.All)
        {
            if (isClosed)
            {
                Assert.True(directory.Close(epoch));
            }
            else
            {
                directory.Dispose();
            }
        }
    }

    private static void WriteEpochs(LogDirectories directories)
    {
        foreach (LogDirectory directory in directories.All)
        {
            directory.WriteBrokerEpoch(10);
        }
    }

    /// <summary>With one directory, this broker has the only replica.</summary>
    private static MetadataImage ImageOf(bool isInSync, List<Uuid> directories)
    {
        List<int> replicas = directories is [_] ? [1] : [1, 2];
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Replay(new TopicRecord { Name = Partition.Topic, TopicId = TopicId }, 0);
        PartitionRecord partition = new()
        {
            PartitionId = Partition.Partition,
            TopicId = TopicId,
            Replicas = replicas,
            Isr = isInSync ? replicas : [2],
            Leader = replicas[^1],
            Directories = directories,
        };
        delta.Replay(partition, 1);
        return delta.Apply(1, 1, 0);
    }

    private LogDirectories Open() =>
        LogDirectories.Open(new LogDirectoriesOptions(["/a", "/b"], Self.Value), _services);

    private long EpochAfterKill(LogDirectories before, MetadataImage image)
    {
        End(before, isClosed: false, epoch: -1);
        LogDirectories after = Open();
        after.All[0].Open(Partition, TopicId, LogConfig.Default, nowMs: 0);
        return PreviousBroker.IntactEpoch(after, image, Self);
    }
}
