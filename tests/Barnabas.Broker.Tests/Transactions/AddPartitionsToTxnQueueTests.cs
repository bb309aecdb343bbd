using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

public sealed class AddPartitionsToTxnQueueTests
{
    private readonly List<AddPartitionsToTxnRequest> _sent = [];
    private readonly AddPartitionsToTxnQueue _queue;

    public AddPartitionsToTxnQueueTests() => _queue = new AddPartitionsToTxnQueue((request, _) => _sent.Add(request));

    [Fact]
    public void Those_that_wait_are_sent_together_with_each_id_once_and_get_their_own_results()
    {
        Result[] results = [Add("first"), Add("fenced"), Add("b"), Add("b"), Add("c")];
        for (int i = 0; i < 3; i++)
        {
            Assert.Equal(i + 1, _sent.Count);
            Answer(_sent[i]);
        }

        Assert.Equal(
            ["first", "fenced b c", "b"],
            _sent.Select(static sent => string.Join(' ', sent.Transactions.Select(static t => t.TransactionalId))));
        Assert.Equal(
            [ErrorCode.None, ErrorCode.InvalidProducerEpoch, ErrorCode.None, ErrorCode.None, ErrorCode.None],
            results.Select(static result => Assert.Single(result.Errors)));
    }

    [Fact]
    public void A_failure_ends_all_that_wait_and_their_number_is_limited()
    {
        Result[] results = [.. Enumerable.Range(0, AddPartitionsToTxnQueue.WaitingMax + 2).Select(n => Add($"{n}"))];
        Assert.Same(results[^1], Assert.Single(results, static result => result.Errors.Count > 0));

        _queue.Reply(null);
        Assert.All(results, static result => Assert.Equal(ErrorCode.NetworkException, Assert.Single(result.Errors)));
        Add("later");
        Assert.Equal(2, _sent.Count);
    }

    private Result Add(string id)
    {
        Result result = new();
        _queue.Add(new() { TransactionalId = id, Topics = [new() { Name = "t", Partitions = [0] }] }, result);
        return result;
    }

    /// <summary>In reverse order: Apache Kafka does not keep that of the request.</summary>
    private void Answer(AddPartitionsToTxnRequest request)
    {
        AddPartitionsToTxnResponse response = new();
        foreach (string id in request.Transactions.Select(static asked => asked.TransactionalId).Reverse())
        {
            short error = (short)(id == "fenced" ? ErrorCode.ProducerFenced : ErrorCode.None);
            response.ResultsByTransaction.Add(new()
            {
                TransactionalId = id,
                TopicResults = [new() { Name = "t", ResultsByPartition = [new() { PartitionErrorCode = error }] }],
            });
        }

        _queue.Reply(response);
    }

    private sealed class Result : IReplyTo<AddPartitionsToTxnResponse?>
    {
        public List<ErrorCode> Errors { get; } = [];

        public void Reply(AddPartitionsToTxnResponse? response) =>
            Errors.Add(TransactionVerifier.ErrorOf(response, new TopicPartition("t", 0), knowsAbortable: true));
    }
}
