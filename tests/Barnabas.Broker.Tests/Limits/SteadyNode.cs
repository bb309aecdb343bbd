using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Records;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker.Tests;

/// <summary>
/// A connection, its handlers and real logs on the test's own thread, and a measure of what a request allocates there
/// once thousands like it have been served.
/// </summary>
internal sealed class SteadyNode : IDisposable
{
    /// <summary>
    /// Each index entry (one for 4 KiB of log) takes 8 or 12 bytes, in arrays that double. That is the log's, not the
    /// request's: here there are none.
    /// </summary>
    private static readonly LogConfig Config = LogConfig.Default with { IndexIntervalBytes = int.MaxValue };

    private const int WarmUp = 2_000;
    private const int Measured = 10_000;
    private const int WindowsMax = 3;

    private readonly string _folder = Directory.CreateTempSubdirectory("barnabas-steady").FullName;
    private readonly PlatformSeams _platform =
        PlatformSeams.Create(new TransportOptions { Reactors = 1, OnFault = static (_, _) => { } });

    private readonly LogDirectories _directories;
    private readonly ReusedBytes _arriving = new();
    private readonly ScriptedTransport _otherTransport;
    private Connection? _connection;
    private Connection? _other;

    public SteadyNode()
    {
        IDisk disk = _platform.Seams.Disk;
        CompressionCodecs codecs = NativeCodecs.Create();
        RecordScratchPool scratch = new(capacity: 2);
        LogServices services = new(
            disk, _platform.Seams.Entropy, new RecordBatchValidator(codecs, scratch), codecs, scratch);
        LogDirectories.Format(disk, _folder, TestNode.ClusterId, 1, Uuid.Random(_platform.Seams.Entropy));
        _directories = LogDirectories.Open(new LogDirectoriesOptions([_folder], 1), services);
        Transport = new ScriptedTransport(Reactor);
        _otherTransport = new ScriptedTransport(Reactor) { Source = _arriving };
    }

    public TestReactor Reactor { get; } = new();

    public ScriptedTransport Transport { get; }

    public LocalTopics Topics { get; } = new();

    public IEntropy Entropy { get; } = new SteadyEntropy();

    public IMailbox NewBlockingMailbox() => _platform.Seams.Scheduler.CreateBlockingMailbox("blocking", threads: 1);

    /// <summary>A partition with an empty log, led here in epoch 0.</summary>
    public Partition Lead(TopicPartition id, Uuid topicId)
    {
        PartitionLog log = _directories.All[0].Open(id, topicId, Config, TestBatch.Now).Log!;
        _directories.All[0].SyncCreated();
        Partition partition = Partition.Online(id, topicId, new BrokerStandings(new BrokerId(1)), log);
        partition.Apply(
            new PartitionLeadership(
                new BrokerId(1), true, new LeaderEpoch(0), 0, [new BrokerId(1)], [new BrokerId(1)]),
            now: default);
        Topics.Put(partition);
        return partition;
    }

    /// <summary>Accepts the connection.</summary>
    public void Serve(params RequestHandler[] handlers)
    {
        RequestDispatcher table = new(authorizer: null);
        Array.ForEach(handlers, table.Add);
        ConnectionLimits limits = new();
        Acceptor acceptor = new(
            "PLAINTEXT",
            limits,
            new ConnectionQuota(limits),
            table,
            new ReactorWorkspaces([Reactor], Reactor),
            new PartialRequests(new BufferPool()),
            new ConnectionCounters(TimeProvider.System));
        _connection = (Connection)acceptor.Accept(Transport)!;
        Transport.Handler = _connection;
        _other = (Connection)acceptor.Accept(_otherTransport)!;
        _otherTransport.Handler = _other;
    }

    /// <summary>Sends the same frame again and again; <paramref name="change"/> may alter it before each.</summary>
    /// <param name="wakeWith">Sent on another connection while the frame waits.</param>
    public void AssertAllocatesNothing(byte[] frame, Action<int>? change = null, byte[]? wakeWith = null)
    {
        Transport.Source = _arriving;
        int done = 0;
        for (; done < WarmUp; done++)
        {
            Once(frame, done, change, wakeWith);
        }

        // A small object that the runtime or a pool makes once, late, is no cost of a request; one that comes with a
        // request, or with one of ten thousand, would stand in every window.
        long allocated = long.MaxValue;
        for (int window = 1; window <= WindowsMax && allocated != 0; window++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int end = done + Measured; done < end; done++)
            {
                Once(frame, done, change, wakeWith);
            }

            allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Transport.Source = null;
        Assert.False(_connection!.IsClosed);
        Assert.Equal(0, allocated);
    }

    public void Dispose()
    {
        _connection?.Close();
        _other?.Close();
        _directories.All[0].Close(-1);
        _directories.All[0].Dispose();
        _platform.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private void Once(byte[] frame, int number, Action<int>? change, byte[]? wakeWith)
    {
        change?.Invoke(number);
        _arriving.Set(frame);
        _connection!.OnReadable();
        Reactor.Run();
        if (wakeWith is not null)
        {
            Assert.True(Transport.Sent.IsEmpty);
            _arriving.Set(wakeWith);
            _other!.OnReadable();
            Reactor.Run();
            _otherTransport.ForgetSent();
        }

        if (Transport.Sent.IsEmpty)
        {
            AwaitReply();
        }

        Transport.ForgetSent();
    }

    /// <summary>
    /// On a busy machine the kernel sometimes says that a read would have to wait. Then another thread does it.
    /// </summary>
    private void AwaitReply() => Assert.True(SpinWait.SpinUntil(
        () =>
        {
            Reactor.Run();
            return !Transport.Sent.IsEmpty;
        },
        TimeSpan.FromSeconds(30)));

    private sealed class SteadyEntropy : IEntropy
    {
        private ulong _next = 88172645463325252;

        public ulong NextUInt64()
        {
            _next ^= _next << 13;
            _next ^= _next >> 7;
            return _next ^= _next << 17;
        }

        public void Fill(Span<byte> destination)
        {
            for (int i = 0; i < destination.Length; i++)
            {
                destination[i] = (byte)NextUInt64();
            }
        }
    }
}
