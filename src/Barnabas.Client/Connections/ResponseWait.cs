using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client;

/// <summary>Since when a connection waits for its broker, and how long that usually takes at most.</summary>
internal readonly record struct ResponseWait(MonotonicTime Since, TimeSpan Usual)
{
    public static TimeSpan Default { get; } = TimeSpan.FromMilliseconds(300);

    public bool IsOverdue(MonotonicTime now) => now >= Since + Usual;

    /// <summary>Includes the time for which a broker may hold the request back.</summary>
    public static TimeSpan UsualFor(IApiMessage request) => request switch
    {
        FetchRequest fetch => ForFetch(fetch.MaxWaitMs),
        ShareFetchRequest fetch => ForFetch(fetch.MaxWaitMs),
        JoinGroupRequest or SyncGroupRequest => TimeSpan.MaxValue,
        _ => Default,
    };

    private static TimeSpan ForFetch(int waitMs) =>
        TimeSpan.FromMilliseconds(Math.Max(Default.TotalMilliseconds, waitMs + 150.0));
}
