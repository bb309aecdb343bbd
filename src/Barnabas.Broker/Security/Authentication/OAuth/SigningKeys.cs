using System.Text.Json;

using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Security;

using Microsoft.IdentityModel.Tokens;

namespace Barnabas.Broker;

/// <summary>
/// The public keys of an identity provider (RFC 7517). They are read again periodically, and when a token names an
/// unknown key. If no key set can be read, the previous keys stay in use, except those of a file. From any thread.
/// </summary>
/// <param name="name">The address, for the log.</param>
/// <param name="read">Returns the key set. Blocks, and throws <see cref="SaslException"/>.</param>
internal sealed class SigningKeys(string name, Func<string> read, TimeProvider time, Action<string> warn)
{
    /// <summary>Tokens with made-up key ids cause at most one request to the provider in this time.</summary>
    public static readonly TimeSpan UnknownKeyInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _reading = new();
    private volatile SigningKey[] _keys = [];
    private volatile string? _problem;
    private string? _keySet;
    private MonotonicTime? _readForUnknownAt;

    /// <summary>As in Apache Kafka, a file is read for each token, so that a withdrawn key ends at once.</summary>
    public bool IsFile { get; init; }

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
                // Also a set without usable keys withdraws the previous ones.
                if (read() is var keySet && keySet != _keySet)
                {
                    (_keys, _keySet) = (Parse(keySet), keySet);
                }

                if (_keys.All(static key => key.Value is null))
                {
                    problem = $"{name} has no key for signatures: RSA with at least {SigningKey.RsaBitsMin} bits, or "
                        + "an elliptic curve";
                }
            }
            catch (SaslException failure)
            {
                problem = failure.Message;
                if (IsFile)
                {
                    // Deleting or emptying the file is a way to withdraw its keys.
                    (_keys, _keySet) = ([], null);
                }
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

    /// <summary>The key that must have signed a token: as in Apache Kafka, the first that fits. May block.</summary>
    /// <param name="failure">Set if there is none.</param>
    public SecurityKey? Find(JwtHeader header, out LoginFailure? failure)
    {
        if (IsFile)
        {
            Refresh();
        }

        SecurityKey? found = Select(header);
        bool isCurrent = _problem is null;
        if (found is null && !IsFile)
        {
            isCurrent = TryRefreshForUnknownKey();
            found = Select(header);
        }

        failure = found is not null ? null
            : isCurrent ? new LoginFailure(
                $"the key that has signed the token is not in {name}, or is unusable",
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

    private SecurityKey? Select(JwtHeader header) => Array.Find(_keys, key => key.Fits(header))?.Value;

    private SigningKey[] Parse(string json)
    {
        try
        {
            JwtObject set = new(JsonElement.Parse(json, new JsonDocumentOptions { AllowDuplicateProperties = false }));
            JsonElement[] entries = [.. set["keys"].EnumerateArray()];
            return Array.TrueForAll(entries, static key => key.ValueKind is JsonValueKind.Object or JsonValueKind.Null)
                ? [.. entries.Select(SigningKey.Parse).OfType<SigningKey>()]
                : throw new JsonException();
        }
        catch (Exception error) when (error is ArgumentException or JsonException or InvalidOperationException)
        {
            throw new SaslException($"{name} is not a JSON web key set");
        }
    }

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
