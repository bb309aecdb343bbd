using System.Net;
using System.Net.Sockets;

namespace Barnabas.Tests;

/// <summary>
/// A loopback port that refuses connections. The process binds it and never listens, so no other program can be there.
/// </summary>
internal static class ClosedPort
{
    private static readonly Socket Owner = Bind();

    public static int Number => ((IPEndPoint)Owner.LocalEndPoint!).Port;

    public static string Address => $"127.0.0.1:{Number}";

    private static Socket Bind()
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }
}
