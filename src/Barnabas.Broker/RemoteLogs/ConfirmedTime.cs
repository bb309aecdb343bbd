using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>
/// Up to when the published metadata are known to be complete. A broker that is cut off, paused or without controllers
/// may have missed later changes, also the end of its leaderships. On the tiering mailbox.
/// </summary>
internal sealed class ConfirmedTime(TieringContext context, IMetadataSource source)
{
    /// <summary>Counts when the image has reached its offset.</summary>
    private (MonotonicTime At, long AtMs, long Offset)? _pending;

    /// <summary>An image that is read afterwards has all that was committed before; null at first.</summary>
    public MonotonicTime? At { get; private set; }

    /// <summary>The same by the wall clock; 0 at first.</summary>
    public long AtMs { get; private set; }

    /// <summary>How far behind it can be while the controllers answer.</summary>
    public TimeSpan UsualDelay =>
        (2 * context.Configs.Node.Quorum.FetchTimeout) + context.Configs.Node.Quorum.BrokerHeartbeatInterval;

    public void Update()
    {
        AcceptPending();
        if (_pending is null && source.CommittedAsOf is { } asOf && asOf != At)
        {
            // The wall clock first, so that a pause in between makes the result earlier.
            long nowMs = context.NowMs;
            _pending = (asOf, nowMs - (long)(context.Now - asOf).TotalMilliseconds, source.CommittedImage.Offset);
            AcceptPending();
        }
    }

    private void AcceptPending()
    {
        if (_pending is { } pending && pending.Offset <= context.Cluster.Image.Offset)
        {
            (At, AtMs, _pending) = (pending.At, pending.AtMs, null);
        }
    }
}
