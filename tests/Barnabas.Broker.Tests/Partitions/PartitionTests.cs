using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Replication;
using Barnabas.Simulation;
using Barnabas.Storage;

namespace Barnabas.Broker.Tests;

public sealed class PartitionTests
{
    private static readonly BrokerId Self = new(1);

    private readonly SimulatedDisk _disk = new(1);
    private readonly BrokerStandings _brokers = new(Self);
    private readonly Partition _partition;

    public PartitionTests()
    {
        LogDirectories.Format(_disk, "/data", "cluster", Self.Value, new Uuid(1, 1));
        _disk.SyncDirectory("/");
        CompressionCodecs codecs = new();
        RecordScratchPool scratch = new(1);
        SimulatedEntropy entropy = new(new SimulatedRandom(1), new SimulatedTrace());
        LogServices services = new(_disk, entropy, new RecordBatchValidator(codecs, scratch), codecs, scratch);
        LogDirectory directory = LogDirectories.Open(new LogDirectoriesOptions(["/data"], Self.Value), services).All[0];
        TopicPartition id = new("orders", 0);
        Uuid topic = new(7, 9);
        PartitionLog log = directory.Open(id, topic, LogConfig.Default, 0).Log!;
        _partition = Partition.Online(id, topic, _brokers, log);
        _partition.Apply(new PartitionLeadership(Self, IsLocal: true, new LeaderEpoch(0), 0, [Self], [Self]), default);
    }

    [Fact]
    public void What_a_failed_flush_left_in_memory_does_not_count_as_flushed()
    {
        Offset end = Append().LastOffset + 1;
        Assert.Equal(end, _partition.Log.HighWatermark);
        _disk.Faults = new SimulatedDiskFaults { SyncFailsOneIn = 1 };

        Assert.Equal(ErrorCode.KafkaStorageError, _partition.Log.Flush());

        Assert.NotNull(_partition.Log.OfflineReason);
        Assert.False(_partition.IsFlushed(end));
        Assert.Equal(ErrorCode.KafkaStorageError, Append().Error);
    }

    /// <summary>A paused process that continues may lack what its successor has written.</summary>
    [Theory]
    [InlineData(1, ErrorCode.OffsetOutOfRange)]
    [InlineData(3, ErrorCode.NotLeaderOrFollower)]
    public void A_consumer_is_not_told_to_start_over_by_a_broker_that_may_have_been_replaced(
        int secondsSinceHeartbeat, ErrorCode expected)
    {
        Append();
        _brokers.ConfirmedUntil = new MonotonicTime(0) + TimeSpan.FromSeconds(2);
        FetchReader reader = new() { Isolation = FetchIsolation.HighWatermark };
        FetchItem item = new()
        {
            Partition = _partition,
            FetchOffset = _partition.Log.LogEndOffset + 5,
            CurrentLeaderEpoch = LeaderEpoch.None,
            LastFetchedEpoch = LeaderEpoch.None,
        };

        reader.Read(
            ref item,
            maxBytes: 1000,
            atLeastOneBatch: true,
            mayWait: true,
            new MonotonicTime(0) + TimeSpan.FromSeconds(secondsSinceHeartbeat));

        Assert.Equal(expected, item.Error);
    }

    /// <summary>The same for producers, for which librdkafka takes this error as fatal.</summary>
    [Theory]
    [InlineData(1, ErrorCode.OutOfOrderSequenceNumber)]
    [InlineData(3, ErrorCode.NotLeaderOrFollower)]
    public void A_producer_is_not_told_of_a_gap_by_a_broker_that_may_have_been_replaced(
        int secondsSinceHeartbeat, ErrorCode expected)
    {
        _brokers.ConfirmedUntil = new MonotonicTime(0) + TimeSpan.FromSeconds(2);
        _partition.AppendAsLeader(Sequenced(0), AppendOrigin.Client, needsMinInSync: true, TestBatch.Now);

        Assert.Equal(expected, Produce(5, ErrorCode.None, secondsSinceHeartbeat));
    }

