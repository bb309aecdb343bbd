using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Tracks whether the disk of the metadata log is full, and reports each change once. On the quorum's mailbox.
/// </summary>
internal sealed class FullDiskWatch
{
    private MonotonicTime _fullSince;

    /// <summary>Called with the reason when the disk is full, and with null when there is space again.</summary>
    public Action<string?>? Changed { get; set; }

    /// <summary>The time of the next retry; null while there is space.</summary>
    public MonotonicTime? RetryAt { get; private set; }

    public void OnDiskFull(string reason, MonotonicTime now)
    {
        if (RetryAt is null)
        {
            _fullSince = now;
            Changed?.Invoke(reason);
        }

        RetryAt = now + QuorumReplica.FullDiskRetryInterval;
    }

    public bool IsFullFor(TimeSpan time, MonotonicTime now) => RetryAt is not null && now - _fullSince >= time;

    /// <summary>A retry begins; unless it succeeds, the next one follows after the interval.</summary>
    public void PostponeRetry(MonotonicTime now) =>
        RetryAt = RetryAt is null ? null : now + QuorumReplica.FullDiskRetryInterval;

    public void OnSpaceAvailable()
    {
        if (RetryAt is not null)
        {
            RetryAt = null;
            Changed?.Invoke(null);
        }
    }
}
