namespace Barnabas.Configuration;

/// <summary>
/// What is left of a stored cleanup policy that cannot be used. Nothing is compacted meanwhile, but a record without a
/// key that a compacted topic accepted now would be dropped after the repair.
/// </summary>
public static class StoredPolicy
{
    public const string BrokerKey = "log.cleanup.policy";
    public const string TopicKey = "cleanup.policy";

    /// <summary>With an unpaired surrogate, which no value from a znode, a record or a request can contain.</summary>
    private const string Prefix = "unknown\uDFFF:";

    /// <summary>An invalid value that takes the place of a doubtful one in a broker's memory.</summary>
    /// <param name="last">The last value that was read; null if there is none.</param>
    public static string PlaceholderFor(string? last) => IsPlaceholder(last) ? last! : Prefix + last;

    public static bool IsPlaceholder(string? text) => text?.StartsWith(Prefix, StringComparison.Ordinal) == true;

    /// <param name="overrides">The stored values of the topic.</param>
    /// <param name="broker">The broker's layers as they are stored, without repairs.</param>
    public static PolicyStatus StatusOf(IReadOnlyDictionary<string, string> overrides, BrokerConfigs broker)
    {
        string? own = overrides.GetValueOrDefault(TopicKey);
        if (own is not null && !IsPlaceholder(own) && !IsValid(own))
        {
            return Mentions(own, "compact") ? PolicyStatus.ProbablyCompact : PolicyStatus.Invalid;
        }

        ReadOnlySpan<string?> byPrecedence =
        [
            own,
            broker.DynamicOwn.GetValueOrDefault(BrokerKey),
            broker.DynamicDefaults.GetValueOrDefault(BrokerKey),
            broker.Written.GetValueOrDefault(BrokerKey),
        ];
        PolicyStatus status = PolicyStatus.Known;
        foreach (string? text in byPrecedence)
        {
            if (text is null)
            {
                continue;
            }

            bool isValid = IsValid(text);
            if (isValid && status == PolicyStatus.Known)
            {
                return status;
            }

            if (Mentions(text, "compact"))
            {
                return PolicyStatus.ProbablyCompact;
            }

            status = PolicyStatus.Unknown;
            if (isValid || Mentions(text, "delete"))
            {
                break;
            }
        }

        return status;
    }

    internal static bool IsKey(string name) => name is TopicKey or BrokerKey;

    private static bool IsValid(string text) => TopicKeys.CleanupPolicy.TryParse(text, out _, out _);

    private static bool Mentions(string text, string policy) =>
        text.Contains(policy, StringComparison.OrdinalIgnoreCase);
}
