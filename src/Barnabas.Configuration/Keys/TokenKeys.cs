using static Barnabas.Configuration.ConfigKeyRow;

namespace Barnabas.Configuration;

/// <summary>Delegation tokens.</summary>
public static class TokenKeys
{
    public static readonly ConfigKey<string?> SecretKey =
        Key<string?>("delegation.token.secret.key", Secret, null, Medium, Fixed,
            "The secret that signs delegation tokens, the same on all nodes. Without it there are no tokens.");

    public static readonly ConfigKey<long> ExpiryCheckIntervalMs =
        Key<long>("delegation.token.expiry.check.interval.ms", Long, "3600000", Low, Fixed,
            "How often expired tokens are deleted. They are refused from the moment at which they expire.",
            AtLeast(1));

    public static readonly ConfigKey<long> ExpiryTimeMs =
        Key<long>("delegation.token.expiry.time.ms", Long, "86400000", Medium, Fixed,
            "How long a token is valid until it is renewed.",
            AtLeast(1));

    public static readonly ConfigKey<long> MaxLifetimeMs =
        Key<long>("delegation.token.max.lifetime.ms", Long, "604800000", Medium, Fixed,
            "How long a token can be renewed.",
            AtLeast(1));

    internal static IReadOnlyList<ConfigKey> WithEffect { get; } =
        [SecretKey, ExpiryCheckIntervalMs, ExpiryTimeMs, MaxLifetimeMs];
}
