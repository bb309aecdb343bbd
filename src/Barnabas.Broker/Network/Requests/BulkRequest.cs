using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// A long Produce or Fetch. Its job also waits, and writes the response, on the thread beside the reactor.
/// </summary>
internal sealed class BulkRequest(Request request, IMailbox mailbox, Func<bool> handle)
    : LongRequest(request, mailbox, handle), IParkedRequest
{
    /// <summary>The waiting job; null if there is none. On the mailbox.</summary>
    public IParkedRequest? Job { get; set; }

    /// <summary>Tells the job that the connection was closed. On the reactor.</summary>
    public void Cancel() => Mailbox.Post(new Cancellation(this));

    public override void Abort()
    {
        if (Job is not { } job)
        {
            base.Abort();
            return;
        }

        // The cancelled job releases the request, which then returns to the reactor. That can take long, or never
        // happen if the job is never woken, so the connection is closed first.
        IsAborted = true;
        Request.Workspace.Reactor.Post(new CloseItem(Request.Connection, onlyIfStalled: false));
        job.Cancel();
    }

    private sealed class Cancellation(BulkRequest owner) : WorkItem
    {
        public override void Run() => owner.Job?.Cancel();
    }
}
