using System.Net;

namespace Barnabas.Configuration;

/// <summary>What a configuration permits without an ACL or a login. Backups contain these texts.</summary>
public static class OpenAccess
{
    private const string NoAuthorizer = "no enforcing authorizer";

    public static string[] Of(NodeConfiguration node) => [.. WithoutAcls(node), .. WithoutLogin(node)];

    /// <summary>What a node permits beyond an earlier result of <see cref="Of"/>.</summary>
    public static string[] Beyond(NodeConfiguration node, IReadOnlyList<string> earlier) =>
        [.. (earlier.Contains(NoAuthorizer) ? WithoutLogin(node) : Of(node)).Except(earlier)];

    private static IEnumerable<string> WithoutAcls(NodeConfiguration node) =>
        AuthorizerSettings.From(node) is { OnlyLogs: false } authorizer
            ? authorizer.SuperUsers.Select(static user => $"super user {user}")
                .Concat(authorizer.AllowsWithoutAcls ? [AuthorizerKeys.AllowEveryoneIfNoAclFound.Name] : [])
            : [NoAuthorizer];

    private static IEnumerable<string> WithoutLogin(NodeConfiguration node) =>
        node.Listeners.Select(static listener => listener.Name).Union(node.ControllerListenerNames)
            .Where(name => IsOpen(node, name))
            .Select(static name => $"listener {name}")
            .Concat(node.Roles.HasFlag(ProcessRoles.Broker) ? OpenServices(node) : [])
            .Select(static entrance => $"{entrance} without authentication");

    /// <summary>They have ports of their own, so they bypass a firewall that protects their listener.</summary>
    private static IEnumerable<string> OpenServices(NodeConfiguration node)
    {
        string console = UsesOpenListener(ConsoleKeys.ListenerName) ? ConsoleKeys.Enable.In(node.Values) : "false";
        if (console == "true")
        {
            yield return "the console";
        }

        if (console == "true" || (console == "auto" && node.MetricsListener is { } http && IsLoopback(http.Host)))
        {
            yield return "the console on loopback";
        }

        if (SchemaRegistryKeys.Listener.In(node.Values) != "" && UsesOpenListener(SchemaRegistryKeys.ListenerName))
        {
            yield return "the schema registry";
        }

        bool UsesOpenListener(ConfigKey<string> key) =>
            node.Listeners.Select(static listener => listener.Name).Except(node.ControllerListenerNames)
                .Where(name => key.In(node.Values) is var named
                    && (named == "" || name.Equals(named, StringComparison.OrdinalIgnoreCase)))
                .All(name => IsOpen(node, name));
    }

    private static bool IsLoopback(string host) => IPAddress.TryParse(host, out IPAddress? address)
        ? IPAddress.IsLoopback(address)
        : host.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    private static bool IsOpen(NodeConfiguration node, string listener) =>
        node.ProtocolOf(listener) == SecurityProtocol.Plaintext
        || (node.ProtocolOf(listener) == SecurityProtocol.Ssl && !RequiresCertificate(node, listener));

    private static bool RequiresCertificate(NodeConfiguration node, string listener) => string.Equals(
        (node.Written.GetValueOrDefault($"listener.name.{listener.ToLowerInvariant()}.ssl.client.auth")
            ?? node.Written.GetValueOrDefault("ssl.client.auth"))?.Trim(),
        "required",
        StringComparison.OrdinalIgnoreCase);
}
