using System.Collections.Concurrent;
using System.Text;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>The sync of the first partition's topic id blocks, on a node with real threads.</summary>
public sealed class NewLogSyncTests : IDisposable
{
    private const int Partitions = 12;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ManualResetEventSlim _released = new();
    private readonly ConcurrentDictionary<string, bool> _synced = new();
    private readonly TestNode _node;

    public NewLogSyncTests()
    {
        FaultyDisk disk = null!;
        _node = TestNode.Start(reactors: 1, disk: real => disk = new FaultyDisk(real));
        disk.BeforeSync = OnSync;
        _node.CreateTopic("new", Partitions);
    }

    public void Dispose()
    {
        _released.Set();
        _node.Dispose();
        _released.Dispose();
        Assert.Empty(_node.Faults);
    }

    [Fact]
    public void A_batch_does_not_wait_for_the_syncs_of_other_partitions_in_its_request()
    {
        using RawConnection producer = _node.Connect();
        producer.Send([.. Frame("<a>", 0, 1, 2), .. Frame("<b>", 0, 1, 2)]);

        Assert.True(SpinWait.SpinUntil(() => Stored(1).Length > 0 && Stored(2).Length > 0, Patience));
        Assert.Empty(Stored(0));

        _released.Set();
        Assert.Equal([0, 0, 0], Acknowledged(producer));
        Assert.Equal([1, 1, 1], Acknowledged(producer));
        Assert.All([0, 1, 2], partition => Assert.Matches("(?s)<a>.*<b>", Stored(partition)));
    }

    [Fact]
    public void The_first_record_starts_the_syncs_of_the_other_new_logs()
    {
        using RawConnection producer = _node.Connect();
        producer.Send(Frame("<a>", 1));

        Assert.Equal([0], Acknowledged(producer));
        Assert.True(SpinWait.SpinUntil(() => _synced.Count == Partitions - 1, Patience));
    }

    private static byte[] Frame(string value, params int[] partitions)
    {
        ProduceRequest request = Wire.Produce("new", TestBatch.Of(value), acks: 1, partitions[0]);
        foreach (int partition in partitions[1..])
        {
            request.TopicData[0].PartitionData.Add(new() { Index = partition, Records = TestBatch.Of(value) });
        }

        return Wire.Frame(request, 9);
    }

    private static long[] Acknowledged(RawConnection connection)
    {
        var results = Wire.Decode<ProduceResponse>(connection.Receive()!, 9).Responses[0].PartitionResponses;
        Assert.All(results, static result => Assert.Equal(ErrorCode.None, (ErrorCode)result.ErrorCode));
        return [.. results.Select(static result => result.BaseOffset)];
    }

    /// <summary>Housekeeping syncs new logs in their order, so it does not get past the first one.</summary>
    private void OnSync(string path)
    {
        if (path.EndsWith("/new-0/partition.metadata", StringComparison.Ordinal))
        {
            _released.Wait();
        }
        else if (path.Contains("/new-", StringComparison.Ordinal)
            && path.EndsWith("/partition.metadata", StringComparison.Ordinal))
        {
            _synced[path] = true;
        }
    }

    private string Stored(int partition) =>
        Encoding.Latin1.GetString(File.ReadAllBytes($"{_node.Data}/new-{partition}/{0:D20}.log"));
}
