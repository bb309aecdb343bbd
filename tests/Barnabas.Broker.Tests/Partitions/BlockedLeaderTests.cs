using Barnabas.Kernel;
using Barnabas.Records;
using Barnabas.Replication;
using Barnabas.Simulation;
using Barnabas.Storage;

namespace Barnabas.Broker.Tests;

public sealed class BlockedLeaderTests
{
    private static readonly BrokerId Self = new(1);
    private static readonly BrokerId Follower = new(2);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly FaultyDisk _disk = new(new SimulatedDisk(1));
    private readonly Partition _partition;

    public BlockedLeaderTests()
    {
        LogDirectories.Format(_disk, "/data", "cluster", Self.Value, new Uuid(1, 1));
        CompressionCodecs codecs = new();
        RecordScratchPool scratch = new(1);
        SimulatedEntropy entropy = new(new SimulatedRandom(1), new SimulatedTrace());
        LogServices services = new(_disk, entropy, new RecordBatchValidator(codecs, scratch), codecs, scratch);
        LogDirectory directory = LogDirectories.Open(new LogDirectoriesOptions(["/data"], Self.Value), services).All[0];
        (TopicPartition id, Uuid topic) = (new("orders", 0), new(7, 9));
        PartitionLog log = directory.Open(id, topic, LogConfig.Default, 0).Log!;
        _partition = Partition.Online(id, topic, new BrokerStandings(Self), log);
        _partition.Apply(new(Self, IsLocal: true, new LeaderEpoch(0), 0, [Self, Follower], [Self, Follower]), default);
    }

    [Fact]
    public async Task A_fetch_does_not_wait_for_a_blocked_append_and_commits_nothing()
    {
        Append();
        using Barrier write = new(2);
        _disk.BeforeWrite = _ => Assert.True(write.SignalAndWait(Patience) && write.SignalAndWait(Patience));
        Task append = Task.Factory.StartNew(Append, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Assert.True(write.SignalAndWait(Patience));

        Assert.Equal(ErrorCode.None, Fetch(Follower, offset: 1));
        Assert.Equal(ErrorCode.UnknownLeaderEpoch, Fetch(new BrokerId(3), offset: 1));
        Assert.Null(_partition.Leader.CheckIsr(default));
        Assert.Equal(Offset.Zero, _partition.Log.HighWatermark);

        Assert.True(write.SignalAndWait(Patience));
        await append;
        Assert.Equal(ErrorCode.None, Fetch(Follower, offset: 2));
        Assert.Equal(new Offset(2), _partition.Log.HighWatermark);
    }

    private void Append() => Assert.Equal(
        ErrorCode.None,
        _partition.AppendAsLeader(
            TestBatch.Of("v"), AppendOrigin.Client, needsMinInSync: true, TimeProvider.System.UnixMilliseconds).Error);

    private ErrorCode Fetch(BrokerId replica, long offset) => _partition.Leader.OnFollowerFetch(
        new FollowerFetch(replica, BrokerStandings.UnknownEpoch, new Offset(offset), Offset.Zero, default), out _);
}
