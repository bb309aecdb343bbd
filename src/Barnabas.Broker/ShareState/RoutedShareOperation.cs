using Barnabas.Coordination;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>An operation of this broker, which follows its coordinator until it succeeds or has timed out.</summary>
/// <param name="onResult">Gets the result of each attempt.</param>
/// <param name="done">Gets the final result.</param>
internal sealed class RoutedShareOperation(
    Action<RoutedShareOperation, ShareStateResult> onResult,
    ShareStateOperationKind kind,
    SharePartitionKey key,
    ShareStateUpdate arguments,
    Action<ShareStateResult> done) : ShareStateOperation(kind, key, arguments)
{
    public Action<ShareStateResult> Done { get; } = done;

    /// <summary>When it was first routed.</summary>
    public MonotonicTime Began { get; set; }

    public override void Complete(ShareStateResult result) => onResult(this, result);
}
