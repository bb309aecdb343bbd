using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Broker.Tests;

/// <summary>
/// Small requests with batches that expand further than a reactor may check in one turn: nobody else waits for them,
/// and they mean the same as others.
/// </summary>
public sealed class ExpandingBatchTests : IDisposable
{
    private const int Partitions = 1_200;
    private const int Many = 1_000_000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly string Large = new('v', 6 << 20);

    private readonly GatedCodec _codec = new();
    private readonly TestNode _node;
    private readonly RawConnection _connection;

    public ExpandingBatchTests()
    {
        _node = TestNode.Start(reactors: 1, codecs: new CompressionCodecs(_codec));
        _codec.Reactors = _node.Reactors;
        _node.CreateTopic("t", Partitions);
        _connection = _node.Connect();
    }

    public void Dispose()
    {
        _codec.Permits.Release(Many);
        _connection.Dispose();
        _node.Dispose();
        _codec.Dispose();
        Assert.Empty(_node.Faults);
    }

    [Theory]
    [InlineData(-1, 3)]
    [InlineData(1, 3)]
    [InlineData(0, 3)]
    [InlineData(-1, Partitions)]
    public void Others_are_answered_while_they_expand(short acks, int partitions)
    {
        // What follows on the connection comes after it.
        ProduceRequest following = Wire.Produce("t", Batch(new() { Producer = new(7, 0), BaseSequence = 1 }, "v"));
        _connection.Send([.. Wire.Frame(Request(partitions, acks), 9), .. Wire.Frame(following, 9, correlationId: 8)]);
        Assert.True(_codec.Waiting.Wait(Patience));
        Assert.Equal(0, _codec.TriedByReactors);
        using (RawConnection other = _node.Connect())
        {
            ProduceRequest request = Wire.Produce("t", Compressed(new(), "v"), partition: Partitions - 1);
            Assert.Equal(ErrorCode.None, Error(other.Ask<ProduceResponse>(request, 9)));
        }

        Assert.Equal(0, _connection.Socket.Available);
        _codec.Permits.Release(Many);
        if (acks != 0)
        {
            ProduceResponse all = Wire.Decode<ProduceResponse>(_connection.Receive()!, 9);
            Assert.Equal(partitions, all.Responses[0].PartitionResponses.Count);
            Assert.All(all.Responses[0].PartitionResponses, static response => Assert.Equal(0, response.ErrorCode));
        }

        ProduceResponse next = Wire.Decode<ProduceResponse>(_connection.Receive()!, 9, correlationId: 8);
        Assert.Equal(ErrorCode.None, Error(next));
        Assert.Equal(1, next.Responses[0].PartitionResponses[0].BaseOffset);
        Assert.Equal(0, _codec.TriedByReactors);
    }

    [Fact]
    public void Requests_of_a_connection_that_arrive_together_share_what_a_turn_may_expand()
    {
        // Each of them would be expanded by the reactor if it came alone.
        byte[] batch = Compressed(new(), new string('v', 3 << 20));
        byte[] frame = Wire.Frame(Wire.Produce("t", batch), 9);
        _connection.Send([.. Enumerable.Repeat(frame, 4).SelectMany(static item => item)]);
        Assert.True(_codec.Waiting.Wait(Patience));
        _codec.Permits.Release(Many);
        for (int i = 0; i < 4; i++)
        {
            ProduceResponse response = Wire.Decode<ProduceResponse>(_connection.Receive()!, 9);
            Assert.Equal(i, response.Responses[0].PartitionResponses[0].BaseOffset);
        }

        Assert.Equal(0, _codec.TriedByReactors);
    }

    [Fact]
    public void Large_requests_take_turns_with_them()
    {
        const int Expanding = 50;
        using RawConnection other = _node.Connect();
        ProduceRequest large = Wire.Produce("t", TestBatch.Of("v"), partition: Expanding);
        for (int i = Expanding + 1; i < Expanding + 1_100; i++)
        {
            large.TopicData[0].PartitionData.Add(new() { Index = i, Records = TestBatch.Of("v") });
        }

        // The first records of a log wait for the disk.
        Assert.Equal(ErrorCode.None, Error(other.Ask<ProduceResponse>(large, 9)));
        _connection.Send(Wire.Frame(Request(Expanding, acks: -1), 9));
        Assert.True(_codec.Waiting.Wait(Patience));
        other.Send(Wire.Frame(large, 9));
        int expanded = 0;
        while (other.Socket.Available == 0 && expanded < Expanding - 1)
        {
            _codec.Permits.Release();
            Assert.True(_codec.Waiting.Wait(Patience));
            expanded++;
        }

        Assert.NotEqual(0, other.Socket.Available);
        Assert.Equal(ErrorCode.None, Error(Wire.Decode<ProduceResponse>(other.Receive()!, 9)));
        Assert.Equal(0, _connection.Socket.Available);
    }

