using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Replication;

namespace Barnabas.Broker.Tests;

/// <summary>Idle partitions of a fetch session are not read, and nothing that happens to them is missed.</summary>
public sealed class IdlePartitionTests : IDisposable
{
    private const int Partitions = 50;
    private const int LongWaitMs = 60_000;

    private readonly TestNode _node = TestNode.Start();
    private readonly RawConnection _consumer;
    private readonly RawConnection _other;
    private readonly int _session;
    private int _epoch;

    public IdlePartitionTests()
    {
        _node.CreateTopic("a", Partitions);
        _consumer = _node.Connect();
        _other = _node.Connect();
        FetchRequest first = Wire.Fetch("a", 0);
        first.SessionEpoch = 0;
        for (int partition = 1; partition < Partitions; partition++)
        {
            first.Topics[0].Partitions.Add(Wire.Fetch("a", 0, partition: partition).Topics[0].Partitions[0]);
        }

        _session = _consumer.Ask<FetchResponse>(first, 12).SessionId;
        Idle();
    }

    private long Fetches => _node.Broker.Traffic.AllTopics[TopicCount.Fetches];

    private long PartitionsRead => Fetches - _node.Broker.Traffic.FetchesSkipped.Value;

    [Fact]
    public void The_metrics_count_idle_partitions_too()
    {
        TopicCounters topic = _node.Broker.Gauges!.Topics.Single().Counters;
        Assert.True(SpinWait.SpinUntil(
            () => Ask(Next(100)).Count == 0 && topic[TopicCount.Fetches] == Fetches, 30_000));
        Assert.Equal(Partitions * (_epoch + 1), Fetches);
    }

    [Fact]
    public void A_request_reads_only_the_partitions_that_have_changed()
    {
        long before = PartitionsRead;
        Assert.Empty(Ask(Next()));
        Assert.Equal(before, PartitionsRead);

        Produce(7);
        FetchResponse.PartitionData changed = Assert.Single(Ask(Next()));
        Assert.Equal((7, 1), (changed.PartitionIndex, changed.HighWatermark));
        Assert.Equal(before + 1, PartitionsRead);
    }

    [Fact]
    public void Records_end_the_wait_of_a_fetch_again_and_again()
    {
        for (int offset = 0; offset < 3; offset++)
        {
            Park();
            Produce(9);
            Assert.Equal(offset + 1, Assert.Single(Receive()).HighWatermark);
            Assert.Empty(Ask(Next(asks: Wire.Fetch("a", offset + 1, partition: 9))));
            Idle();
        }
    }

    [Fact]
    public void A_request_that_names_an_idle_partition_reads_it()
    {
        Produce(3);
        Ask(Next(asks: Wire.Fetch("a", 1, partition: 3)));
        Idle();
        Assert.NotEqual(0, Assert.Single(Ask(Next(asks: Wire.Fetch("a", 0, partition: 3)))).Records!.Value.Length);
    }

    [Fact]
    public void A_forgotten_partition_is_not_read_any_more()
    {
        FetchRequest forgetting = Next();
        forgetting.ForgottenTopicsData.Add(new() { Topic = "a", Partitions = [4] });
        Ask(forgetting);
        Produce(4);
        Assert.Empty(Ask(Next()));
    }

    [Fact]
    public void The_deletion_of_the_topic_ends_the_wait()
    {
        Park();
        _other.Ask<DeleteTopicsResponse>(new DeleteTopicsRequest { TopicNames = ["a"], TimeoutMs = 30_000 }, 4);
        List<FetchResponse.PartitionData> failed = Receive();
        Assert.NotEmpty(failed);
        Assert.All(failed, static partition => Assert.NotEqual(0, partition.ErrorCode));
    }

    [Fact]
    public void A_fetch_whose_session_has_ended_still_gets_records()
    {
        Park();
        FetchRequest closing = Wire.Fetch("a", 0);
        (closing.SessionId, closing.SessionEpoch) = (_session, -1);
        _other.Ask<FetchResponse>(closing, 12);
        Produce(5);
        Assert.Equal(5, Assert.Single(Receive()).PartitionIndex);
    }

    public void Dispose()
    {
        _consumer.Dispose();
        _other.Dispose();
        _node.Dispose();
    }

    private void Idle()
    {
        for (int i = 0; i < 5; i++)
        {
            Assert.Empty(Ask(Next()));
        }
    }

    private void Park()
    {
        long parked = _node.Broker.Traffic.FetchesParked.Value;
        _consumer.Send(Wire.Frame(Next(LongWaitMs), 12));
        Assert.True(SpinWait.SpinUntil(() => _node.Broker.Traffic.FetchesParked.Value > parked, LongWaitMs / 2));
    }

    private FetchRequest Next(int maxWaitMs = 0, FetchRequest? asks = null)
    {
        FetchRequest next = Wire.Fetch("a", 0, maxWaitMs: maxWaitMs);
        (next.SessionId, next.SessionEpoch, next.Topics) = (_session, ++_epoch, asks?.Topics ?? []);
        return next;
    }

    private List<FetchResponse.PartitionData> Ask(FetchRequest request)
    {
        _consumer.Send(Wire.Frame(request, 12));
        return Receive();
    }

    private List<FetchResponse.PartitionData> Receive()
    {
        FetchResponse response = Wire.Decode<FetchResponse>(_consumer.Receive()!, 12);
        Assert.Equal((short)ErrorCode.None, response.ErrorCode);
        return [.. response.Responses.SelectMany(static topic => topic.Partitions)];
    }

    private void Produce(int partition)
    {
        ProduceRequest request = Wire.Produce("a", TestBatch.Of("x"));
        request.TopicData[0].PartitionData[0].Index = partition;
        Assert.Equal(0, _other.Ask<ProduceResponse>(request, 9).Responses[0].PartitionResponses[0].ErrorCode);
    }
}
