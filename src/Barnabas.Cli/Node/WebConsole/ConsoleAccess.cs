using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Kernel;
using Barnabas.WebConsole;

namespace Barnabas.Cli;

/// <summary>
/// How the console of a node reaches the brokers. It never uses the node's own credentials or certificate, and does not
/// by itself take a listener that requires less than those of the clients [I-123].
/// </summary>
/// <param name="Listener">Null if there is none that the console can use.</param>
/// <param name="Mechanisms">What users log in with; empty for a listener without SASL.</param>
internal sealed record ConsoleAccess(string? Listener, IReadOnlyList<string> Mechanisms)
{
    private const string NoLogin = "This node has no listener on which a user can log in with a password or a token; "
        + "a browser cannot pass on a client certificate or a Kerberos ticket. Run \"barnabas console "
        + "--bootstrap-server ... --command-config FILE\" on your own machine.";

    /// <summary>There is no login, and nobody has decided to serve other machines anyway.</summary>
    public bool IsLocalOnly { get; private init; }

    /// <summary>The limit of another listener, if the chosen one has none.</summary>
    public TimeSpan? TokenLifetimeMax { get; private init; }

    /// <summary>Why there is no listener.</summary>
    public string? Refusal { get; private init; }

    /// <summary>Null if the node serves no console.</summary>
    /// <param name="clientAuthOf">What a running listener requires, which dynamic values may have raised.</param>
    public static ConsoleAccess? Of(NodeConfiguration configuration, Func<string, TlsClientAuth?>? clientAuthOf = null)
    {
        string enable = ConsoleKeys.Enable.In(configuration.Values);
        if (enable == "false" || configuration.MetricsListener is not { } http
            || !configuration.Roles.HasFlag(ProcessRoles.Broker))
        {
            return null;
        }

        ConsoleAccess access = Choose(configuration, clientAuthOf);
        return enable == "true" || access.Mechanisms.Count > 0 ? access
            : HttpServer.IsLoopback(http.Host) ? access with { IsLocalOnly = true }
            : null;
    }

    private static ConsoleAccess Choose(NodeConfiguration configuration, Func<string, TlsClientAuth?>? clientAuthOf)
    {
        string named = ConsoleKeys.ListenerName.In(configuration.Values);
        List<ListenerDemands> listeners =
        [
            .. configuration.AdvertisedListeners
                .Where(listener => named == "" || listener.Name.Equals(named, StringComparison.OrdinalIgnoreCase))
                .Select(listener => ListenerDemands.Of(configuration, listener.Name))
                .Select(demands =>
                    demands with { ClientAuth = clientAuthOf?.Invoke(demands.Name) ?? demands.ClientAuth })
                .OrderBy(listener => listener.Name == configuration.InterBrokerListenerName),
        ];
        if (listeners is [])
        {
            return Refused($"{ConsoleKeys.ListenerName.Name}={named} is no listener for clients.");
        }

        List<ListenerDemands> secured = listeners.FindAll(static listener => listener.Authenticates);
        if (secured is [])
        {
            // The advertised addresses may be unreachable from the node itself, as in a container.
            return new ConsoleAccess(listeners[^1].Name, []);
        }

        // The node cannot know which listener is within the reach of users, so a login must be good enough for each.
        List<ListenerDemands> candidates = UsedByClients(secured);
        string[] withSasl =
            [.. candidates.Where(static demands => demands.UsesSasl).Select(static demands => demands.Name)];
        ListenerDemands? chosen =
            candidates.Where(static demands => demands.UsesSasl).MaxBy(static demands => demands.UsesTls);
        List<string> mechanisms = chosen is null ? [] :
        [
            .. ConsoleOptions.SupportedMechanisms.Where(mechanism =>
                candidates.TrueForAll(each => each.Admits(mechanism))
                && AcceptedCredentials.AreSame(configuration, withSasl, mechanism)),
        ];
        if (mechanisms is not [])
        {
            bool isLaxer = mechanisms.Exists(
                mechanism => AcceptedCredentials.HasLaxerExpiry(configuration, chosen!.Name, withSasl, mechanism));
            return new ConsoleAccess(chosen!.Name, mechanisms)
            {
                TokenLifetimeMax = isLaxer ? TimeSpan.FromTicks(long.MaxValue / TimeSpan.NanosecondsPerTick) : null,
            };
        }

        ListenerDemands? weaker = secured.Find(
            static listener => listener.UsesSasl && ConsoleOptions.SupportedMechanisms.Any(listener.Admits));
        return Refused(weaker is null
            ? NoLogin
            : $"The listener {weaker.Name} accepts credentials that another listener does not. If they "
                + $"are to open the console, set {ConsoleKeys.ListenerName.Name}={weaker.Name}.");
    }

    /// <summary>
    /// A listener for nodes may rely on a firewall, which the console would bypass, so it is left out if clients have
    /// another one. One on loopback is no such listener: clients on other machines must use that of the nodes. Nor
    /// does it show that passwords may replace certificates.
    /// </summary>
    private static List<ListenerDemands> UsedByClients(List<ListenerDemands> secured)
    {
        List<ListenerDemands> forClients = secured.FindAll(static demands => !demands.IsForNodes);
        return forClients is [] ? secured
            : forClients.Exists(static demands => !demands.IsLocal) ? forClients
            : secured.FindAll(static demands =>
                !demands.IsForNodes || !demands.IsLocal || demands.ClientAuth == TlsClientAuth.Required);
    }

    private static ConsoleAccess Refused(string reason) => new(null, []) { Refusal = reason };
}
