using System.Net.Sockets;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;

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

    private static byte[] Frame(string topic, string value, int partition = 0) =>
        Wire.Frame(Wire.Produce(topic, TestBatch.Of(value), acks: 1, partition), 9);

    private static long Acknowledged(RawConnection connection)
    {
        var result = Wire.Decode<ProduceResponse>(connection.Receive()!, 9).Responses[0].PartitionResponses[0];
        Assert.Equal(ErrorCode.None, (ErrorCode)result.ErrorCode);
        return result.BaseOffset;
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
