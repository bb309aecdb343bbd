using Barnabas.Coordination;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// A transaction whose markers are on their way to the leaders. The coordinator is answered when each partition has a
/// result.
/// </summary>
internal sealed class PendingCompleteTxn(EndedTransaction transaction, IReplyTo<ErrorCode[]> replyTo)
{
    private readonly ErrorCode[] _errors = new ErrorCode[transaction.Partitions.Count];

    // Starts at 1 for the sender itself, so that the transaction is not completed while markers are still being sent.
    private int _open = transaction.Partitions.Count + 1;

    public EndedTransaction Transaction { get; } = transaction;

    /// <summary>The marker of the partition at this index was written, or has failed.</summary>
    public void SetResult(int index, ErrorCode error)
    {
        _errors[index] = error;
        CountDown();
    }

    /// <summary>All markers are in the queues of their leaders.</summary>
    public void OnQueued() => CountDown();

    private void CountDown()
    {
        _open--;
        if (_open == 0)
        {
            replyTo.Reply(_errors);
        }
    }
}
