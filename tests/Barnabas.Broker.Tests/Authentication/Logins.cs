using System.Text;
using Barnabas.Protocol;
using Barnabas.Security;

namespace Barnabas.Broker.Tests;

/// <summary>The client's side of SASL on a raw connection.</summary>
internal static class Logins
{
    public static SaslHandshakeResponse Shake(this RawConnection connection, string mechanism, short version = 1) =>
        connection.Ask<SaslHandshakeResponse>(new SaslHandshakeRequest { Mechanism = mechanism }, version);

    public static SaslAuthenticateResponse Authenticate(this RawConnection connection, string message) =>
        connection.Authenticate(Encoding.UTF8.GetBytes(message));

    public static SaslAuthenticateResponse Authenticate(
        this RawConnection connection, byte[] message, short version = 2) =>
        connection.Ask<SaslAuthenticateResponse>(new SaslAuthenticateRequest { AuthBytes = message }, version);

    /// <summary>Returns the last response.</summary>
    public static SaslAuthenticateResponse LogIn(
        this RawConnection connection, string mechanism, ISaslClient client, short version = 2)
    {
        Assert.Equal(0, connection.Shake(mechanism).ErrorCode);
        SaslAuthenticateResponse response = connection.Authenticate(client.Begin(), version);
        if (client is OAuthBearerClient && response.AuthBytes.Length > 0)
        {
            return connection.Authenticate([1], version);
        }

        while (response.ErrorCode == 0 && client.Respond(response.AuthBytes) is { } next)
        {
            response = connection.Authenticate(next, version);
        }

        return response;
    }

    /// <summary>True if a request is answered, false if the connection is closed instead.</summary>
    public static bool IsServed(this RawConnection connection)
    {
        try
        {
            connection.Send(Wire.Frame(new MetadataRequest { Topics = [] }, 9));
            return connection.Receive() is not null;
        }
        catch (System.Net.Sockets.SocketException error)
            when (error.SocketErrorCode != System.Net.Sockets.SocketError.TimedOut)
        {
            return false;
        }
    }

    /// <summary>The user as whom the node treats the connection: the owner of a token that it creates.</summary>
    public static string User(this RawConnection connection) =>
        connection.Ask<CreateDelegationTokenResponse>(new CreateDelegationTokenRequest(), 3).PrincipalName;
}
