using Barnabas.Kernel;
using Barnabas.Metadata;

namespace Barnabas.Broker;

/// <summary>
/// The quota on mutations by the controller (KIP-599). Clients that know the error are refused when they exceed it;
/// older ones are served and throttled afterwards.
/// </summary>
internal sealed class MutationQuota(
    ClientQuotas quotas, TimeProvider time, string user, string? clientId, bool isStrict) : IMutationQuota
{
    public int ThrottleTimeMs { get; private set; }

    public bool TryCharge(int partitions)
    {
        MonotonicTime now = time.Monotonic;
        bool isCharged = true;
        TimeSpan wait;
        if (isStrict)
        {
            isCharged = quotas.TryCharge(QuotaKind.ControllerMutation, user, clientId, partitions, now, out wait);
        }
        else
        {
            wait = quotas.Charge(QuotaKind.ControllerMutation, user, clientId, partitions, now);
        }

        ThrottleTimeMs = Math.Max(ThrottleTimeMs, (int)Math.Ceiling(wait.TotalMilliseconds));
        return isCharged;
    }

    /// <summary>The quota of the client that sent the request; null if there are no quotas.</summary>
    /// <param name="firstStrict">The first version of the request whose clients know the error.</param>
    public static MutationQuota? Of(Request request, ClientQuotas quotas, TimeProvider time, short firstStrict) =>
        quotas.IsEmpty
            ? null
            : new MutationQuota(
                quotas, time, request.Context.Principal.Name, request.ClientId, request.Version >= firstStrict);
}
