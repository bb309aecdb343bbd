using System.Diagnostics;
using System.Net.Sockets;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>
/// Requests about more partitions than a reactor, or the coordinators, may handle in one turn: they mean the same as
/// small ones.
/// </summary>
public sealed class BulkRequestTests : IDisposable
{
    private const int Partitions = 2_100;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly TestNode _node = TestNode.Start();
    private readonly RawConnection _connection;

    public BulkRequestTests()
    {
        _node.CreateTopic("t", Partitions);
        _connection = _node.Connect();
    }

    public void Dispose()
    {
        _connection.Dispose();
        _node.Dispose();
        Assert.Empty(_node.Faults);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(0)]
    public void Records_for_many_partitions_are_appended_and_fetched(short acks)
    {
        byte[] batch = TestBatch.Of("v");
        ProduceRequest produce = Wire.Produce("t", batch, acks);
        for (int i = 1; i < Partitions; i++)
        {
            produce.TopicData[0].PartitionData.Add(new() { Index = i, Records = batch });
        }

        // What follows on the connection comes after it.
        _connection.Send([.. Wire.Frame(produce, 9), .. Wire.Frame(Wire.Produce("t", batch), 9, correlationId: 8)]);
        if (acks != 0)
        {
            ProduceResponse all = Wire.Decode<ProduceResponse>(_connection.Receive()!, 9);
            Assert.Equal(Partitions, all.Responses[0].PartitionResponses.Count);
            Assert.All(
                all.Responses[0].PartitionResponses, static response =>
                    Assert.True(response is { ErrorCode: 0, BaseOffset: 0 }));
        }

        ProduceResponse next = Wire.Decode<ProduceResponse>(_connection.Receive()!, 9, correlationId: 8);
        Assert.Equal(1, next.Responses[0].PartitionResponses[0].BaseOffset);

        FetchResponse fetched = _connection.Ask<FetchResponse>(FetchAll(offset: 0, maxWaitMs: 0), 11);
        Assert.Equal(Partitions, fetched.Responses[0].Partitions.Count);
        Assert.All(fetched.Responses[0].Partitions, static partition => Assert.False(partition.Records!.Value.IsEmpty));
    }

    [Fact]
    public void With_acks_0_an_error_closes_the_connection()
    {
        ProduceRequest produce = Wire.Produce("nowhere", TestBatch.Of("v"), acks: 0);
        for (int i = 1; i < Partitions; i++)
        {
            produce.TopicData[0].PartitionData.Add(new() { Index = i, Records = TestBatch.Of("v") });
        }

        _connection.Send(Wire.Frame(produce, 9));
        Assert.True(_connection.IsClosedByNode());
    }

    [Fact]
    public void A_fetch_of_many_partitions_waits_for_records_also_in_a_session()
    {
        using RawConnection producer = _node.Connect();
        FetchRequest first = FetchAll(offset: 0, maxWaitMs: 20_000);
        first.SessionEpoch = 0;
        _connection.Send(Wire.Frame(first, 11));
        AwaitWaiting(1);
        producer.Ask<ProduceResponse>(Wire.Produce("t", TestBatch.Of("v"), partition: 5), 9);
        FetchResponse response = Wire.Decode<FetchResponse>(_connection.Receive()!, 11);
        Assert.Equal(
            [5],
            response.Responses[0].Partitions
                .Where(static partition => partition.Records is { IsEmpty: false })
                .Select(static partition => partition.PartitionIndex));
        Assert.NotEqual(0, response.SessionId);

        FetchRequest second = Wire.Fetch("t", 1, maxWaitMs: 20_000, partition: 5);
        (second.SessionId, second.SessionEpoch) = (response.SessionId, 1);
        _connection.Send(Wire.Frame(second, 11));
        AwaitWaiting(1);
        producer.Ask<ProduceResponse>(Wire.Produce("t", TestBatch.Of("v"), partition: 2_000), 9);
        response = Wire.Decode<FetchResponse>(_connection.Receive()!, 11);
        Assert.Equal(2_000, Assert.Single(response.Responses[0].Partitions).PartitionIndex);
    }