    [Fact]
    public void They_begin_and_continue_transactions_in_order()
    {
        TransactionalClient client = new(_connection, "x");
        client.Init();
        _codec.Permits.Release(Many);
        byte[] frames = [];
        for (int i = 0; i < 3; i++)
        {
            RecordBatchTemplate template = new()
            {
                Producer = client.Producer,
                BaseSequence = i,
                IsTransactional = true,
            };
            ProduceRequest request = Wire.Produce("t", Compressed(template, i == 1 ? "v" : Large));
            // The partition is new to the transaction, while the others are not.
            request.TopicData[0].PartitionData.Add(new()
            {
                Index = i + 1,
                Records = Compressed(template with { BaseSequence = 0 }, Large),
            });
            request.TransactionalId = "x";
            frames = [.. frames, .. Wire.Frame(request, 12, correlationId: i)];
        }

        _connection.Send(frames);
        for (int i = 0; i < 3; i++)
        {
            ProduceResponse response = Wire.Decode<ProduceResponse>(_connection.Receive()!, 12, correlationId: i);
            Assert.All(response.Responses[0].PartitionResponses,
                static produceResponse => Assert.Equal(0, produceResponse.ErrorCode));
            Assert.Equal([i, 0], response.Responses[0].PartitionResponses.ConvertAll(
                static produceResponse => produceResponse.BaseOffset));
        }

        Assert.Equal(0, _codec.TriedByReactors);
        Assert.Equal(ErrorCode.None, client.End(commit: true));
    }

    [Theory]
    [InlineData(0, 3)]
    [InlineData(1, 1)]
    public void A_closed_connection_ends_them_unless_acks_are_0(short acks, int appended)
    {
        _connection.Send(Wire.Frame(Request(3, acks), 9));
        Assert.True(_codec.Waiting.Wait(Patience));
        using RawConnection other = _node.Connect();
        other.Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0);
        Counter closed = _node.Broker.ConnectionCounters.Closed;
        long before = closed.Value;
        _connection.Dispose();
        Assert.True(SpinWait.SpinUntil(() => closed.Value > before, Patience));
        _codec.Permits.Release(Many);
        Assert.True(SpinWait.SpinUntil(() => Appended() >= appended, Patience));
        // Whatever else the mailbox had to do for the request precedes this.
        ProduceRequest last = Wire.Produce("t", Compressed(new(), Large), partition: 5);
        Assert.Equal(ErrorCode.None, Error(other.Ask<ProduceResponse>(last, 9)));
        Assert.Equal(appended, Appended());

        int Appended()
        {
            ListOffsetsRequest request = new() { ReplicaId = -1, Topics = [new() { Name = "t" }] };
            for (int i = 0; i < 3; i++)
            {
                request.Topics[0].Partitions.Add(new() { PartitionIndex = i, Timestamp = -1 });
            }

            return (int)other.Ask<ListOffsetsResponse>(request, 7)
                .Topics[0].Partitions.Sum(static partition => partition.Offset);
        }
    }

    private static ErrorCode Error(ProduceResponse response) =>
        (ErrorCode)response.Responses[0].PartitionResponses[0].ErrorCode;

    private static byte[] Compressed(RecordBatchTemplate template, string value) =>
        TestBatch.Of(template with { Compression = CompressionType.Gzip }, value);

    private static byte[] Batch(RecordBatchTemplate template, string value) => TestBatch.Of(template, value);

    /// <summary>One batch for each of the first partitions.</summary>
    private static ProduceRequest Request(int partitions, short acks)
    {
        byte[] batch = Compressed(new() { Producer = new(7, 0), BaseSequence = 0 }, Large);
        byte[] small = Batch(new() { Producer = new(7, 0), BaseSequence = 0 }, "v");
        ProduceRequest request = Wire.Produce("t", batch, acks);
        for (int i = 1; i < partitions; i++)
        {
            request.TopicData[0].PartitionData.Add(new() { Index = i, Records = i < 100 ? batch : small });
        }

        return request;
    }
}
