using System.Net;
using System.Net.Sockets;

namespace Barnabas.Client.Testing;

/// <summary>
/// Chooses ports for a broker that is stopped and restarted. They lie below the ephemeral port range, so that no
/// outgoing connection takes the port while the broker is stopped.
/// </summary>
internal static class LoopbackPort
{
    private const int First = 20_000;
    private const int End = 32_768;

    /// <summary>Returns a port that is free at the moment.</summary>
    public static int Choose()
    {
        int port;
        do
        {
            port = Random.Shared.Next(First, End);
        }
        while (!IsFree(port));

        return port;
    }

    public static bool IsFree(int port)
    {
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