    [Fact]
    public void A_waiting_fetch_ends_with_its_connection()
    {
        _connection.Send(Wire.Frame(FetchAll(offset: 0, maxWaitMs: 20_000), 11));
        AwaitWaiting(1);
        _connection.Socket.LingerState = new LingerOption(true, 0);
        _connection.Dispose();
        AwaitWaiting(0);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(8)]
    public void Offsets_of_many_partitions_are_committed_and_fetched(short version)
    {
        _node.FindCoordinator("g");
        OffsetCommitRequest commit = new()
        {
            GroupId = "g",
            Topics = [new() { Name = "t" }, new() { Name = "nowhere" }],
        };
        OffsetFetchRequest fetch = new() { GroupId = "g", Topics = [new() { Name = "t" }] };
        OffsetFetchRequest.OffsetFetchRequestGroup group = new() { GroupId = "g", Topics = [new() { Name = "t" }] };
        for (int i = 0; i < Partitions; i++)
        {
            commit.Topics[0].Partitions.Add(new() { PartitionIndex = i, CommittedOffset = i, CommittedMetadata = "m" });
            fetch.Topics[0].PartitionIndexes.Add(i);
            group.Topics[0].PartitionIndexes.Add(i);
        }

        commit.Topics[1].Partitions.Add(new() { CommittedOffset = 1 });
        OffsetCommitResponse committed = _connection.Ask<OffsetCommitResponse>(commit, version);
        Assert.Equal(["t", "nowhere"], committed.Topics.ConvertAll(static topic => topic.Name));
        Assert.Equal(
            Enumerable.Range(0, Partitions),
            committed.Topics[0].Partitions.Select(static partition => partition.PartitionIndex));
        Assert.All(committed.Topics[0].Partitions, static partition => Assert.Equal(0, partition.ErrorCode));
        Assert.Equal(3, committed.Topics[1].Partitions[0].ErrorCode);

        OffsetFetchRequest asked = version < 8 ? fetch : new() { Groups = [group] };
        OffsetFetchResponse found = _connection.Ask<OffsetFetchResponse>(asked, version);
        IEnumerable<(int, long)> offsets = version < 8
            ? from topic in found.Topics
              from one in topic.Partitions
              select (one.PartitionIndex, one.CommittedOffset)
            : from topic in found.Groups[0].Topics
              from one in topic.Partitions
              select (one.PartitionIndex, one.CommittedOffset);
        Assert.Equal(Enumerable.Range(0, Partitions).Select(static i => (i, (long)i)), offsets);
    }

    [Fact]
    public void An_error_of_a_commit_is_that_of_all_its_partitions()
    {
        _node.FindCoordinator("g");
        OffsetCommitRequest commit = new()
        {
            GroupId = "g",
            GenerationIdOrMemberEpoch = 3,
            MemberId = "nobody",
            Topics = [new() { Name = "t" }],
        };
        for (int i = 0; i < Partitions; i++)
        {
            commit.Topics[0].Partitions.Add(new() { PartitionIndex = i, CommittedOffset = i });
        }

        OffsetCommitResponse refused = _connection.Ask<OffsetCommitResponse>(commit, 8);
        Assert.Equal(
            Enumerable.Range(0, Partitions).Select(static i => (i, ErrorCode.IllegalGeneration)),
            refused.Topics[0].Partitions.Select(
                static partition => (partition.PartitionIndex, (ErrorCode)partition.ErrorCode)));
    }

    [Fact]
    public void Offsets_of_many_partitions_are_committed_in_a_transaction()
    {
        _node.FindCoordinator("g");
        TransactionalClient client = new(_connection, "x");
        client.Init();
        TxnOffsetCommitRequest commit = new()
        {
            TransactionalId = "x",
            GroupId = "g",
            ProducerId = client.Producer.ProducerId,
            ProducerEpoch = client.Producer.Epoch,
            // Only the first slice has no partition that exists.
            Topics = [new() { Name = "nowhere" }, new() { Name = "t" }],
        };
        for (int i = 0; i < Partitions; i++)
        {
            commit.Topics[0].Partitions.Add(new() { PartitionIndex = i });
            commit.Topics[1].Partitions.Add(new() { PartitionIndex = i, CommittedOffset = i });
        }

        Assert.Equal([(ErrorCode.UnknownTopicOrPartition, Partitions), (ErrorCode.None, Partitions)], Errors());
        commit.ProducerEpoch = 7;
        Assert.Equal([(ErrorCode.InvalidProducerEpoch, 2 * Partitions)], Errors());

        IEnumerable<(ErrorCode, int)> Errors() => _connection.Ask<TxnOffsetCommitResponse>(commit, 5).Topics
            .SelectMany(static topic => topic.Partitions)
            .CountBy(static partition => (ErrorCode)partition.ErrorCode)
            .Select(static pair => (pair.Key, pair.Value));
    }

    private static FetchRequest FetchAll(long offset, int maxWaitMs)
    {
        FetchRequest request = Wire.Fetch("t", offset, maxWaitMs);
        for (int i = 1; i < Partitions; i++)
        {
            request.Topics[0].Partitions.Add(Wire.Fetch("t", offset, partition: i).Topics[0].Partitions[0]);
        }

        return request;
    }

    private void AwaitWaiting(int fetches)
    {
        TrafficCounters traffic = _node.Broker.Traffic;
        Stopwatch clock = Stopwatch.StartNew();
        while (traffic.FetchesParked.Value - traffic.FetchesReleased.Value != fetches)
        {
            Assert.True(clock.Elapsed < Patience, $"There are not {fetches} fetches that wait.");
            Thread.Sleep(5);
        }
    }
}
