using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging;

namespace Barnabas.Host;

/// <summary>Tells systemd the state of a service of <c>Type=notify</c>; see <c>sd_notify(3)</c>.</summary>
/// <param name="address">The value of <c>NOTIFY_SOCKET</c>. Without one, nothing is sent.</param>
internal sealed class ServiceNotifier(string? address, ILogger log)
{
    public const string Variable = "NOTIFY_SOCKET";

    private const int SendTimeoutMs = 5000;

    public void Starting() => Send("STATUS=Recovering logs and waiting for the controllers");

    public void Ready(IEnumerable<string> endpoints) =>
        Send($"READY=1\nSTATUS=Listening on {string.Join(", ", endpoints)}");

    public void Stopping() => Send("STOPPING=1\nSTATUS=Handing over leaderships and closing logs");

    private void Send(string message)
    {
        if (string.IsNullOrEmpty(address))
        {
            return;
        }

        try
        {
            // A leading @ stands for the abstract namespace.
            UnixDomainSocketEndPoint endpoint = new(address[0] == '@' ? $"\0{address[1..]}" : address);
            using Socket socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.SendTimeout = SendTimeoutMs;
            socket.SendTo(Encoding.UTF8.GetBytes(message), endpoint);
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            ProcessLog.CannotNotify(log, address, failure.Message);
        }
    }
}
