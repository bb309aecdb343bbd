using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.WebConsole;

namespace Barnabas.Cli;

/// <summary>
/// How the console of a node reaches the brokers. It never uses the node's own credentials or certificate, and does not
/// by itself take an open listener where another one authenticates [I-123].
/// </summary>
/// <param name="Listener">Null if there is none that the console can use.</param>
/// <param name="Mechanisms">What users log in with; empty for a listener without SASL.</param>
internal sealed record ConsoleAccess(string? Listener, IReadOnlyList<string> Mechanisms)
{
    private const string NoLogin = "This node has no listener on which a user can log in with a password or a token; "
        + "a browser cannot pass on a client certificate or a Kerberos ticket. Run \"barnabas console "
        + "--bootstrap-server ... --command-config FILE\" on your own machine.";

    /// <summary>There is no login, and nobody has decided to serve other machines all the same.</summary>
    public bool IsLocalOnly { get; private init; }

    /// <summary>Why there is no listener.</summary>
    public string? Refusal { get; private init; }

    /// <summary>Null if the node serves no console.</summary>
    public static ConsoleAccess? Of(NodeConfiguration configuration)
    {
        string enable = ConsoleKeys.Enable.In(configuration.Values);
        if (enable == "false" || configuration.MetricsListener is not { } http
            || !configuration.Roles.HasFlag(ProcessRoles.Broker))
        {
            return null;
        }

        ConsoleAccess access = Choose(configuration);
        return enable == "true" || access.Mechanisms.Count > 0 ? access
            : HttpServer.IsLoopback(http.Host) ? access with { IsLocalOnly = true }
            : null;
    }

    private static ConsoleAccess Choose(NodeConfiguration configuration)
    {
        string named = ConsoleKeys.ListenerName.In(configuration.Values);
        List<string> listeners =
        [
            .. configuration.AdvertisedListeners.Select(static listener => listener.Name)
                .Where(name => named == "" || name.Equals(named, StringComparison.OrdinalIgnoreCase))
                .OrderBy(name => name == configuration.InterBrokerListenerName),
        ];
        if (listeners is [])
        {
            return new(null, []) { Refusal = $"{ConsoleKeys.ListenerName.Name}={named} is no listener for clients." };
        }

        if (!listeners.Exists(name => UsesSasl(name) || ClientAuth(name) != "none"))
        {
            // Clients may be told addresses that the node itself cannot reach, as in a container.
            return new ConsoleAccess(listeners[^1], []);
        }

        return listeners.Where(name => UsesSasl(name) && ClientAuth(name) != "required")
            .Select(name => new ConsoleAccess(name, [.. ConsoleOptions.SupportedMechanisms
                .Intersect(new SaslSettings(configuration.Written, name).Get(SaslKeys.EnabledMechanisms))]))
            .FirstOrDefault(static access => access.Mechanisms.Count > 0)
            ?? new ConsoleAccess(null, []) { Refusal = NoLogin };

        bool UsesSasl(string name) =>
            configuration.ProtocolOf(name) is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl;

        string ClientAuth(string name)
        {
            string? own = configuration.Written.GetValueOrDefault(
                $"listener.name.{name.ToLowerInvariant()}.{TlsKeys.ClientAuth.Name}");
            return configuration.ProtocolOf(name) switch
            {
                SecurityProtocol.Ssl => own?.Trim() ?? TlsKeys.ClientAuth.In(configuration.Values),
                SecurityProtocol.SaslSsl => own?.Trim() ?? "none",
                _ => "none",
            };
        }
    }
}
