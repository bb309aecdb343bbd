using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>
/// A long request about very many partitions. The coordinator handles it in slices, one after the other, so that others
/// get turns in between. On the mailbox for long requests, except for the coordinator's answers.
/// </summary>
/// <param name="timeout">
/// For all slices together. Afterwards none is submitted: the client may have given up, and sent something newer
/// elsewhere.
/// </param>
internal abstract class SlicedRequest<TSlice, TResult>(Request request, Queue<TSlice> slices, TimeSpan timeout)
    : WorkItem, IReplyTo<TResult>
{
    private TResult _result = default!;

    /// <summary>When the slice that is being handled has to end, too.</summary>
    protected MonotonicTime Deadline { get; } = request.Connection.Clock + timeout;

    protected Request Request => request;

    /// <summary>The response to all slices.</summary>
    protected abstract IApiMessage Response { get; }

    public void Start() => Submit(slices.Dequeue());

    public void Reply(TResult result)
    {
        _result = result;
        request.Mailbox.Post(this);
    }

    public override void Run()
    {
        try
        {
            Continue(Add(_result));
        }
        catch
        {
            request.Abort();
            throw;
        }
    }

    /// <summary>Asks the coordinator about a slice, which answers to this object.</summary>
    protected abstract void Submit(TSlice slice);

    /// <summary>
    /// Adds the coordinator's answer to the response. Returns the error if the slice has failed as a whole.
    /// </summary>
    protected abstract ErrorCode Add(TResult result);

    /// <summary>Adds a slice that is not submitted to the response.</summary>
    protected abstract void Refuse(TSlice slice, ErrorCode error);

    private void Continue(ErrorCode error)
    {
        if (request.Connection.IsClosed)
        {
            slices.Clear();
        }
        else if (error == ErrorCode.None && request.Connection.Clock >= Deadline)
        {
            error = ErrorCode.CoordinatorNotAvailable;
        }

        while (error != ErrorCode.None && slices.TryDequeue(out TSlice? refused))
        {
            Refuse(refused, error);
        }

        if (slices.TryDequeue(out TSlice? next))
        {
            Submit(next);
        }
        else
        {
            request.Reply(Response);
        }
    }
}
