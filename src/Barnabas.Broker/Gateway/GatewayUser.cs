using System.Net;
using System.Text;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.Broker;

/// <summary>An authenticated client of a service in the broker's process. From any thread.</summary>
public sealed class GatewayUser
{
    private readonly Authorizer? _authorizer;
    private readonly Requester? _requester;

    internal GatewayUser(KafkaPrincipal principal, IPAddress address, Authorizer? authorizer)
    {
        Principal = principal.ToString();
        _authorizer = authorizer;
        _requester = authorizer?.Identify(principal, address);
    }

    public string Principal { get; }

    /// <summary>Unix time; null if the credentials do not expire.</summary>
    internal long? ExpiresAtMs { get; init; }

    /// <summary>Checks the present ACLs.</summary>
    /// <param name="loggedAs">The request that the authorizer's log names; null if the check filters a list.</param>
    public bool IsAllowed(Permission permission, string resource, ApiKey? loggedAs) => _authorizer?.Check(
        _requester!,
        loggedAs ?? ApiKey.Metadata,
        permission,
        Encoding.UTF8.GetBytes(resource),
        loggedAs is null ? AccessCheck.Filter : AccessCheck.Required) ?? true;
}
