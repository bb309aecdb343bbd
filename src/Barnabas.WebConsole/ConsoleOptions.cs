using System.Net;
using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.WebConsole;

/// <summary>What a console connects to, and whom it lets in.</summary>
public sealed record ConsoleOptions
{
    /// <summary>The SASL mechanisms whose credentials a user can type, in the order in which they are tried.</summary>
    public static IReadOnlyList<string> SupportedMechanisms { get; } =
        ["SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN", "OAUTHBEARER"];

    /// <summary>
    /// The options of a session's clients, or null while the cluster cannot be reached yet. A login replaces their
    /// SASL credentials.
    /// </summary>
    public required Func<ClientOptions?> Cluster { get; init; }

    /// <summary>The mechanisms that users log in with. Empty: there is no login.</summary>
    public IReadOnlyList<string> Mechanisms { get; init; } = [];

    /// <summary>If set, nobody is let in, and the login page shows this reason.</summary>
    public string? LoginRefusal { get; init; }

    /// <summary>The host names under which browsers may reach the console, besides localhost.</summary>
    public IReadOnlyList<string> AllowedHosts { get; init; } = [];

    /// <summary>The proxies whose headers name the address of a browser, besides those on loopback.</summary>
    public IReadOnlyList<IPNetwork> TrustedProxies { get; init; } = [];

    /// <summary>Whether the brokers accept no connection from an address, so that the API refuses it too.</summary>
    public Func<IPAddress, bool> IsBanned { get; init; } = static _ => false;

    /// <summary>
    /// Whether ACLs with a host restrict a user, so that the API refuses her. Takes the principal, its groups,
    /// the browser's address, and those at which the brokers see the console. Null stands for unknown.
    /// </summary>
    public Func<string?, string[]?, IPAddress?, IPAddress[]?, bool> IsRestrictedByHost { get; init; } =
        static (_, _, _, _) => false;

    /// <summary>A token that is valid for longer is refused, even if the brokers accept it.</summary>
    public TimeSpan? TokenLifetimeMax { get; init; }

    /// <summary>Accept passwords over HTTP without TLS also from other machines.</summary>
    public bool AllowsPlainHttp { get; init; }

    /// <summary>Refuse requests through a proxy: the console has no login, and relies on being local.</summary>
    public bool IsLocalOnly { get; init; }

    /// <summary>The schema registry; a user and a password in the address are sent as basic authentication.</summary>
    public Uri? SchemaRegistry { get; init; }

    /// <summary>
    /// Reaches <see cref="SchemaRegistry"/> if that is the cluster's own, with all rights. Records are then decoded
    /// only with the schemas that the user's ACLs allow. The console disposes it.
    /// </summary>
    public HttpMessageHandler? OwnRegistry { get; init; }

    public string Version { get; init; } = "";

    /// <summary>The node that serves the console; null if it runs alone.</summary>
    public int? NodeId { get; init; }

    /// <summary>
    /// The histogram of the microseconds that this node took for all requests of a kind, such as <c>Produce</c>.
    /// </summary>
    public Func<string, HistogramSnapshot?> RequestTimes { get; init; } = static _ => null;

    /// <summary>The past of the node with <see cref="NodeId"/>, for the charts; null if there is none.</summary>
    public TrafficHistory? History { get; init; }

    /// <summary>Takes a line for each login and each change. It contains text of users, and no secret.</summary>
    public Action<string> Audit { get; init; } = static _ => { };

    /// <summary>Takes the route and the exception of a request that failed because of a bug.</summary>
    public Action<string, Exception> Failed { get; init; } = static (_, _) => { };

    /// <summary>The clock of sessions and login limits.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    internal bool NeedsLogin => Mechanisms.Count > 0 || LoginRefusal is not null;
}
