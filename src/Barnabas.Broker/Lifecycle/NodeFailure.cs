namespace Barnabas.Broker;

/// <summary>The reason for which a node has to stop. From any thread.</summary>
internal sealed class NodeFailure(Action<string> whenFailed)
{
    private volatile bool _hasFailed;

    public bool HasFailed => _hasFailed;

    public void Fail(string reason)
    {
        // The first failure is the cause of the following ones, which may come from other threads.
        if (!Interlocked.Exchange(ref _hasFailed, true))
        {
            whenFailed(reason);
        }
    }
}
