using System.Text.Json;

using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Security;

using Microsoft.IdentityModel.Tokens;

namespace Barnabas.Broker;

/// <summary>
/// The public keys of an identity provider (RFC 7517). They are read again periodically, and when a token names an
/// unknown key. If that fails, the previous ones stay in use. From any thread.
/// </summary>
/// <param name="name">The address, for the log.</param>
/// <param name="read">Returns the key set. Blocks, and throws <see cref="SaslException"/>.</param>
internal sealed class SigningKeys(string name, Func<string> read, TimeProvider time, Action<string> warn)
{
    private const int RsaBitsMin = 2048;

    /// <summary>Tokens with made-up key ids cause at most one request to the provider in this time.</summary>
    public static readonly TimeSpan UnknownKeyInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _reading = new();
    private volatile Key[] _keys = [];
    private volatile string? _problem;
    private MonotonicTime? _readForUnknownAt;

    /// <summary>Why the last attempt to read the keys has failed; null if it has succeeded.</summary>
    public string? Problem => _problem;

    /// <summary>Reads the keys. Blocks.</summary>
    public void Refresh()
    {
        lock (_reading)
        {
            string? problem = null;
            try
            {
                Key[] keys = Parse(read());
                _keys = keys.Length > 0 ? keys : throw new SaslException(
                    $"{name} has no key for signatures: RSA with at least {RsaBitsMin} bits, or an elliptic curve");
            }
            catch (SaslException failure)
            {
                problem = failure.Message;
            }

            if (problem is not null && _problem is null)
            {
                warn($"The keys of {SaslKeys.JwksUrl.Name} are missing or outdated: {problem}");
            }

            _problem = problem;
        }
    }

    /// <summary>Reads the keys again and again, on a mailbox that may block.</summary>
    /// <param name="backoff">The first pause after a failure, and the longest.</param>
    public void KeepFresh(IMailbox mailbox, TimeSpan interval, (TimeSpan Min, TimeSpan Max) backoff) =>
        mailbox.Post(new Start(new Refresher(this, mailbox, interval, backoff)));

    /// <summary>The keys that may have signed a token. May block.</summary>
    /// <param name="id">Empty if the token names no key.</param>
    /// <param name="failure">Set if there are none.</param>
    public List<SecurityKey> Find(string id, string algorithm, out LoginFailure? failure)
    {
        List<SecurityKey> found = Select(id, algorithm);
        bool isCurrent = true;
        if (found.Count == 0)
        {
            isCurrent = TryRefreshForUnknownKey();
            found = Select(id, algorithm);
        }

        failure = found.Count > 0 ? null
            : isCurrent ? new LoginFailure(
                $"the key that has signed the token is not in {name}",
                $"Check that {SaslKeys.JwksUrl.Name} belongs to the client's provider")
            : new LoginFailure($"the keys of {name} are not available", "Check that this node can reach the provider")
            {
                IsRetriable = true,
            };
        return found;
    }

    /// <summary>False if the keys may be outdated.</summary>
    private bool TryRefreshForUnknownKey()
    {
        // Only one thread waits for the provider, so that it cannot hold up all logins.
        if (!_reading.TryEnter())
        {
            return false;
        }

        try
        {
            if (_problem is null && (_readForUnknownAt is not { } last || time.Monotonic - last >= UnknownKeyInterval))
            {
                Refresh();
                _readForUnknownAt = time.Monotonic;
            }

            return _problem is null;
        }
        finally
        {
            _reading.Exit();
        }
    }

    private List<SecurityKey> Select(string id, string algorithm) =>
    [
        .. _keys
            .Where(key => (id.Length == 0 || key.Id == id) && (key.Algorithm ?? algorithm) == algorithm)
            .Select(static key => key.Value),
    ];

    private Key[] Parse(string json)
    {
        try
        {
            return
            [
                .. new JsonWebKeySet(json).Keys.SelectMany(static key => new JsonWebKeySet { Keys = { key } }
                    .GetSigningKeys()
                    .Where(value => key.Kty == "EC" || (key.Kty == "RSA" && value.KeySize >= RsaBitsMin))
                    .Select(value => new Key(key.Kid, string.IsNullOrEmpty(key.Alg) ? null : key.Alg, value))),
            ];
        }
        catch (Exception error) when (error is ArgumentException or JsonException or FormatException
            or InvalidOperationException or System.Security.Cryptography.CryptographicException)
        {
            throw new SaslException($"{name} is not a JSON web key set");
        }
    }

    private sealed record Key(string? Id, string? Algorithm, SecurityKey Value);

    private sealed class Start(Refresher refresher) : WorkItem
    {
        public override void Run() => refresher.Fire();
    }

    /// <summary>Also notices that a read for an unknown key has failed, and takes over the retries.</summary>
    private sealed class Refresher(
        SigningKeys keys, IMailbox mailbox, TimeSpan interval, (TimeSpan Min, TimeSpan Max) backoff) : TimerItem
    {
        private MonotonicTime? _due;
        private TimeSpan _pause = backoff.Min;

        public override void Fire()
        {
            if (_due is { } due && (mailbox.Now >= due || keys.Problem is not null))
            {
                keys.Refresh();
                _due = null;
            }

            _due ??= mailbox.Now + interval;
            bool hasFailed = keys.Problem is not null;
            mailbox.Arm(this, hasFailed ? _pause : interval < UnknownKeyInterval ? interval : UnknownKeyInterval);
            _pause = !hasFailed ? backoff.Min : _pause * 2 < backoff.Max ? _pause * 2 : backoff.Max;
        }
    }
}
