using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Records;

namespace Barnabas.Broker.Tests;

public sealed class TransactionTests : OneNodeTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public TransactionTests() => Node.CreateTopic("t", 3);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Records_of_transactions_are_read_when_they_are_committed(bool isOld)
    {
        TransactionalClient client = new(Connection, "x", isOld);
        client.Init();
        for (int i = 0; i < 4; i++)
        {
            Assert.Equal(ErrorCode.None, isOld ? client.Add("t", 0, 1) : ErrorCode.None);
            Assert.Equal(ErrorCode.None, client.Send("t", 0, $"{i}a"));
            Assert.Equal(ErrorCode.None, client.Send("t", 0, $"{i}b"));
            Assert.Equal(ErrorCode.None, client.Send("t", 1, $"{i}c"));
            Assert.Equal((long)i * 3, Fetch(0).LastStableOffset);
            Assert.Equal(ErrorCode.None, client.End(commit: i % 2 == 0));
            WaitFor(() => Fetch(0).LastStableOffset == (i + 1) * 3);
        }

        FetchResponse.PartitionData found = Fetch(0);
        Assert.Equal([3L, 9L], found.AbortedTransactions!.Select(static aborted => aborted.FirstOffset));
    }

    /// <summary>
    /// librdkafka uses the sequences of a batch again if it aborts while that batch waits for its retry. The next
    /// transaction would be committed without its records.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Records_with_the_sequences_of_an_aborted_batch_are_not_acknowledged(bool hasWrittenSince)
    {
        TransactionalClient client = new(Connection, "x", isOld: true);
        client.Init();
        ProduceRequest next = client.Request("t", 0, "next");
        Assert.Equal(ErrorCode.None, client.Add("t", 0));
        Assert.Equal(ErrorCode.None, client.Send("t", 0, "aborted"));
        Assert.Equal(ErrorCode.None, client.End(commit: false));
        WaitFor(client.IsComplete);
        Assert.Equal(ErrorCode.None, client.Add("t", 0));
        Assert.Equal(ErrorCode.None, hasWrittenSince ? client.Send("t", 0, "between") : ErrorCode.None);

        ProduceResponse response = Connection.Ask<ProduceResponse>(next, 11);

        Assert.Equal(
            ErrorCode.OutOfOrderSequenceNumber, (ErrorCode)response.Responses[0].PartitionResponses[0].ErrorCode);
    }

    [Fact]
    public void A_record_whose_coordinator_does_not_know_its_partition_is_refused()
    {
        TransactionalClient client = new(Connection, "x", isOld: true);
        client.Init();
        Assert.Equal(ErrorCode.None, client.Add("t", 1));
        Assert.Equal(ErrorCode.TransactionAbortable, client.Send("t", 0, "a"));
        Assert.Equal(ErrorCode.None, client.Send("t", 1, "a"));
        client.Producer = client.Producer with { Epoch = 7 };
        Assert.Equal(ErrorCode.InvalidProducerEpoch, client.Send("t", 2, "a"));
    }

    [Fact]
    public void Requests_that_come_while_the_coordinator_is_asked_keep_their_order()
    {
        TransactionalClient client = new(Connection, "x");
        client.Init();
        for (int round = 0; round < 20; round++)
        {
            List<byte> frames = [];
            for (int i = 0; i < 5; i++)
            {
                frames.AddRange(Wire.Frame(Request(client, sequence: i), 12, correlationId: i));
            }

            Connection.Send([.. frames]);
            for (int i = 0; i < 5; i++)
            {
                ProduceResponse response = Wire.Decode<ProduceResponse>(Connection.Receive()!, 12, correlationId: i);
                Assert.Equal(ErrorCode.None, (ErrorCode)response.Responses[0].PartitionResponses[0].ErrorCode);
            }

            Assert.Equal(ErrorCode.None, client.End(commit: true));
            // On a busy machine the markers can take longer than the coordinator lets the next transaction wait.
            WaitFor(() => client.IsComplete());
        }
    }

    /// <summary>
    /// A request that arrives when the first records are appended must not overtake the second ones, and neither must
    /// one that the coordinator answers first, because the markers of the last transaction were written meanwhile.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Requests_that_come_one_by_one_while_the_coordinator_is_asked_keep_their_order(bool waitsForMarkers)
    {
        TransactionalClient client = new(Connection, "x");
        client.Init();
        for (int round = 0; round < 300; round++)
        {
            for (int i = 0; i < 5; i++)
            {
                Connection.Send(Wire.Frame(Request(client, sequence: i), 12, correlationId: i));
                Thread.SpinWait(round * 10);
            }

            for (int i = 0; i < 5; i++)
            {
                ProduceResponse response = Wire.Decode<ProduceResponse>(Connection.Receive()!, 12, correlationId: i);
                Assert.Equal(ErrorCode.None, (ErrorCode)response.Responses[0].PartitionResponses[0].ErrorCode);
            }

            Assert.Equal(ErrorCode.None, client.End(commit: true));
            if (waitsForMarkers)
            {
                WaitFor(() => client.IsComplete());
            }
        }
    }

    /// <summary>
    /// The second request is handled beside the reactor, and its coordinator has answered while the reactor still has
    /// other work than the answer to the first.
    /// </summary>
    [Fact]
    public void A_bulk_request_keeps_its_place_behind_a_small_one()
    {
        TransactionalClient client = new(Connection, "x");
        client.Init();
        List<Busy> busy = [.. Node.Reactors.Select(static reactor => new Busy(reactor))];
        busy.ForEach(static item => item.Reactor.Post(item));
        ProduceRequest small = Request(client, sequence: 0);
        ProduceRequest bulk = Request(client, sequence: 1);
        for (int i = 3; i < 1_100; i++)
        {
            bulk.TopicData[0].PartitionData.Add(new() { Index = i });
        }

        Connection.Send([.. Wire.Frame(small, 12, correlationId: 0), .. Wire.Frame(bulk, 12, correlationId: 1)]);
        for (int i = 0; i < 2; i++)
        {
            ProduceResponse response = Wire.Decode<ProduceResponse>(Connection.Receive()!, 12, correlationId: i);
            ProduceResponse.PartitionProduceResponse result = response.Responses[0].PartitionResponses[0];
            Assert.Equal((ErrorCode.None, i), ((ErrorCode)result.ErrorCode, result.BaseOffset));
        }

        busy.ForEach(static item => item.IsOver = true);
    }

    [Fact]
    public void Offsets_of_a_transaction_count_when_it_is_committed()
    {
        Node.FindCoordinator("g");
        TransactionalClient client = new(Connection, "x");
        client.Init();
        foreach ((bool commit, long offset, long expected) in new[] { (true, 5L, 5L), (false, 9L, 5L) })
        {
            Assert.Equal(ErrorCode.None, client.CommitOffset("g", "t", offset));
            Assert.Equal(ErrorCode.UnstableOffsetCommit, (ErrorCode)Offset().ErrorCode);
            Assert.Equal(ErrorCode.None, client.End(commit));
            WaitFor(() => Offset().ErrorCode == 0);
            Assert.Equal(expected, Offset().CommittedOffset);
        }
    }

    [Fact]
    public void Transactions_outlive_a_kill_in_each_phase()
    {
        TransactionalClient open = new(Connection, "open");
        open.Init(timeoutMs: 3_000);
        Assert.Equal(ErrorCode.None, open.Send("t", 0, "a"));
        TransactionalClient done = new(Connection, "done");
        done.Init();
        Assert.Equal(ErrorCode.None, done.Send("t", 1, "a"));
        Assert.Equal(ErrorCode.None, done.End(commit: true));
        Node.Kill();
        Node.Open();

        using RawConnection connection = Node.Connect();
        WaitFor(() => Fetch(connection, 1).LastStableOffset == 2);
        Assert.Empty(Fetch(connection, 1).AbortedTransactions!);
        // Nobody ends the open one, so its time does.
        WaitFor(() => Fetch(connection, 0).LastStableOffset == 2);
        Assert.Single(Fetch(connection, 0).AbortedTransactions!);
    }

    [Theory]
    [InlineData((short)-1)]
    [InlineData((short)7)]
    public void Transactional_records_without_the_id_refuse_the_whole_request(short acks)
    {
        byte[] transactional = TestBatch.Of(
            new RecordBatchTemplate { Producer = new(7, 0), BaseSequence = 0, IsTransactional = true }, "a");
        ProduceRequest request = Wire.Produce("t", TestBatch.Of("a"), acks);
        request.TopicData[0].PartitionData.Add(new() { Index = 1, Records = transactional });
        request.TopicData[0].PartitionData.Add(new() { Index = 9, Records = TestBatch.Of("a") });
        ProduceResponse response = Connection.Ask<ProduceResponse>(request, 9);
        Assert.Equal(
            [53, 53, 53],
            response.Responses.SelectMany(static topic => topic.PartitionResponses.Select(static p => p.ErrorCode)));
    }

    private static ProduceRequest Request(TransactionalClient client, int sequence)
    {
        ProduceRequest request = client.Request("t", 2, "x");
        request.TopicData[0].PartitionData[0].Records = TestBatch.Of(
            new RecordBatchTemplate { Producer = client.Producer, BaseSequence = sequence, IsTransactional = true },
            "x");
        return request;
    }

    private static void WaitFor(Func<bool> condition)
    {
        DateTime end = DateTime.UtcNow + Patience;
        while (!condition())
        {
            Assert.True(DateTime.UtcNow < end, "It did not come to pass in time.");
            Thread.Sleep(10);
        }
    }

    private static FetchResponse.PartitionData Fetch(RawConnection connection, int partition)
    {
        FetchRequest request = Wire.Fetch("t", 0, partition: partition);
        request.IsolationLevel = 1;
        return connection.Ask<FetchResponse>(request, 11).Responses[0].Partitions[0];
    }

    private FetchResponse.PartitionData Fetch(int partition) => Fetch(Connection, partition);

    private OffsetFetchResponse.OffsetFetchResponsePartitions Offset() => Connection.Ask<OffsetFetchResponse>(
        new OffsetFetchRequest
        {
            RequireStable = true,
            Groups = [new() { GroupId = "g", Topics = [new() { Name = "t", PartitionIndexes = [0] }] }],
        },
        9).Groups[0].Topics[0].Partitions[0];

    /// <summary>Keeps a reactor busy with turns of 50 ms.</summary>
    private sealed class Busy(IReactor reactor) : WorkItem
    {
        private volatile bool _isOver;

        public IReactor Reactor => reactor;

        public bool IsOver
        {
            set => _isOver = value;
        }

        public override void Run()
        {
            Thread.Sleep(50);
            if (!_isOver)
            {
                reactor.Post(this);
            }
        }
    }
}
