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
            .Where(name => node.ProtocolOf(name) == SecurityProtocol.Plaintext
                || (node.ProtocolOf(name) == SecurityProtocol.Ssl && !RequiresCertificate(node, name)))
            .Select(static name => $"listener {name} without authentication");

    private static bool RequiresCertificate(NodeConfiguration node, string listener) => string.Equals(
        (node.Written.GetValueOrDefault($"listener.name.{listener.ToLowerInvariant()}.ssl.client.auth")
            ?? node.Written.GetValueOrDefault("ssl.client.auth"))?.Trim(),
        "required",
        StringComparison.OrdinalIgnoreCase);
}