    /// <summary>In both cases the controller may choose another leader before this broker hears of it.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_leader_that_is_about_to_be_replaced_does_not_count_as_confirmed(bool isShutdown)
    {
        _brokers.ConfirmedUntil = new MonotonicTime(0) + TimeSpan.FromSeconds(2);
        Assert.True(_partition.IsConfirmed(default));

        if (isShutdown)
        {
            _brokers.IsLeaving = true;
        }
        else
        {
            // The new replica still copies, perhaps for hours.
            _brokers.Image = Reassigning(isr: [Self.Value]);
            Assert.True(_partition.IsConfirmed(default));
            _brokers.Image = Reassigning(isr: [Self.Value, 2]);
        }

        Assert.False(_partition.IsConfirmed(default));
    }

    /// <summary>The next leader may have another record at this offset.</summary>
    [Fact]
    public void A_coordinator_commits_nothing_whose_partition_has_lost_its_leadership_since_the_append()
    {
        LocalTopics topics = new();
        topics.Put(_partition);
        CoordinatorLog log = new(
            "orders",
            topics,
            new LogAppender(new FlushBeforeAcknowledge(new SilentMailbox(), new SilentMailbox()), TimeProvider.System));
        Assert.Equal(new Offset(1), log.Append(0, new LeaderEpoch(0), TestBatch.Of("a"), default).HighWatermark);

        _partition.Add(new Successor(_partition));

        Assert.Equal(Offset.None, log.Append(0, new LeaderEpoch(0), TestBatch.Of("b"), default).HighWatermark);
    }

    /// <summary>Transactions wait for it, which append nothing until it is committed.</summary>
    [Fact]
    public void A_record_is_committed_without_another_append_once_fewer_replicas_are_enough()
    {
        _partition.MinInSyncReplicas = 2;
        Lead(Self, epoch: 1, [Self]);
        Append(needsMinInSync: false);
        Assert.Equal(Offset.Zero, _partition.Log.HighWatermark);
        _partition.MinInSyncReplicas = 1;

        Assert.Null(_partition.Leader.CheckIsr(default));

        Assert.Equal(new Offset(1), _partition.Log.HighWatermark);
    }

    /// <summary>Nobody appends any more, but readers wait for the last records.</summary>
    [Fact]
    public void A_flush_for_which_the_disk_had_no_room_is_repeated()
    {
        _partition.Log.Configure(LogConfig.Default with { FlushMessages = 1 });
        QueuedMailbox mailbox = new();
        FlushBeforeAcknowledge flushes = new(mailbox, mailbox);
        Append();
        _disk.FailNext(SimulatedDiskCall.Write, DiskError.NoSpace, below: "/data/orders-0");

        Assert.True(flushes.Request(_partition));
        mailbox.Run();
        Assert.Equal(Offset.Zero, _partition.Log.HighWatermark);
        mailbox.Fire();
        mailbox.Run();

        Assert.Equal(new Offset(1), _partition.Log.HighWatermark);
    }

    /// <summary>
    /// The disk was full for one batch, and has room for the next one. For librdkafka the true error is the reason for
    /// a new epoch, in which it stores unanswered batches of other partitions a second time.
    /// </summary>
    [Theory]
    [InlineData(1, ErrorCode.KafkaStorageError)]
    [InlineData(6, ErrorCode.OutOfOrderSequenceNumber)]
    public void A_gap_behind_a_refused_batch_has_the_reason_of_the_refusal(int secondsLater, ErrorCode expected)
    {
        _brokers.ConfirmedUntil = new MonotonicTime(0) + TimeSpan.FromSeconds(60);
        _partition.AppendAsLeader(Sequenced(0), AppendOrigin.Client, needsMinInSync: true, TestBatch.Now);

        Assert.Equal(ErrorCode.KafkaStorageError, Produce(1, ErrorCode.KafkaStorageError, 0));
        Assert.Equal(expected, Produce(2, ErrorCode.None, secondsLater));
        Assert.Equal(ErrorCode.None, Produce(1, ErrorCode.None, secondsLater));
        Assert.Equal(ErrorCode.None, Produce(2, ErrorCode.None, secondsLater));
    }

