namespace Barnabas.Configuration;

/// <summary>Keys of topics that Kafka 4 has dropped. In ZooKeeper mode they are stored, but have no effect.</summary>
public static class FormerTopicKeys
{
    public static bool Contains(string name) => TypeOf(name) is not null;

    /// <summary>The values of these keys with which a broker of Kafka 3 would not start.</summary>
    public static IEnumerable<string> Check(IReadOnlyDictionary<string, string> overrides) =>
        from config in overrides
        let problem = ProblemOf(config.Key, config.Value)
        where problem is not null
        select $"Invalid value {config.Value} for configuration {config.Key}: {problem}";

    /// <summary>The entries for those that a topic has.</summary>
    internal static List<ConfigEntry> Describe(IReadOnlyDictionary<string, string> overrides) =>
    [
        .. overrides.Where(static config => Contains(config.Key)).Select(static config => new ConfigEntry(
            config.Key,
            config.Value,
            ConfigSource.TopicConfig,
            TypeOf(config.Key),
            IsReadOnly: false,
            IsSensitive: false,
            Documentation: null,
            [new ConfigSynonym(config.Key, config.Value, ConfigSource.TopicConfig)])),
    ];

    private static string? ProblemOf(string name, string text) => TypeOf(name) switch
    {
        ConfigType.String when !IsVersion(text) => "Expected a version of Kafka from 0.8.0 to 3.9",
        ConfigType.Boolean when !ConfigText.TryParse(ConfigType.Boolean, text, out _, out string? expected) => expected,
        ConfigType.Long when !ConfigText.TryParse(ConfigType.Long, text, out object? ms, out _) || ms is < 0L =>
            "Expected a number that is at least 0",
        _ => null,
    };

    /// <summary>Such as 0.10.2, 2.8, 2.8.1 or 3.0-IV1. Kafka 3.9 ignores further parts, but does not trim.</summary>
    private static bool IsVersion(string text)
    {
        int count = text.StartsWith("0.", StringComparison.Ordinal) ? 3 : 2;
        string[] parts = text.TrimEnd('.').Split('.');
        string name = parts.Length > count ? string.Join('.', parts[..count]) : text;
        return name is [.., '-', 'I', 'V', >= '0' and <= '9']
            ? name[^1] - '0' < InternalVersionsOf(name[..^4])
            : name != "4.0" && InternalVersionsOf(name) is not null;
    }

    /// <summary>How many versions with the suffix -IV Kafka 3.9 knows of a release; null for an unknown one.</summary>
    private static int? InternalVersionsOf(string release) => release switch
    {
        "0.8.0" or "0.8.1" or "0.8.2" or "0.9.0" => 0,
        "0.10.2" or "1.0" or "1.1" or "2.5" or "2.6" or "3.1" or "3.2" or "3.4" or "3.8" or "3.9" => 1,
        "0.10.0" or "2.0" or "2.2" or "2.3" or "2.4" or "2.8" or "3.0" or "4.0" => 2,
        "0.10.1" or "0.11.0" or "2.1" or "2.7" or "3.5" or "3.6" => 3,
        "3.3" => 4,
        "3.7" => 5,
        _ => null,
    };

    private static ConfigType? TypeOf(string name) => name switch
    {
        "message.format.version" => ConfigType.String,
        "message.downconversion.enable" => ConfigType.Boolean,
        "message.timestamp.difference.max.ms" => ConfigType.Long,
        _ => null,
    };
}
