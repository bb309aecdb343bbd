using System.Net;
using Microsoft.AspNetCore.Http;

namespace Barnabas.WebConsole;

/// <summary>
/// Keeps a request from bypassing ACLs with a host. The brokers see the console's address, so the user must have
/// all rights at the browser's address that she has there.
/// </summary>
internal sealed class HostAclGuard(ConsoleOptions options, HttpContext context, UserSession session)
{
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(5);

    private readonly IPAddress?[] _addresses = AddressesOf(context, options.TrustedProxies);

    public async Task CheckAsync()
    {
        if (await FindRestrictedAsync(context.RequestAborted) is [var address, ..])
        {
            string where = address is null
                ? "behind a proxy that does not report your address or is not in barnabas.console.trusted.proxies"
                : $"at {address}";
            throw new ApiException(
                ApiError.Forbidden,
                $"ACLs with a host may restrict you {where}, and the console of a node cannot apply them. "
                    + "Run \"barnabas console\" on your own machine.");
        }
    }

    /// <summary>Cancels a long request, such as a live view, when a new ACL restricts its user.</summary>
    public async Task WatchAsync(CancellationTokenSource request)
    {
        try
        {
            while (_addresses is not [])
            {
                await Task.Delay(WatchInterval, options.Time, request.Token);
                if (await FindRestrictedAsync(request.Token) is not [])
                {
                    await request.CancelAsync();
                }
            }
        }
        catch (OperationCanceledException)
        {
            await request.CancelAsync();
        }
    }

    /// <summary>Null is an unknown address. A browser at the console's own address gains nothing through it.</summary>
    private static IPAddress?[] AddressesOf(HttpContext context, IReadOnlyList<IPNetwork> trustedProxies)
    {
        ClientAddress client = ClientAddress.Of(context, trustedProxies);
        bool isOwn = context.Connection.RemoteIpAddress?.Equals(context.Connection.LocalIpAddress) ?? false;
        return client.Proxy switch
        {
            null when RequestGuard.IsProxied(context.Request) => [null],
            null when isOwn => [],
            // Any peer on loopback can claim to be a proxy.
            { } proxy when !isOwn && !trustedProxies.Any(network => network.Contains(proxy)) => [client.Address, proxy],
            _ => [client.Address],
        };
    }

    private async Task<IPAddress?[]> FindRestrictedAsync(CancellationToken cancellation)
    {
        // Only the brokers know whom a token names.
        bool hasToken = session.Options.Sasl?.Mechanism == "OAUTHBEARER";
        string? user = hasToken ? session.Credentials?.User : session.User ?? "ANONYMOUS";
        string? principal = user is null ? null : $"User:{user}";
        string[]? groups = hasToken ? null : [];
        if (!Array.Exists(_addresses, address => options.IsRestrictedByHost(principal, groups, address, null)))
        {
            return [];
        }

        SessionIdentity seen =
            await session.Caches.GetAsync("identity", ended => SessionIdentity.ReadAsync(session, ended), cancellation);
        return Array.FindAll(
            _addresses,
            address => options.IsRestrictedByHost(principal, groups ?? seen.Groups, address, seen.Addresses));
    }
}