    /// <summary>The previous leader has refused a batch or let it time out, and the next one overtakes it.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    public void The_first_gaps_after_a_change_of_leader_are_retriable_for_a_few_seconds(int seconds)
    {
        _brokers.ConfirmedUntil = new MonotonicTime(0) + TimeSpan.FromHours(1);
        Assert.Equal(ErrorCode.None, Produce(0, ErrorCode.None, 0));
        Lead(new BrokerId(2), epoch: 1, [Self, new BrokerId(2)]);
        Lead(Self, epoch: 2, [Self]);

        Assert.Equal(ErrorCode.None, Produce(1, ErrorCode.None, seconds));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Produce(3, ErrorCode.None, seconds));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Produce(3, ErrorCode.None, seconds + 4));
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Produce(3, ErrorCode.None, seconds + 6));
    }

    [Theory]
    [InlineData(0, 2, 0, true, ErrorCode.OutOfOrderSequenceNumber)]
    [InlineData(1, 2, 0, false, ErrorCode.NotLeaderOrFollower)]
    [InlineData(1, 2, 121, true, ErrorCode.OutOfOrderSequenceNumber)]
    [InlineData(1, 1, 0, false, ErrorCode.OutOfOrderSequenceNumber)]
    [InlineData(1, 1, 0, true, ErrorCode.NotLeaderOrFollower)]
    public void A_gap_in_a_log_that_was_just_opened_is_retriable_only_if_a_refusal_can_explain_it(
        int epoch, int replicas, int seconds, bool wasAbsent, ErrorCode expected)
    {
        RefusedAppends refused = new();
        ImmutableArray<BrokerId> all = [.. Enumerable.Range(1, replicas).Select(static id => new BrokerId(id))];
        refused.OnLeadership(PartitionLeadership.Unknown, new(Self, true, new(epoch), epoch, all, all), default);
        if (wasAbsent)
        {
            refused.OnUnseenRefusal();
        }

        MonotonicTime now = new MonotonicTime(0) + TimeSpan.FromSeconds(seconds);
        Assert.Equal(expected, refused.Explain(ErrorCode.OutOfOrderSequenceNumber, now));
    }

    [Fact]
    public void A_retired_partition_takes_nothing_more_and_wakes_who_waits()
    {
        Sleeper sleeper = new();
        _partition.Add(sleeper);

        _partition.Retire();

        Assert.Equal(1, sleeper.Calls);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Append().Error);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, _partition.CheckServing(LeaderEpoch.None));
        _partition.Apply(new PartitionLeadership(Self, IsLocal: true, new LeaderEpoch(1), 1, [Self], [Self]), default);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Append().Error);
    }

    [Theory]
    [InlineData(-1, true, ErrorCode.None)]
    [InlineData(3, true, ErrorCode.None)]
    [InlineData(2, true, ErrorCode.FencedLeaderEpoch)]
    [InlineData(-5, true, ErrorCode.FencedLeaderEpoch)]
    [InlineData(4, true, ErrorCode.UnknownLeaderEpoch)]
    [InlineData(-1, false, ErrorCode.NotLeaderOrFollower)]
    [InlineData(3, false, ErrorCode.NotLeaderOrFollower)]
    [InlineData(2, false, ErrorCode.FencedLeaderEpoch)]
    [InlineData(4, false, ErrorCode.UnknownLeaderEpoch)]
    public void A_client_learns_first_whether_its_epoch_is_right_and_then_who_leads(
        int clientEpoch, bool isLocal, ErrorCode expected)
    {
        BrokerId leader = isLocal ? Self : new BrokerId(2);
        PartitionLeadership leadership = new(leader, isLocal, new LeaderEpoch(3), 1, [leader], [leader]);
        Assert.Equal(expected, leadership.Check(new LeaderEpoch(clientEpoch)));
    }

    [Fact]
    public void Acks_all_needs_the_in_sync_replicas_the_topic_asks_for_but_no_more_than_there_are()
    {
        _partition.MinInSyncReplicas = 2;
        Assert.Equal(ErrorCode.None, Append().Error);

        BrokerId other = new(2);
        _partition.Apply(
            new PartitionLeadership(Self, IsLocal: true, new LeaderEpoch(0), 1, [Self, other], [Self]), default);

        Assert.Equal(ErrorCode.NotEnoughReplicas, Append().Error);
        Assert.Equal(ErrorCode.None, Append(needsMinInSync: false).Error);
    }

    [Fact]
    public void A_transaction_marker_that_another_leader_has_truncated_is_not_acknowledged()
    {
        BrokerId other = new(2);
        Lead(Self, epoch: 1, [Self, other]);
        SilentMailbox mailbox = new();
        EndTxnMarkerAppender writer = new(
            new LocalTopics(),
            new LogAppender(new FlushBeforeAcknowledge(mailbox, mailbox), TimeProvider.System),
            groups: null!,
            TimeProvider.System,
            mailbox,
            TimeSpan.FromSeconds(1));
        ReplicationWait marker = new(new DelayedWriteTxnMarkers(writer, new(), replyTo: null!), _partition.Id);
        marker.Await(_partition, Append());
        Assert.Null(marker.Result);

        Lead(other, epoch: 2, [other]);
        EpochEndOffset divergence = new(new LeaderEpoch(1), default);
        FetchPosition asked = FetchPosition.Of(_partition.Log, new LeaderEpoch(2));
        Assert.Equal(ErrorCode.None, _partition.Follower.Truncate(divergence, asked, nowMs: 0));
        Lead(Self, epoch: 3, [Self]);
        Assert.Equal(ErrorCode.None, Append().Error);
        marker.Check();

        Assert.Equal(ErrorCode.NotLeaderOrFollower, marker.Result);
    }

    /// <summary>
    /// The leader has been asked twice before the first truncation was done. What was replicated in between is
    /// acknowledged, and must not be deleted by the second one.
    /// </summary>
    [Fact]
    public void A_truncation_for_an_earlier_state_of_the_log_is_ignored()
    {
        BrokerId other = new(2);
        Lead(Self, epoch: 1, [Self, other]);
        Append();
        Append();
        Lead(other, epoch: 2, [other]);
        LeaderEpoch epoch = new(2);
        EpochEndOffset divergence = new(new LeaderEpoch(1), new Offset(1));
        FetchPosition asked = FetchPosition.Of(_partition.Log, epoch);
        Assert.Equal(ErrorCode.None, _partition.Follower.Truncate(divergence, asked, nowMs: 0));
        FollowerFetchResult answer = new()
        {
            FetchOffset = new Offset(1),
            Records = Batch(baseOffset: 1, epoch),
            HighWatermark = new Offset(2),
        };
        Assert.Equal(ErrorCode.None, _partition.Follower.Append(answer, epoch, nowMs: 0).Error);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, _partition.Follower.Truncate(divergence, asked, nowMs: 0));

        Assert.Equal(new Offset(2), _partition.Log.LogEndOffset);
    }

    [Fact]
    public void The_high_watermark_of_a_new_leader_is_not_known_until_its_followers_have_its_log()
    {
        BrokerId other = new(2);
        Lead(other, epoch: 1, [Self, other]);
        LeaderEpoch epoch = new(1);
        FollowerFetchResult answer = new() { FetchOffset = default, Records = Batch(baseOffset: 0, epoch) };
        Assert.Equal(ErrorCode.None, _partition.Follower.Append(answer, epoch, nowMs: 0).Error);

        Lead(Self, epoch: 2, [Self, other]);
        Assert.False(_partition.Leader.IsHighWatermarkKnown);
        Lead(Self, epoch: 2, [Self], partitionEpoch: 3);
        Assert.True(_partition.Leader.IsHighWatermarkKnown);
    }

    private static byte[] Batch(long baseOffset, LeaderEpoch epoch)
    {
        RecordBatchBuilder builder = new(new CompressionCodecs(), 1 << 16);
        builder.Reset(new RecordBatchTemplate { BaseOffset = new Offset(baseOffset), PartitionLeaderEpoch = epoch });
        Assert.True(builder.TryAppend(0, OptionalBytes.Null, "value"u8));
        return builder.Build().ToArray();
    }

    private MetadataImage Reassigning(List<int> isr)
    {
        MetadataDelta delta = new(MetadataImage.Empty);
        delta.Replay(new TopicRecord { Name = _partition.Id.Topic, TopicId = _partition.TopicId }, 0);
        PartitionRecord partition = new()
        {
            TopicId = _partition.TopicId,
            PartitionId = 0,
            Replicas = [2, Self.Value],
            Isr = isr,
            AddingReplicas = [2],
            RemovingReplicas = [Self.Value],
            Leader = Self.Value,
        };
        delta.Replay(partition, 1);
        return delta.Apply(offset: 1, epoch: 1, timestampMs: 0);
    }

    private void Lead(BrokerId leader, int epoch, ImmutableArray<BrokerId> isr, int? partitionEpoch = null) =>
        _partition.Apply(
            new PartitionLeadership(
                leader,
                leader == Self,
                new LeaderEpoch(epoch),
                partitionEpoch ?? epoch,
                [Self, new BrokerId(2)],
                isr),
            default);

    private AppendResult Append(bool needsMinInSync = true)
    {
        RecordBatchBuilder builder = new(new CompressionCodecs(), 1 << 16);
        builder.Reset(new RecordBatchTemplate());
        Assert.True(builder.TryAppend(0, OptionalBytes.Null, "value"u8));
        return _partition.AppendAsLeader(builder.Build().ToArray(), AppendOrigin.Client, needsMinInSync, nowMs: 0);
    }

    /// <summary>Runs nothing.</summary>
    /// <summary>Runs its items and timers when it is told to.</summary>
    private sealed class QueuedMailbox : IMailbox
    {
        private readonly Queue<WorkItem> _items = [];
        private readonly Queue<TimerItem> _timers = [];

        public string Name => "queued";

        public bool IsCurrent => true;

        public MonotonicTime Now => default;

        public void Post(WorkItem item) => _items.Enqueue(item);

        public void Arm(TimerItem timer, TimeSpan delay) => _timers.Enqueue(timer);

        public void Disarm(TimerItem timer) => throw new NotSupportedException();

        public void Run()
        {
            while (_items.TryDequeue(out WorkItem? item))
            {
                item.Run();
            }
        }

        public void Fire() => _timers.Dequeue().Fire();
    }

    private sealed class SilentMailbox : IMailbox
    {
        public string Name => "silent";

        public bool IsCurrent => true;

        public MonotonicTime Now => default;

        public void Post(WorkItem item)
        {
        }

        public void Arm(TimerItem timer, TimeSpan delay)
        {
        }

        public void Disarm(TimerItem timer)
        {
        }
    }

    /// <summary>Makes another broker the leader as soon as something was appended.</summary>
    private sealed class Successor(Partition partition) : PartitionWaiter
    {
        public override void OnProgress()
        {
            BrokerId next = new(2);
            if (partition.Leadership.IsLocal)
            {
                partition.Apply(
                    new PartitionLeadership(next, false, new LeaderEpoch(1), 1, [Self, next], [next]), default);
            }
        }
    }

    private sealed class Sleeper : PartitionWaiter
    {
        public int Calls { get; private set; }

        public override void OnProgress() => Calls++;
    }

    private static byte[] Sequenced(int sequence) => TestBatch.Of(
        new RecordBatchTemplate { Producer = new ProducerIdAndEpoch(1, 0), BaseSequence = sequence }, "value");

    private ErrorCode Produce(int sequence, ErrorCode refusal, int seconds)
    {
        LocalTopics topics = new();
        topics.Put(_partition);
        ProduceHandler handler = new(
            cluster: null!,
            topics,
            new LogAppender(new FlushBeforeAcknowledge(new SilentMailbox(), new SilentMailbox()), TimeProvider.System),
            transactions: null!,
            schemas: null!,
            topicIds: null!,
            new TrafficCounters());
        ProduceItem item = new() { Partition = _partition };
        MonotonicTime now = new MonotonicTime(0) + TimeSpan.FromSeconds(seconds);
        handler.AppendPartition(ref item, acks: -1, version: 9, Sequenced(sequence), refusal, now);
        return item.Result.Error;
    }
}
