using Barnabas.Configuration;
using Barnabas.Security;

namespace Barnabas.Cli;

/// <summary>Compares the settings that decide whom listeners admit with the same mechanism.</summary>
internal static class AcceptedCredentials
{
    private const string Section = "KafkaServer";
    private const string PlainModule = "org.apache.kafka.common.security.plain.PlainLoginModule";

    private static readonly ConfigKey[] KeysOfTokens =
    [
        SaslKeys.JwksUrl, SaslKeys.ExpectedIssuer, SaslKeys.ExpectedAudience, SaslKeys.SubjectClaim,
        SaslKeys.GroupsClaim, SaslKeys.ScopeClaim, SaslKeys.ClockSkewSeconds,
    ];

    public static bool AreSame(NodeConfiguration configuration, IEnumerable<string> listeners, string mechanism)
    {
        SaslSettings[] all = [.. listeners.Select(name => new SaslSettings(configuration.Written, name, mechanism))];
        try
        {
            return all.Skip(1).All(other => Of(other).ToHashSet().SetEquals(Of(all[0])));
        }
        catch (JaasException)
        {
            // The node reports it, and does not start.
            return false;
        }

        // SCRAM passwords are the same for all listeners.
        IEnumerable<(string, string?)> Of(SaslSettings settings) => mechanism switch
        {
            "PLAIN" => UsersOf(settings, JavaSettings.OfProcess(configuration.Written)),
            "OAUTHBEARER" => KeysOfTokens.Select(key => (key.Name, settings.Find(key.Name)?.Trim()))
                .Concat(ReservedOf(settings)),
            _ => ReservedOf(settings),
        };
    }

    /// <summary>Only a listener that limits sessions accepts tokens with an expiry in milliseconds.</summary>
    public static bool HasLaxerExpiry(
        NodeConfiguration configuration, string listener, IEnumerable<string> others, string mechanism)
    {
        return mechanism == SaslMechanisms.OAuthBearer && LimitsSessions(listener) && !others.All(LimitsSessions);

        bool LimitsSessions(string name) =>
            new SaslSettings(configuration.Written, name, mechanism).Get(SaslKeys.MaxReauthMs) > 0;
    }

    private static IEnumerable<(string, string?)> ReservedOf(SaslSettings settings) => settings
        .Get(SaslKeys.ReservedUsers).Select(static (string, string?) (user) => (SaslKeys.ReservedUsers.Name, user));

    private static IEnumerable<(string, string?)> UsersOf(SaslSettings settings, JavaSettings java)
    {
        IReadOnlyList<JaasEntry> entries = settings.Jaas is { } property
            ? [JaasParser.ParseProperty(property)]
            : java.FindSection($"{settings.Listener.ToLowerInvariant()}.{Section}") ?? java.FindSection(Section) ?? [];
        return entries.Where(static entry => entry.LoginModule == PlainModule)
            .SelectMany(static entry => entry.Options)
            .DistinctBy(static option => option.Key)
            .Where(static option => option.Key.StartsWith("user_", StringComparison.Ordinal))
            .Select(static (string, string?) (option) => (option.Key, option.Value));
    }
}
