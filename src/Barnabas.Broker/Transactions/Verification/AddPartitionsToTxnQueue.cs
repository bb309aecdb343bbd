using Barnabas.Coordination;
using Barnabas.Protocol;

using Transaction = Barnabas.Protocol.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;

namespace Barnabas.Broker;

/// <summary>
/// The verifications that wait for the coordinator on another broker. That broker handles one request of a connection
/// at a time, so those that arrive meanwhile are sent together in the next one. From any thread.
/// </summary>
/// <param name="send">Sends a request to the coordinator; the response is null if it has failed.</param>
internal sealed class AddPartitionsToTxnQueue(
    Action<AddPartitionsToTxnRequest, IReplyTo<AddPartitionsToTxnResponse?>> send)
    : IReplyTo<AddPartitionsToTxnResponse?>
{
    /// <summary>Further ones fail at once; their producers get a retriable error.</summary>
    public const int WaitingMax = 10_000;

    /// <summary>A request takes no more transactions once it has about this size.</summary>
    private const int RequestBytes = 64 * 1024;

    private readonly Lock _lock = new();
    private readonly List<Verification> _waiting = [];

    /// <summary>The verifications of the request in flight, by transactional id; null if there is none.</summary>
    private Dictionary<string, Verification>? _sent;

    /// <summary>The response contains only this transaction.</summary>
    public void Add(Transaction transaction, IReplyTo<AddPartitionsToTxnResponse?> replyTo)
    {
        bool isFull;
        AddPartitionsToTxnRequest? next = null;
        lock (_lock)
        {
            isFull = _waiting.Count >= WaitingMax;
            if (!isFull)
            {
                _waiting.Add(new Verification(transaction, replyTo));
                next = _sent is null ? TakeRequest() : null;
            }
        }

        if (isFull)
        {
            replyTo.Reply(null);
        }
        else if (next is not null)
        {
            send(next, this);
        }
    }

    public void Reply(AddPartitionsToTxnResponse? response)
    {
        List<Verification> ended;
        AddPartitionsToTxnRequest? next;
        lock (_lock)
        {
            ended = [.. _sent!.Values];
            if (response is null)
            {
                // Otherwise each of the next requests could wait for a whole timeout.
                ended.AddRange(_waiting);
                _waiting.Clear();
            }

            _sent = null;
            next = _waiting.Count > 0 ? TakeRequest() : null;
        }

        if (next is not null)
        {
            send(next, this);
        }

        ILookup<string, AddPartitionsToTxnResponse.AddPartitionsToTxnResult>? results =
            response?.ResultsByTransaction.ToLookup(static result => result.TransactionalId, StringComparer.Ordinal);
        foreach ((Transaction transaction, IReplyTo<AddPartitionsToTxnResponse?> replyTo) in ended)
        {
            replyTo.Reply(response is null ? null : new AddPartitionsToTxnResponse
            {
                ErrorCode = response.ErrorCode,
                ResultsByTransaction = [.. results![transaction.TransactionalId]],
            });
        }
    }

    private static int SizeOf(Transaction transaction) => 16 + transaction.TransactionalId.Length
        + transaction.Topics.Sum(static topic => topic.Name.Length + (topic.Partitions.Count * sizeof(int)));

    /// <summary>A request has each transactional id once, because the results name only the id.</summary>
    private AddPartitionsToTxnRequest TakeRequest()
    {
        AddPartitionsToTxnRequest request = new();
        _sent = new Dictionary<string, Verification>(StringComparer.Ordinal);
        int bytes = 0;
        int kept = 0;
        for (int i = 0; i < _waiting.Count; i++)
        {
            Verification next = _waiting[i];
            if (bytes < RequestBytes && _sent.TryAdd(next.Transaction.TransactionalId, next))
            {
                request.Transactions.Add(next.Transaction);
                bytes += SizeOf(next.Transaction);
            }
            else
            {
                _waiting[kept++] = next;
            }
        }

        _waiting.RemoveRange(kept, _waiting.Count - kept);
        return request;
    }

    private readonly record struct Verification(Transaction Transaction, IReplyTo<AddPartitionsToTxnResponse?> ReplyTo);
}
