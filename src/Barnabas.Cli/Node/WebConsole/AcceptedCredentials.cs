using Barnabas.Configuration;
using Barnabas.Security;

namespace Barnabas.Cli;

/// <summary>Compares the settings that decide whom listeners admit with the same mechanism.</summary>
internal static class AcceptedCredentials
{
    private const string Section = "KafkaServer";

    private static readonly ConfigKey[] KeysOfTokens =
    [
        SaslKeys.JwksUrl, SaslKeys.ExpectedIssuer, SaslKeys.ExpectedAudience, SaslKeys.SubjectClaim,
        SaslKeys.GroupsClaim, SaslKeys.ScopeClaim, SaslKeys.ClockSkewSeconds, SaslKeys.ReservedUsers,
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
            "OAUTHBEARER" => KeysOfTokens.Select(key => (key.Name, settings.Find(key.Name)?.Trim())),
            _ => settings.Get(SaslKeys.ReservedUsers).Select(static (string, string?) (user) => (user, null)),
        };
    }

    private static IEnumerable<(string, string?)> UsersOf(SaslSettings settings, JavaSettings java)
    {
        IReadOnlyList<JaasEntry> entries = settings.Jaas is { } property
            ? [JaasParser.ParseProperty(property)]
            : java.FindSection($"{settings.Listener.ToLowerInvariant()}.{Section}") ?? java.FindSection(Section) ?? [];
        return entries.SelectMany(static entry => entry.Options)
            .Where(static option => option.Key.StartsWith("user_", StringComparison.Ordinal))
            .Select(static (string, string?) (option) => (option.Key, option.Value));
    }
}
