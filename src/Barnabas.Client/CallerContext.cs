using System.Runtime.CompilerServices;

namespace Barnabas.Client;

/// <summary>
/// Keeps the <see cref="AsyncLocal{T}"/> values of callers out of what outlives their calls: the first request of an
/// application would otherwise be held in memory, and be the one that later events seem to belong to.
/// </summary>
internal static class CallerContext
{
    /// <summary>
    /// Tasks and timers that are started before the result is disposed do not get the context of the caller. Returns
    /// null if they would not get it anyway.
    /// </summary>
    public static AsyncFlowControl? Leave() =>
        ExecutionContext.IsFlowSuppressed() ? null : ExecutionContext.SuppressFlow();

    /// <summary>
    /// Continues on the thread pool. <c>Task.Yield</c> would return to the caller's synchronization context or
    /// task scheduler, whose thread may be blocked on this very call.
    /// </summary>
    public static ConfiguredTaskAwaitable SwitchToThreadPool() =>
        Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
}
