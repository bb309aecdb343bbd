using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>Clients and tools that expect authentication.</summary>
public sealed class SecurityTests : OneNodeTests
{
    /// <summary>If the connection was closed, they would connect again for ever.</summary>
    [Fact]
    public void Clients_with_sasl_are_told_that_there_is_none()
    {
        SaslHandshakeResponse shaken =
            Connection.Ask<SaslHandshakeResponse>(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1);
        Assert.Equal(ErrorCode.IllegalSaslState, (ErrorCode)shaken.ErrorCode);
        SaslAuthenticateResponse authenticated =
            Connection.Ask<SaslAuthenticateResponse>(new SaslAuthenticateRequest { AuthBytes = new byte[3] }, 2);
        Assert.Equal(ErrorCode.IllegalSaslState, (ErrorCode)authenticated.ErrorCode);
        ApiVersionsResponse versions = Connection.Ask<ApiVersionsResponse>(new ApiVersionsRequest(), 0);
        Assert.Contains(versions.ApiKeys, static api => api.ApiKey == (short)ApiKey.SaslHandshake);
    }

    /// <summary>M30: a client cannot vote or register as a broker, and controllers serve no records.</summary>
    [Theory]
    [InlineData(ApiListeners.Broker, ApiKey.FetchSnapshot)]
    [InlineData(ApiListeners.Controller, ApiKey.ListGroups)]
    public void A_listener_serves_no_request_that_is_meant_for_the_other_kind(ApiListeners listener, ApiKey control)
    {
        (int port, int otherPort) =
            listener == ApiListeners.Broker ? (Node.Port, Node.ControllerPort) : (Node.ControllerPort, Node.Port);
        ApiKeyFacts[] others = [.. ApiKeys.All.Where(api => !api.Retired && !api.Listeners.HasFlag(listener))];
        Assert.All(others, api => Assert.True(IsRefused(api, port)));
        Assert.False(IsRefused(others.Single(api => api.Key == control), otherPort));

        static bool IsRefused(ApiKeyFacts api, int port)
        {
            Type type = ApiMessages.CreateRequest(api.Key)!.GetType();
            using RawConnection connection = RawConnection.To(port);
            connection.Send(Wire.Frame((IApiMessage)Activator.CreateInstance(type)!, api.LowestVersion));
            return connection.IsClosedByNode();
        }
    }

    [Fact]
    public void Users_without_scram_credentials_are_described_as_such()
    {
        Assert.Empty(Describe(null));
        Assert.Equal(
            [("a", ErrorCode.DuplicateResource), ("b", ErrorCode.ResourceNotFound)], Describe(["a", "b", "a"]));

        (string User, ErrorCode Error)[] Describe(string[]? users)
        {
            DescribeUserScramCredentialsRequest request = new()
            {
                Users = users?.Select(static user => new DescribeUserScramCredentialsRequest.UserName { Name = user })
                    .ToList(),
            };
            DescribeUserScramCredentialsResponse response =
                Connection.Ask<DescribeUserScramCredentialsResponse>(request, 0);
            Assert.Equal(0, response.ErrorCode);
            return [.. response.Results.Select(static result => (result.User, (ErrorCode)result.ErrorCode))];
        }
    }
}
