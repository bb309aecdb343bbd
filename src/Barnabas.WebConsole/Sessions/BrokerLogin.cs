using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.WebConsole;

/// <summary>The result of a login to one broker, on a new connection.</summary>
internal sealed record BrokerLogin(CredentialStatus Status)
{
    /// <summary>The brokers that this one knows; null unless it has accepted the login.</summary>
    public BrokerAddress[]? Brokers { get; init; }

    /// <summary>Whether the broker would know of a change of a SCRAM password.</summary>
    public MetadataFreshness Freshness { get; init; }

    /// <summary>The name of the principal; null if the broker does not report it.</summary>
    public string? User { get; init; }

    /// <summary>True if the exception says that a broker does not accept the credentials.</summary>
    public static bool IsRefusal(Exception failure) => failure is KafkaException
    {
        ErrorCode: ErrorCode.SaslAuthenticationFailed or ErrorCode.UnsupportedSaslMechanism,
    };

    public static async Task<BrokerLogin> TryAsync(
        BrokerAddress address, ClientOptions options, CancellationToken cancellation)
    {
        try
        {
            await using KafkaConnection connection = await KafkaConnection.OpenAsync(address, options, cancellation);
            MetadataResponse metadata = await connection.SendAsync<MetadataResponse>(
                new MetadataRequest { Topics = [] }, cancellation: cancellation);
            DescribeClusterResponse described = await DescribeAsync(connection, cancellation);
            return new BrokerLogin(CredentialStatus.Accepted)
            {
                Brokers =
                    [.. ClusterSnapshot.Empty.Merge(metadata).Brokers.Values.Select(static broker => broker.Address)],
                Freshness = (MetadataFreshness)described.CredentialFreshness,
                User = described.User,
            };
        }
        catch (Exception failure) when (failure is KafkaException or OperationCanceledException)
        {
            return new BrokerLogin(IsRefusal(failure) ? CredentialStatus.Refused : CredentialStatus.Unknown);
        }
    }

    private static async Task<DescribeClusterResponse> DescribeAsync(
        KafkaConnection connection, CancellationToken cancellation)
    {
        try
        {
            return await connection.SendAsync<DescribeClusterResponse>(
                new DescribeClusterRequest { IncludeLogin = true }, cancellation: cancellation);
        }
        catch (KafkaException failure) when (failure.ErrorCode == ErrorCode.UnsupportedVersion)
        {
            return new DescribeClusterResponse();
        }
    }
}
