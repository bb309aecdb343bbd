using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>The time that a request has taken in its handler, and its charge to the quotas of the client.</summary>
internal struct RequestCost
{
    private MonotonicTime _began;
    private TimeSpan? _took;
    private TimeSpan _tookElsewhere;

    /// <summary>The handler begins.</summary>
    public void Begin(MonotonicTime now) => this = new RequestCost { _began = now };

    /// <summary>The handler has returned. The reply may follow later.</summary>
    public void End(TimeSpan took) => _took = took;

    /// <summary>Part of the request was handled on another mailbox, after its handler had returned.</summary>
    public void Add(TimeSpan took) => _tookElsewhere += took;

    /// <summary>The time since the handler returned; zero while it runs.</summary>
    public readonly TimeSpan WaitedUntil(MonotonicTime now) => _took is { } took ? now - _began - took : TimeSpan.Zero;

    /// <summary>Charges request time and bytes; returns how long the client is throttled.</summary>
    /// <param name="offloaded">Null unless the request is long.</param>
    /// <param name="fetchedBytes">The size of the records in the reply.</param>
    /// <param name="controllerThrottleMs">The throttle time that the controller has returned.</param>
    public readonly TimeSpan Charge(
        ClientQuotas quotas, Request request, LongRequest? offloaded, long fetchedBytes, int controllerThrottleMs)
    {
        MonotonicTime now = request.Connection.Clock;
        (string user, string? clientId) = (request.Context.Principal.Name, request.ClientId);
        TimeSpan time = (offloaded?.HandlingTook(now) ?? _took ?? now - _began) + _tookElsewhere;
        TimeSpan forTime = quotas.Charge(QuotaKind.RequestTime, user, clientId, time.TotalSeconds * 100, now);
        TimeSpan forBytes = request.Api.Key switch
        {
            ApiKey.Produce => quotas.Charge(QuotaKind.Produce, user, clientId, request.FrameBytes, now),
            ApiKey.Fetch or ApiKey.ShareFetch => quotas.Charge(QuotaKind.Fetch, user, clientId, fetchedBytes, now),
            _ => TimeSpan.FromMilliseconds(controllerThrottleMs),
        };
        return forTime > forBytes ? forTime : forBytes;
    }
}
