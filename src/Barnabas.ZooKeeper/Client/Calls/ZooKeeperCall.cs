using Barnabas.Kernel;

namespace Barnabas.ZooKeeper;

/// <summary>A call, from its submission until its result is posted.</summary>
internal sealed class ZooKeeperCall(ZooKeeperRequest request, Caller caller, Action<ZooKeeperResult> done)
{
    public ZooKeeperRequest Request => request;

    public Caller Caller => caller;

    public Action<WatchEvent>? Watch { get; init; }

    /// <summary>True if it does no harm to execute it twice.</summary>
    public bool IsRepeatable { get; init; }

    /// <summary>Applies only while there is no connection.</summary>
    public MonotonicTime Deadline { get; set; }

    public bool IsSent { get; set; }

    public ZooKeeperResult? Result { get; set; }

    public void Fail(ZooKeeperError error) => Result ??= new ZooKeeperResult(error, request.Path);

    public void PostResult() => caller.Post(done, Result!);
}
