using System.Security.Cryptography;
using System.Text;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Metadata;

/// <summary>
/// The rules of delegation tokens (KIP-48) on this node. The HMAC of a token is its password. It is never stored, but
/// derived from the id and the secret that all nodes share. Thread-safe.
/// </summary>
public sealed class TokenIssuer(ConfigValues values)
{
    private readonly byte[] _secret = Encoding.UTF8.GetBytes(TokenKeys.SecretKey.In(values) ?? "");
    private TokenIndex? _index;

    /// <summary>False if <c>delegation.token.secret.key</c> is not set.</summary>
    public bool IsEnabled => _secret.Length > 0;

    public static bool HasExpired(DelegationTokenRecord token, long nowMs) =>
        Math.Min(token.ExpirationTimestamp, token.MaxTimestamp) < nowMs;

    public byte[] HmacOf(string tokenId) => HMACSHA512.HashData(_secret, Encoding.UTF8.GetBytes(tokenId));

    /// <summary>The sum of a time and a period that is not negative, without overflow.</summary>
    internal static long After(long nowMs, long periodMs) => nowMs + Math.Min(periodMs, long.MaxValue - nowMs);

    /// <summary>A copy of a token that expires at another time, but not after the end of its lifetime.</summary>
    internal static DelegationTokenRecord WithExpiry(DelegationTokenRecord token, long expiryMs) => new()
    {
        TokenId = token.TokenId,
        Owner = token.Owner,
        Requester = token.Requester,
        Renewers = token.Renewers,
        IssueTimestamp = token.IssueTimestamp,
        MaxTimestamp = token.MaxTimestamp,
        ExpirationTimestamp = Math.Min(expiryMs, token.MaxTimestamp),
    };

    /// <summary>The end of the lifetime of a new token.</summary>
    /// <param name="requestedMs">Zero or less for the longest period that is allowed.</param>
    internal long LifetimeEnd(long nowMs, long requestedMs) => Limited(nowMs, requestedMs, TokenKeys.MaxLifetimeMs);

    /// <summary>When a token expires that is created or renewed now.</summary>
    /// <inheritdoc cref="LifetimeEnd"/>
    internal long Expiry(long nowMs, long requestedMs) => Limited(nowMs, requestedMs, TokenKeys.ExpiryTimeMs);

    internal void RequireEnabled(ControllerStep step)
    {
        if (!IsEnabled)
        {
            throw new ControllerException(
                ErrorCode.DelegationTokenAuthDisabled, $"{TokenKeys.SecretKey.Name} is not set.");
        }

        if (!step.Options.UsesZooKeeper && !step.Version.HasDelegationTokens)
        {
            throw new ControllerException(
                ErrorCode.UnsupportedVersion, "The current metadata.version does not support delegation tokens.");
        }
    }

    /// <summary>Finds a token that the principal may renew and expire.</summary>
    internal DelegationTokenRecord RequireToken(ControllerStep step, byte[] hmac, string principal)
    {
        RequireEnabled(step);
        DelegationTokenRecord token = (_index ??= new TokenIndex(HmacOf)).Find(step.Image.DelegationTokens, hmac)
            ?? throw new ControllerException(ErrorCode.DelegationTokenNotFound, "There is no such token.");
        return token.Owner == principal || token.Renewers.Contains(principal)
            ? token
            : throw new ControllerException(
                ErrorCode.DelegationTokenOwnerMismatch, "Only the owner and the renewers may change a token.");
    }

    private long Limited(long nowMs, long requestedMs, ConfigKey<long> limit) =>
        After(nowMs, requestedMs > 0 ? Math.Min(requestedMs, limit.In(values)) : limit.In(values));
}
