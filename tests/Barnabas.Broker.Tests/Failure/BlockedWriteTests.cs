using System.Net.Sockets;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;
using Barnabas.Replication;

namespace Barnabas.Broker.Tests;

/// <summary>Writes block on a node with one reactor, and with real threads.</summary>
public sealed class BlockedWriteTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _waiting = new(0);
    private readonly SemaphoreSlim _permits = new(0);
    private readonly TestNode _node;
    private FaultyDisk _disk = null!;

    public BlockedWriteTests()
    {
        _node = TestNode.Start(reactors: 1, disk: real => _disk = new FaultyDisk(real));
        _node.CreateTopic("slow", 4);
        _node.CreateTopic("fast");
    }

    public void Dispose()
    {
        _permits.Release(1000);
        _node.Dispose();
        _waiting.Dispose();
        _permits.Dispose();
        Assert.Empty(_node.Faults);
    }

    [Fact]
    public void Other_connections_go_on_and_the_blocked_records_stay_intact()
    {
        BlockWrites();
        using RawConnection blocked = _node.Connect();
        // The first record of a log is appended from a buffer of its own, the later ones from that of the reactor.
        foreach (string[] values in new string[][] { ["<a>"], ["<b>", "<c>", "<d>"] })
        {
            blocked.Send([.. values.SelectMany(static value => Frame("slow", value))]);
            foreach (string value in values)
            {
                Assert.True(_waiting.Wait(Patience), value);
                ProduceElsewhere();
                _permits.Release();
            }

            Assert.All(values, _ => Acknowledged(blocked));
        }

        Assert.Matches("(?s)<a>.*<b>.*<c>.*<d>", Stored(0));
    }

    [Fact]
    public void A_connection_can_be_reset_while_its_write_is_blocked()
    {
        using RawConnection blocked = _node.Connect();
        blocked.Send(Frame("slow", "<a>"));
        Acknowledged(blocked);
        BlockWrites();
        blocked.Send(Frame("slow", "<b>"));
        Assert.True(_waiting.Wait(Patience));
        blocked.Socket.Close(timeout: 0);
        using RawConnection next = _node.Connect();
        next.Send(Frame("slow", "<c>"));
        ProduceElsewhere();

        _permits.Release(2);
        Assert.Equal(2, Acknowledged(next));
        Assert.Matches("(?s)<a>.*<b>.*<c>", Stored(0));
    }

    [Fact]
    public void Many_slow_writes_keep_the_order_of_each_connection()
    {
        const int Records = 12;
        _disk.BeforeWrite = static _ => Thread.Sleep(5);
        // More than a reactor has threads.
        RawConnection[] producers = [.. Enumerable.Range(0, 40).Select(_ => _node.Connect())];
        for (int record = 0; record < Records; record++)
        {
            for (int i = 0; i < producers.Length; i++)
            {
                producers[i].Send(Frame("slow", $"<{i}.{record}>", partition: i % 4));
            }
        }

        for (int i = 0; i < producers.Length; i++)
        {
            using RawConnection producer = producers[i];
            long[] offsets = [.. Enumerable.Range(0, Records).Select(_ => Acknowledged(producer))];
            Assert.Equal(offsets.Distinct().Order(), offsets);
            string stored = Stored(i % 4);
            Assert.All(Enumerable.Range(0, Records), record => Assert.Equal(2, stored.Split($"<{i}.{record}>").Length));
        }
    }

    [Fact]
    public void The_first_record_of_a_log_is_appended_although_its_producer_has_gone()
    {
        _disk.BeforeSync = path => Block(path, "partition.metadata");
        _node.CreateTopic("slow-new");
        using RawConnection producer = _node.Connect();
        producer.Send(Frame("slow-new", "<a>"));
        Assert.True(_waiting.Wait(Patience));
        producer.Socket.Shutdown(SocketShutdown.Send);
        Assert.True(producer.IsClosedByNode());
        _permits.Release(100);

        Assert.True(SpinWait.SpinUntil(
            () => Stored(0, "slow-new").Contains("<a>", StringComparison.Ordinal), Patience));
    }

    [Fact]
    public void Responses_to_earlier_requests_do_not_wait_for_a_blocked_write()
    {
        using RawConnection producer = Producer("slow", "fast");
        BlockWrites();
        producer.Send([.. Frame("fast", "<a>"), .. Frame("slow", "<b>")]);

        Assert.Equal(1, Acknowledged(producer));
        _permits.Release();
        Assert.Equal(1, Acknowledged(producer));
    }

    [Fact]
    public void The_append_time_is_taken_when_the_partition_is_free()
    {
        _node.CreateTopic("slow-timed", 1, ("message.timestamp.type", "LogAppendTime"));
        using RawConnection first = Producer("slow-timed");
        using RawConnection second = _node.Connect();
        BlockWrites();
        first.Send(Frame("slow-timed", "<a>"));
        Assert.True(_waiting.Wait(Patience));
        second.Send(Frame("slow-timed", "<b>"));
        ProduceElsewhere();
        Thread.Sleep(20);
        long releasedMs = TimeProvider.System.UnixMilliseconds;
        _permits.Release(2);

        long appendedMs = Result(second).LogAppendTimeMs;
        Assert.InRange(appendedMs, releasedMs, long.MaxValue);
        byte[] log = Encoding.Latin1.GetBytes(Stored(0, "slow-timed"));
        RecordBatch stored = new(log.AsSpan(log.Length - TestBatch.Of("<b>").Length));
        Assert.Equal(appendedMs, stored.MaxTimestamp);
        Assert.Equal(stored.ComputeCrc(), stored.Crc);
    }

    [Fact]
    public void The_batch_behind_one_that_is_refused_after_a_long_wait_can_be_retried()
    {
        using RawConnection producer = Producer("slow");
        _disk.BeforeWrite = path =>
        {
            if (path.Contains("/slow-0/0", StringComparison.Ordinal))
            {
                _disk.BeforeWrite = null;
                Thread.Sleep(FirstBatches.ChecksFor);
                throw new DiskException(DiskError.NoSpace, path, "no space left on device");
            }
        };
        producer.Send([.. Sequenced(0), .. Sequenced(1)]);

        Assert.Equal(ErrorCode.KafkaStorageError, (ErrorCode)Result(producer).ErrorCode);
        Assert.True(RefusedAppends.IsTransient((ErrorCode)Result(producer).ErrorCode));

        static byte[] Sequenced(int sequence) => Wire.Frame(
            Wire.Produce(
                "slow", TestBatch.Of(new RecordBatchTemplate { Producer = new(7, 0), BaseSequence = sequence }, "v")),
            9);
    }

    [Fact]
    public void A_tool_gets_its_report_about_a_partition_whose_write_is_blocked()
    {
        using RawConnection producer = Producer("slow");
        BlockWrites();
        producer.Send(Frame("slow", "<a>"));
        Assert.True(_waiting.Wait(Patience));

        using RawConnection tool = _node.Connect();
        DescribeClusterRequest request = new() { RecentEventsMax = 1, EventsOfTopic = "slow", EventsOfPartition = 0 };
        Assert.Equal(1, tool.Ask<DescribeClusterResponse>(request, 2).NodeId);
    }

    [Fact]
    public void Writes_that_have_returned_do_not_wait_for_that_of_the_last_thread()
    {
        const int Threads = 32;
        using SemaphoreSlim brief = new(0);
        _node.CreateTopic("brief", Threads - 1);
        RawConnection[] producers = [.. Enumerable.Range(0, Threads - 1).Select(_ => _node.Connect())];
        _disk.BeforeWrite = path =>
        {
            Block(path, ".log");
            if (path.Contains("/brief-", StringComparison.Ordinal) && path.EndsWith(".log", StringComparison.Ordinal))
            {
                _waiting.Release();
                brief.Wait(Patience);
            }
        };
        for (int i = 0; i < producers.Length; i++)
        {
            producers[i].Send(Frame("brief", "<a>", partition: i));
            Assert.True(_waiting.Wait(Patience));
        }

        using RawConnection last = _node.Connect();
        last.Send(Frame("slow", "<a>"));
        Assert.True(_waiting.Wait(Patience));
        brief.Release(producers.Length);

        Array.ForEach(producers, static producer => Assert.Equal(0, Acknowledged(producer)));
        Array.ForEach(producers, static producer => producer.Dispose());
    }

    [Fact]
    public void New_requests_are_read_while_slow_writes_keep_returning()
    {
        const int Producers = 16;
        const int Records = 1000;
        _node.CreateTopic("busy", Producers);
        using RawConnection other = Producer("fast");
        RawConnection[] producers = [.. Enumerable.Range(0, Producers).Select(_ => _node.Connect())];
        for (int i = 0; i < Producers; i++)
        {
            producers[i].Send(Frame("busy", "<a>", partition: i));
            Acknowledged(producers[i]);
        }

        int writes = 0;
        _disk.BeforeWrite = path =>
        {
            if (path.Contains("/busy-", StringComparison.Ordinal))
            {
                Interlocked.Increment(ref writes);
                Thread.Sleep(10);
            }
        };
        for (int i = 0; i < Producers; i++)
        {
            producers[i].Send([.. Enumerable.Repeat(Frame("busy", "<b>", partition: i), Records).SelectMany(b => b)]);
        }

        Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref writes) > 4 * Producers, Patience));
        for (int i = 0; i < 20; i++)
        {
            other.Send(Frame("fast", "<c>"));
            Acknowledged(other);
        }

        _disk.BeforeWrite = null;
        Assert.InRange(Volatile.Read(ref writes), 0, Producers * Records / 4);
        Array.ForEach(producers, static producer => producer.Dispose());
    }

    [Fact]
    public void Retention_goes_on_in_another_directory()
    {
        DirectoryInfo second = Directory.CreateTempSubdirectory("barnabas-second");
        FaultyDisk disk = null!;
        TestNode node = TestNode.Start(
            "log.retention.ms=1\nlog.retention.check.interval.ms=20",
            disk: real => disk = new FaultyDisk(real),
            moreLogDirectories: [Path.Combine(second.FullName, "data")]);
        try
        {
            node.CreateTopic("slow");
            node.CreateTopic("fast");
            string fast = Path.Combine(second.FullName, "data", "fast-0");
            fast = Directory.Exists(fast) ? fast : $"{node.Data}/fast-0";
            disk.BeforeWrite = path => Block(path, ".log");
            using RawConnection blocked = node.Connect();
            blocked.Send(Frame("slow", "<a>"));
            Assert.True(_waiting.Wait(Patience));

            using RawConnection producer = node.Connect();
            for (int round = 0; round < 3; round++)
            {
                producer.Send(Frame("fast", "<b>"));
                string segment = $"{fast}/{Acknowledged(producer):D20}.log";
                Assert.True(SpinWait.SpinUntil(() => !File.Exists(segment), Patience));
            }
        }
        finally
        {
            _permits.Release(1000);
            node.Dispose();
            second.Delete(recursive: true);
        }
    }

    private static byte[] Frame(string topic, string value, int partition = 0) =>
        Wire.Frame(Wire.Produce(topic, TestBatch.Of(value), acks: 1, partition), 9);

    private static ProduceResponse.PartitionProduceResponse Result(RawConnection connection) =>
        Wire.Decode<ProduceResponse>(connection.Receive()!, 9).Responses[0].PartitionResponses[0];

    private static long Acknowledged(RawConnection connection)
    {
        var result = Result(connection);
        Assert.Equal(ErrorCode.None, (ErrorCode)result.ErrorCode);
        return result.BaseOffset;
    }

    /// <summary>Has written the first record of these topics, which takes another path than later ones.</summary>
    private RawConnection Producer(params string[] topics)
    {
        RawConnection producer = _node.Connect();
        foreach (string topic in topics)
        {
            producer.Send(Frame(topic, "first"));
            Acknowledged(producer);
        }

        return producer;
    }

    private void BlockWrites() => _disk.BeforeWrite = path => Block(path, ".log");

    private void Block(string path, string suffix)
    {
        if (path.Contains("/slow-", StringComparison.Ordinal) && path.EndsWith(suffix, StringComparison.Ordinal))
        {
            _waiting.Release();
            _permits.Wait();
        }
    }

    /// <summary>The request is long enough to overwrite the blocked ones if they shared a buffer.</summary>
    private void ProduceElsewhere()
    {
        using RawConnection other = _node.Connect();
        other.Send(Frame("fast", new string('x', 2000)));
        Acknowledged(other);
    }

    private string Stored(int partition, string topic = "slow") =>
        Encoding.Latin1.GetString(File.ReadAllBytes($"{_node.Data}/{topic}-{partition}/{0:D20}.log"));
}
