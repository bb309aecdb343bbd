using System.Buffers.Text;
using System.Text.Json;

using Barnabas.Configuration;
using Barnabas.Kernel;

using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Barnabas.Broker;

/// <summary>
/// Checks algorithm, signature, lifetime, audience and issuer of a JSON web token (I-94). From any thread; may block
/// while keys are fetched.
/// </summary>
/// <remarks>The messages of the library's exceptions are not logged, because they may quote the token.</remarks>
internal sealed class JwtValidator(JwtRules rules, SigningKeys keys, TimeProvider time)
{
    /// <summary>Only with public keys: with HMAC, everybody who can read the key set could sign.</summary>
    private static readonly string[] Algorithms =
        ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"];

    private readonly JsonWebTokenHandler _handler = new();

    public SaslOutcome Validate(string text)
    {
        if (Parse(text) is not { } token)
        {
            return SaslOutcome.Fail(
                "the token is not a JSON web token", "Have the provider issue signed JWTs; opaque tokens do not work");
        }

        if (!Algorithms.Contains(token.Alg))
        {
            return SaslOutcome.Fail(
                token.Alg == "none" ? "the token is not signed" : "the algorithm of the token is not allowed",
                $"Use tokens of the provider that are signed with one of {string.Join(", ", Algorithms)}");
        }

        if (keys.Find(token.Kid, token.Alg, out LoginFailure? missing) is not { Count: > 0 } candidates)
        {
            return SaslOutcome.Fail(missing!);
        }

        TokenValidationParameters parameters = new()
        {
            IssuerSigningKeys = candidates,
            ValidAlgorithms = Algorithms,
            ValidIssuer = rules.Issuer,
            ValidAudiences = rules.Audiences,
            IgnoreTrailingSlashWhenValidatingAudience = false,
            LifetimeValidator = (notBefore, expires, _, _) => IsCurrent(notBefore, expires),
        };
#pragma warning disable CS0618 // With keys at hand, the asynchronous form never waits either.
        TokenValidationResult result = _handler.ValidateToken(text, parameters);
#pragma warning restore CS0618
        try
        {
            return result.IsValid ? Identify(token) : Explain(result.Exception, token);
        }
        catch (Exception error) when (IsMalformed(error))
        {
            // Claims are decoded only when they are read.
            return SaslOutcome.Fail("the claims of the token are malformed", "Have the provider send UTF-8 JSON");
        }
    }

    private static bool IsMalformed(Exception error) => error
        is ArgumentException or SecurityTokenException or JsonException or FormatException or InvalidOperationException;

    /// <summary>A claim by its name, or else by a path with dots.</summary>
    private static JsonElement ClaimOf(JsonElement claims, string path)
    {
        if (claims.ValueKind != JsonValueKind.Object)
        {
            return default;
        }

        if (claims.TryGetProperty(path, out JsonElement whole))
        {
            return whole;
        }

        for (int dot = 0; (dot = path.IndexOf('.', dot) + 1) > 0;)
        {
            if (claims.TryGetProperty(path.AsSpan(0, dot - 1), out JsonElement inner))
            {
                return ClaimOf(inner, path[dot..]);
            }
        }

        return default;
    }

    private static string? TextOf(JsonElement claim) =>
        claim.ValueKind == JsonValueKind.String && claim.GetString()!.Trim() is { Length: > 0 } text ? text : null;

    private JsonWebToken? Parse(string text)
    {
        try
        {
            // With five parts it would be encrypted.
            return text.Length <= _handler.MaximumTokenSizeInBytes && text.AsSpan().Count('.') == 2
                && new JsonWebToken(text) is { Alg: not null, Kid: not null } token
                    ? token
                    : null;
        }
        catch (Exception error) when (IsMalformed(error))
        {
            return null;
        }
    }

    private bool IsCurrent(DateTime? notBefore, DateTime? expires)
    {
        DateTime now = time.GetUtcNow().UtcDateTime;
        return expires > now - rules.ClockSkew && !(notBefore > now + rules.ClockSkew);
    }

    private SaslOutcome Identify(JsonWebToken token)
    {
        using JsonDocument claims = JsonDocument.Parse(Base64Url.DecodeFromChars(token.EncodedPayload));
        if (TextOf(ClaimOf(claims.RootElement, rules.SubjectClaim)) is not { } user)
        {
            return SaslOutcome.Fail(
                $"the token has no text in the claim '{rules.SubjectClaim}'",
                $"Set {SaslKeys.SubjectClaim.Name} to the claim with the name of the user");
        }

        JsonElement groups = rules.GroupsClaim.Length == 0 ? default : ClaimOf(claims.RootElement, rules.GroupsClaim);
        IEnumerable<JsonElement> names = groups.ValueKind == JsonValueKind.Array ? groups.EnumerateArray() : [groups];
        long expires = (long)(token.ValidTo - DateTime.UnixEpoch).TotalMilliseconds;
        return SaslOutcome.Success(
            KafkaPrincipal.User(user) with { Groups = [.. names.Select(TextOf).OfType<string>().Distinct()] },
            [],
            expires > time.UnixMilliseconds ? expires : expires + (long)rules.ClockSkew.TotalMilliseconds);
    }

    /// <summary>The library checks the signature first, so the claims that are quoted are the provider's.</summary>
    private SaslOutcome Explain(Exception error, JsonWebToken token) => error switch
    {
        SecurityTokenInvalidLifetimeException => SaslOutcome.Fail(
            $"the token of {LoginFailure.Quote(token.Subject)} has expired, is not valid yet, or has no expiry",
            "Have the client fetch a new one, and check the clocks of this node and the provider"),
        SecurityTokenInvalidAudienceException => SaslOutcome.Fail(
            $"the audience of the token is {LoginFailure.Quote(string.Join(", ", token.Audiences))}",
            $"Request a token for {string.Join(" or ", rules.Audiences)}, or change {SaslKeys.ExpectedAudience.Name}"),
        SecurityTokenInvalidIssuerException => SaslOutcome.Fail(
            $"the issuer of the token is {LoginFailure.Quote(token.Issuer)}",
            $"Use a token of {rules.Issuer}, or change {SaslKeys.ExpectedIssuer.Name}"),
        _ => SaslOutcome.Fail(
            "the signature of the token is wrong, or its claims are malformed",
            $"Check that {SaslKeys.JwksUrl.Name} belongs to the client's provider"),
    };
}
