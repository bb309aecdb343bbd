using Barnabas.Client;
using Barnabas.Protocol;

namespace Barnabas.WebConsole;

/// <summary>
/// Finds out whether the cluster still accepts the credentials of a session, by logging in on a new connection.
/// Brokers keep the connections of a user who was removed, so those prove nothing. Thread-safe.
/// </summary>
/// <remarks>
/// SCRAM passwords are metadata, and a broker that is cut off from the controllers knows of no change. They are
/// confirmed by a broker that is up to date, or by two that cannot tell.
/// </remarks>
/// <param name="brokers">Those that were known at the login.</param>
internal sealed class CredentialCheck(
    ClientOptions options,
    IEnumerable<BrokerAddress> brokers,
    TimeProvider time,
    Func<BrokerAddress, ClientOptions, CancellationToken, Task<BrokerLogin>> logIn)
{
    /// <summary>
    /// How long a successful check counts, from its start. With <see cref="Timeout"/> and the 3 s in which a node
    /// notices that it is cut off, it stays below 10 s [I-126].
    /// </summary>
    public static readonly TimeSpan ValidFor = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    /// <summary>If a broker has not answered after this time, the next one is asked too.</summary>
    private static readonly TimeSpan HedgeDelay = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly bool _isScram = options.Sasl?.Mechanism.StartsWith("SCRAM", StringComparison.Ordinal) == true;
    private volatile BrokerAddress[] _brokers = [.. brokers];
    private volatile string? _user;
    private Task<CredentialStatus> _latest = Task.FromResult(CredentialStatus.Unknown);
    private long _beganAt;
    private int _checks;

    /// <summary>The end of a token, which brokers overlook for their clock skew; null for none.</summary>
    public DateTimeOffset? Expiry { get; init; }

    /// <summary>The name of the principal; null until a broker has reported it.</summary>
    public string? User => _user;

    /// <summary>The result of a check that began less than <paramref name="ageMax"/> ago, or begins now.</summary>
    public Task<CredentialStatus> StatusAsync(TimeSpan ageMax)
    {
        if (time.GetUtcNow() >= Expiry)
        {
            return Task.FromResult(CredentialStatus.Refused);
        }

        lock (_lock)
        {
            if (time.GetElapsedTime(_beganAt) >= ageMax
                || _latest is { IsCompletedSuccessfully: true, Result: CredentialStatus.Unknown })
            {
                // The brokers take turns, because a change of their files reaches one after the other.
                BrokerAddress[] known = _brokers;
                int first = known is [] ? 0 : _checks++ % known.Length;
                BrokerAddress[] order = [.. known[first..].Concat(known[..first]).Union(options.BootstrapServers)];
                (_beganAt, _latest) = (time.GetTimestamp(), Task.Run(() => CheckAsync(order)));
            }

            return _latest;
        }
    }

    private async Task<CredentialStatus> CheckAsync(BrokerAddress[] order)
    {
        using CancellationTokenSource timeout = new(Timeout);
        Queue<BrokerAddress> untried = new(order);
        List<Task<CredentialStatus>> running = [];
        List<BrokerAddress> accepting = [];
        CredentialStatus status = CredentialStatus.Unknown;
        while (status == CredentialStatus.Unknown && running.Count + untried.Count > 0
            && !timeout.IsCancellationRequested)
        {
            if (untried.TryDequeue(out BrokerAddress address))
            {
                running.Add(SendAsync(address, accepting, timeout.Token));
            }

            await Task.WhenAny([.. running, Task.Delay(HedgeDelay, timeout.Token)]);
            if (running.Find(static login => login.IsCompleted) is { } done)
            {
                running.Remove(done);
                status = await done;
            }
        }

        await timeout.CancelAsync();
        return status;
    }

    /// <param name="accepting">The brokers that have accepted the credentials in this check.</param>
    private async Task<CredentialStatus> SendAsync(
        BrokerAddress address, List<BrokerAddress> accepting, CancellationToken cancellation)
    {
        BrokerLogin login = await logIn(address, options, cancellation);
        while (_isScram && login.Freshness == MetadataFreshness.Stale)
        {
            // The controllers may be electing a leader.
            await Task.Delay(HedgeDelay, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellation.IsCancellationRequested)
            {
                return CredentialStatus.Unknown;
            }

            login = await logIn(address, options, cancellation);
        }

        if (login.Brokers is not { } known)
        {
            return login.Status;
        }

        (_brokers, _user) = (known, login.User ?? _user);
        lock (_lock)
        {
            accepting.Add(address);
            // A bootstrap server may be another name of a broker, so only the known addresses count.
            return !_isScram || login.Freshness == MetadataFreshness.Current || known.Length == 1
                || accepting.Intersect(known).Count() > 1
                ? CredentialStatus.Accepted
                : CredentialStatus.Unknown;
        }
    }
}
