using Barnabas.Coordination;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>An operation of this broker, which follows its coordinator until it succeeds or has timed out.</summary>
internal sealed class RoutedShareOperation(
    ShareStateRouter router,
    ShareStateOperationKind kind,
    SharePartitionKey key,
    ShareStateUpdate arguments,
    Action<ShareStateResult> done) : ShareStateOperation(kind, key, arguments)
{
    public Action<ShareStateResult> Done { get; } = done;

    /// <summary>When it was first routed.</summary>
    public MonotonicTime Began { get; set; }

    public override void Complete(ShareStateResult result) => router.OnResult(this, result);
}
