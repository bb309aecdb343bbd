using System.Net;
using Barnabas.Kernel;
using Barnabas.Security;

namespace Barnabas.Broker;

/// <summary>
/// Checks credentials that did not arrive by SASL. It plays the client against the mechanisms of a listener, so it
/// admits nobody whom that listener refuses. From any thread that may block.
/// </summary>
public sealed class GatewayLogins
{
    private readonly NodeSasl _sasl;
    private readonly Authorizer? _authorizer;
    private readonly ConnectionQuota _quota;
    private readonly IEntropy _entropy;

    internal GatewayLogins(NodeSasl sasl, Authorizer? authorizer, ConnectionQuota quota, IEntropy entropy) =>
        (_sasl, _authorizer, _quota, _entropy) = (sasl, authorizer, quota, entropy);

    /// <summary>The broker accepts no connection from this address.</summary>
    public bool IsBanned(IPAddress address) => _quota.IsBanned(address);

    /// <summary>For a listener without SASL.</summary>
    /// <param name="user">The user of a verified certificate; null for an anonymous client.</param>
    public GatewayUser Identify(string? user, IPAddress address) =>
        new(user is null ? KafkaPrincipal.Anonymous : KafkaPrincipal.User(user), address, _authorizer);

    /// <summary>Null if the credentials are refused; the cause is logged.</summary>
    /// <param name="user">Null if the secret is an OAuth token.</param>
    /// <param name="client">Names the service in the log.</param>
    /// <exception cref="SaslException">The credentials cannot be checked at the moment.</exception>
    public GatewayUser? LogIn(string listener, string? user, string secret, IPEndPoint peer, string client)
    {
        SaslListener sasl = _sasl.ListenerOf(listener)!;
        List<(string Mechanism, LoginFailure Failure)> failures = [];
        foreach (OfferedMechanism mechanism in sasl.Mechanisms)
        {
            if (ClientOf(mechanism.Name, user, secret) is not { } exchange)
            {
                continue;
            }

            ISaslServer server = mechanism.Begin();
            SaslOutcome outcome = user is null && secret.Contains(OAuthBearerClient.Separator)
                ? SaslOutcome.Malformed()
                : server.Evaluate(exchange.Begin());
            while (outcome is { Principal: null, Failure: null })
            {
                outcome = server.Evaluate(exchange.Respond(outcome.Reply)!);
            }

            // A listener accepts a token that has expired within the clock skew, but serves no request for it.
            if (outcome.ExpiresAtMs <= sasl.Time.UnixMilliseconds)
            {
                outcome = SaslOutcome.Fail("the token has expired", "Have the client fetch a new one");
            }

            if (outcome.Failure is null)
            {
                return new GatewayUser(outcome.Principal!, peer.Address, _authorizer)
                {
                    ExpiresAtMs = outcome.ExpiresAtMs,
                };
            }

            failures.Add((mechanism.Name, outcome.Failure));
        }

        foreach ((string mechanism, LoginFailure failure) in failures)
        {
            sasl.Failures.Report(failure, listener, mechanism, peer, client, sasl.Time.Monotonic);
        }

        return failures.Exists(static failed => failed.Failure.IsRetriable)
            ? throw new SaslException("The credentials cannot be checked at the moment.")
            : null;
    }

    /// <summary>Whether the token with which a user has logged in has expired since.</summary>
    public bool HasExpired(string listener, GatewayUser user) =>
        user.ExpiresAtMs is { } end && end <= _sasl.ListenerOf(listener)!.Time.UnixMilliseconds;

    private ISaslClient? ClientOf(string mechanism, string? user, string secret) => (mechanism, user) switch
    {
        (SaslMechanisms.OAuthBearer, null) => new OAuthBearerClient(secret, new Dictionary<string, string>()),
        (SaslMechanisms.Plain, not null) => new PlainClient(user, secret),
        (SaslMechanisms.ScramSha256 or SaslMechanisms.ScramSha512, not null) => new ScramClient(
            mechanism == SaslMechanisms.ScramSha256 ? ScramAlgorithm.Sha256 : ScramAlgorithm.Sha512,
            user,
            secret,
            Uuid.Random(_entropy).ToString(),
            isToken: false),
        _ => null,
    };
}
