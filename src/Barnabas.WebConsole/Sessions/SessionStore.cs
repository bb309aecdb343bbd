using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.WebConsole;

/// <summary>The open sessions. They are bounded in number and expire [I-126]. Thread-safe.</summary>
internal sealed class SessionStore : IAsyncDisposable
{
    public const int SessionsMax = 64;
    public const int SessionsPerUserMax = 8;

    public static readonly TimeSpan IdleMax = TimeSpan.FromMinutes(30);
    public static readonly TimeSpan AgeMax = TimeSpan.FromHours(12);

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(500);

    private readonly ConsoleOptions _options;
    private readonly Lock _lock = new();
    private readonly Dictionary<string, UserSession> _sessions = new(StringComparer.Ordinal);
    private readonly ITimer _sweeper;

    public SessionStore(ConsoleOptions options)
    {
        _options = options;
        _sweeper = options.Time.CreateTimer(_ => Sweep(), null, SweepInterval, SweepInterval);
    }

    /// <summary>The CSRF token of requests without a login: other sites cannot read it either.</summary>
    public string SharedToken { get; } = UserSession.NewSecret();

    /// <summary>The session with this id, which counts as used now; null if there is none or it has expired.</summary>
    public UserSession? Find(string id)
    {
        lock (_lock)
        {
            if (_sessions.GetValueOrDefault(id) is not { } session || HasExpired(session))
            {
                return null;
            }

            session.LastUsed = _options.Time.GetUtcNow();
            return session;
        }
    }

    /// <summary>The one session of a console without a login.</summary>
    public UserSession Shared()
    {
        lock (_lock)
        {
            if (_sessions.Values.FirstOrDefault() is not { } session)
            {
                session = new UserSession(null, SharedToken, Cluster(), _options.Time.GetUtcNow());
                _sessions.Add(session.Id, session);
            }

            session.LastUsed = _options.Time.GetUtcNow();
            return session;
        }
    }

    /// <summary>Opens a session if a broker accepts the credentials. All its calls use them [I-123].</summary>
    /// <exception cref="KafkaException">No broker accepts them, or none answers.</exception>
    public async Task<UserSession> LogInAsync(
        LoginForm form, SaslCredentials credentials, CancellationToken cancellation)
    {
        if (_options.Time.GetUtcNow() >= form.Token?.Expiry)
        {
            // Within their clock skew, brokers accept the login and then close the connection, as if they were down.
            throw new KafkaException(ErrorCode.SaslAuthenticationFailed, "the token has expired");
        }

        if (form.Token is { } claims
            && (claims.Expiry ?? DateTimeOffset.MaxValue) - _options.Time.GetUtcNow() > _options.TokenLifetimeMax)
        {
            throw new KafkaException(ErrorCode.SaslAuthenticationFailed, "the token is valid for too long");
        }

        UserSession session = new(
            form.User, UserSession.NewSecret(), Cluster() with { Sasl = credentials }, _options.Time.GetUtcNow());
        try
        {
            ClusterDescription cluster = await session.Admin.DescribeClusterAsync(cancellation);
            session.Credentials = new CredentialCheck(
                session.Options,
                cluster.Brokers.Select(static broker => broker.Address),
                _options.Time,
                BrokerLogin.TryAsync)
            {
                Expiry = form.Token?.Expiry,
            };
            if (form.Token is { } token)
            {
                // Only the brokers know which claim names the user.
                await session.Credentials.StatusAsync(TimeSpan.Zero);
                session.User = session.Credentials.User ?? token.Label;
            }

            Add(session);
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends the session if the cluster no longer accepts its credentials [I-126].</summary>
    /// <param name="ageMax">How old an earlier check may be.</param>
    public async Task<CredentialStatus> CheckAsync(UserSession session, TimeSpan ageMax)
    {
        CredentialStatus status =
            session.Credentials is { } check ? await check.StatusAsync(ageMax) : CredentialStatus.Accepted;
        if (status == CredentialStatus.Refused && await EndAsync(session))
        {
            _options.Audit($"{session.User}: logged out, because the cluster no longer accepts the credentials");
        }

        return status;
    }

    /// <summary>
    /// Checks the credentials while a request runs, and cancels it unless they are accepted. Returns when
    /// <paramref name="request"/> is cancelled.
    /// </summary>
    public async Task WatchAsync(UserSession session, CancellationTokenSource request)
    {
        try
        {
            do
            {
                await Task.Delay(WatchInterval, _options.Time, request.Token);
            }
            while (await CheckAsync(session, CredentialCheck.ValidFor).WaitAsync(request.Token)
                == CredentialStatus.Accepted);

            await request.CancelAsync();
        }
        catch (OperationCanceledException)
        {
            // The request has ended.
        }
    }

    /// <summary>False if it had ended already.</summary>
    public async Task<bool> EndAsync(UserSession session)
    {
        bool wasOpen;
        lock (_lock)
        {
            wasOpen = _sessions.Remove(session.Id);
        }

        if (wasOpen)
        {
            await session.DisposeAsync();
        }

        return wasOpen;
    }

    public async ValueTask DisposeAsync()
    {
        await _sweeper.DisposeAsync();
        await Task.WhenAll(All().Select(EndAsync));
    }

    private ClientOptions Cluster() =>
        _options.Cluster() ?? throw new ApiException(ApiError.Unavailable, "The node is starting.");

    private void Add(UserSession session)
    {
        Sweep();
        lock (_lock)
        {
            List<UserSession> own = [.. _sessions.Values.Where(other => other.User == session.User)];
            if (own.Count >= SessionsPerUserMax)
            {
                _ = EndAsync(own.MinBy(static other => other.LastUsed)!);
            }
            else if (_sessions.Count >= SessionsMax)
            {
                throw new ApiException(ApiError.Limit, $"{SessionsMax} sessions are open. Try again later.");
            }

            _sessions.Add(session.Id, session);
        }
    }

    private void Sweep()
    {
        foreach (UserSession session in All())
        {
            if (HasExpired(session))
            {
                _ = EndAsync(session);
            }
            else if (_options.Time.GetUtcNow() - session.LastUsed > SweepInterval)
            {
                session.Caches.Clear();
                session.Sampler.Rest();
            }
        }
    }

    private bool HasExpired(UserSession session)
    {
        DateTimeOffset now = _options.Time.GetUtcNow();
        return (now - session.LastUsed > IdleMax && !session.IsBusy)
            || (session.User is not null && now - session.Began > AgeMax);
    }

    private List<UserSession> All()
    {
        lock (_lock)
        {
            return [.. _sessions.Values];
        }
    }
}
