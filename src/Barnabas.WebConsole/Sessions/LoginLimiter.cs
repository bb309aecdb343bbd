using System.Net;

namespace Barnabas.WebConsole;

/// <summary>
/// Limits the failed logins of each minute, by address and by user name at an address: failures elsewhere do not lock
/// a user out. An attempt counts from its start, so that parallel ones do not get past the limit. Thread-safe.
/// </summary>
internal sealed class LoginLimiter(TimeProvider time)
{
    public const int FailuresPerUserMax = 5;
    public const int FailuresPerAddressMax = 20;

    private const int FailuresMax = 1000;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly List<Attempt> _attempts = [];

    /// <summary>Counts an attempt as failed until <see cref="Succeeded"/> is called.</summary>
    public Attempt Begin(IPAddress? address, string user)
    {
        Attempt attempt = new(address, user, time.GetUtcNow());
        lock (_lock)
        {
            _attempts.RemoveAll(earlier => attempt.Time - earlier.Time >= Window);
            List<Attempt> near = _attempts.FindAll(earlier => Equals(earlier.Address, address));
            if (_attempts.Count >= FailuresMax || near.Count >= FailuresPerAddressMax
                || near.Count(earlier => earlier.User == user) >= FailuresPerUserMax)
            {
                throw new ApiException(ApiError.Limit, "Too many failed logins. Try again in a minute.");
            }

            _attempts.Add(attempt);
        }

        return attempt;
    }

    public void Succeeded(Attempt attempt)
    {
        lock (_lock)
        {
            _attempts.Remove(attempt);
        }
    }

    internal sealed record Attempt(IPAddress? Address, string User, DateTimeOffset Time);
}
