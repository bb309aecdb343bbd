using System.Net;
using Barnabas.Client;
using Barnabas.Protocol;

namespace Barnabas.WebConsole;

/// <summary>How the brokers see a session. Routing and NAT may show each of them another address.</summary>
/// <param name="Groups">Null unless all brokers report the same.</param>
/// <param name="Addresses">Null unless all brokers report one.</param>
internal sealed record SessionIdentity(string[]? Groups, IPAddress[]? Addresses)
{
    private static readonly SessionIdentity Unknown = new(null, null);

    public static async Task<SessionIdentity> ReadAsync(UserSession session, CancellationToken cancellation)
    {
        try
        {
            ClusterDescription cluster = await session.Admin.DescribeClusterAsync(cancellation);
            DescribeClusterRequest request = new() { IncludeLogin = true };
            return Of(await Task.WhenAll(cluster.Brokers.Select(
                broker => session.Calls.SendAsync<DescribeClusterResponse>(broker, request, cancellation))));
        }
        catch (KafkaException)
        {
            return Unknown;
        }
    }

    public static SessionIdentity Of(DescribeClusterResponse[] responses)
    {
        if (responses is [] || Array.Exists(responses, static response => response.ClientAddress is null))
        {
            return Unknown;
        }

        string[] groups = [.. responses[0].UserGroups];
        return new SessionIdentity(
            Array.TrueForAll(responses, response => response.UserGroups.SequenceEqual(groups)) ? groups : null,
            [
                .. responses.Select(static response => IPAddress.Parse(response.ClientAddress!))
                    .Select(static address => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).Distinct(),
            ]);
    }
}
