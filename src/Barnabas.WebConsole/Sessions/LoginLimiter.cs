using System.Net;
using System.Net.Sockets;

namespace Barnabas.WebConsole;

/// <summary>
/// Limits the guessing of passwords. Many users may share an address, and anybody can type another user's name, so
/// only the pair of both is ever locked; an address or a name that keeps failing is slowed down. An attempt counts from
/// its start, so that parallel ones do not get past the limits. Thread-safe.
/// </summary>
internal sealed class LoginLimiter(TimeProvider time)
{
    /// <summary>Of one name from one address, in a minute.</summary>
    public const int FailuresPerUserMax = 5;

    /// <summary>After so many failures in a minute, the attempts of an address or of a name are spaced out.</summary>
    public const int FailuresBeforePacing = 20;

    public const int RememberedMax = 10_000;

    public static readonly TimeSpan Spacing = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly long _origin = time.GetTimestamp();
    private readonly List<Attempt> _failed = [];

    /// <summary>Where users have logged in from. Failures of other names or addresses do not slow them there.</summary>
    private readonly List<(IPAddress Network, string User)> _known = [];

    /// <summary>Counts an attempt as failed until it has succeeded or is withdrawn.</summary>
    /// <param name="isKnownBrowser">
    /// The user has logged in with this browser. Such browsers share a limit that others cannot use up.
    /// </param>
    /// <exception cref="ApiException">The attempt is refused.</exception>
    public Attempt Begin(IPAddress address, string user, bool isKnownBrowser = false)
    {
        IPAddress network = NetworkOf(address);
        lock (_lock)
        {
            TimeSpan now = time.GetElapsedTime(_origin);
            _failed.RemoveAll(earlier => now - earlier.Arrival >= Window);
            List<Attempt> ofName = _failed.FindAll(earlier => earlier.User == user);
            bool isExempt = isKnownBrowser && ofName.Count(static earlier => earlier.IsExempt) < FailuresPerUserMax;
            TimeSpan wait = isExempt || _known.Contains((network, user))
                ? TimeSpan.Zero
                : new[] { now, NextTurn(_failed.FindAll(IsOfAddress)), NextTurn(ofName) }.Max() - now;
            if (wait > WaitMax || (!isExempt && ofName.Count(IsOfAddress) >= FailuresPerUserMax))
            {
                throw new ApiException(ApiError.Limit, "Too many failed logins. Try again in a minute.");
            }

            Attempt attempt = new(network, user, now, wait, isExempt);
            Remember(_failed, attempt);
            return attempt;
        }

        bool IsOfAddress(Attempt earlier) => earlier.Network.Equals(network);
    }

    /// <param name="user">As the brokers name it, which for a token may differ from the attempt.</param>
    public void Succeeded(Attempt attempt, string user)
    {
        lock (_lock)
        {
            _failed.Remove(attempt);
            _known.Remove((attempt.Network, user));
            Remember(_known, (attempt.Network, user));
        }
    }

    /// <summary>For an attempt that has revealed nothing about a password.</summary>
    public void Withdraw(Attempt attempt)
    {
        lock (_lock)
        {
            _failed.Remove(attempt);
        }
    }

    private static TimeSpan NextTurn(List<Attempt> failed) => failed.Count < FailuresBeforePacing
        ? TimeSpan.Zero
        : failed.Max(static attempt => attempt.Arrival + attempt.Wait) + Spacing;

    private static void Remember<T>(List<T> list, T item)
    {
        if (list.Count == RememberedMax)
        {
            list.RemoveAt(0);
        }

        list.Add(item);
    }

    /// <summary>A host with IPv6 can choose the last 64 bits of its address freely.</summary>
    private static IPAddress NetworkOf(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6
        ? new IPAddress([.. address.GetAddressBytes().AsSpan(0, 8), .. new byte[8]])
        : address;

    /// <param name="Wait">How long it must wait before the credentials are tried.</param>
    /// <param name="IsExempt">It counts against the limit of the user's known browsers.</param>
    internal sealed record Attempt(IPAddress Network, string User, TimeSpan Arrival, TimeSpan Wait, bool IsExempt);
}
