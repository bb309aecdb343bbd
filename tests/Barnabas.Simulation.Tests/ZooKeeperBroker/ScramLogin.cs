using Barnabas.Protocol;
using Barnabas.Security;

namespace Barnabas.Simulation.Tests;

internal static class ScramLogin
{
    /// <summary>Logs in with the password "secret"; null if that fails.</summary>
    public static SimulatedClient? Try(ScriptedClient client, SimulatedClient connection, string user)
    {
        client.TryAsk<SaslHandshakeResponse>(connection, new SaslHandshakeRequest { Mechanism = "SCRAM-SHA-256" }, 1);
        ScramClient scram = new(ScramAlgorithm.Sha256, user, "secret", "nonce", isToken: false);
        byte[]? message = scram.Begin();
        while (message is not null)
        {
            SaslAuthenticateRequest request = new() { AuthBytes = message };
            if (client.TryAsk<SaslAuthenticateResponse>(connection, request, 2) is not { ErrorCode: 0 } response)
            {
                return null;
            }

            message = scram.Respond(response.AuthBytes);
        }

        return connection;
    }
}
