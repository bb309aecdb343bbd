using System.Net;
using System.Net.Sockets;

namespace Barnabas.Client;

/// <summary>A TCP connection to a broker.</summary>
internal sealed class TcpStream : NetworkStream
{
    /// <summary>
    /// After this time without data the system asks whether the other side is still there. Load balancers and routers
    /// forget idle connections without telling, often after a few minutes.
    /// </summary>
    private const int KeepAliveSeconds = 60;
    private const int KeepAliveIntervalSeconds = 10;

    /// <summary>
    /// An address that has not answered after this time no longer holds up the next one of the same host (RFC 8305).
    /// </summary>
    private static readonly TimeSpan AddressDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// A large response arrives in dozens of packets. Waking a thread for each costs more than copying their bytes.
    /// </summary>
    private const int WakeBytesMax = 256 * 1024;

    /// <summary>
    /// Older kernels do not wake a read at all if the receive buffer is smaller, or if packets with little data fill
    /// it. Other systems lack the option.
    /// </summary>
    private static readonly bool CanWait =
        OperatingSystem.IsLinux() && Environment.OSVersion.Version >= new Version(5, 12);

    private int _wakeBytes = 1;

    private TcpStream(Socket socket)
        : base(socket, ownsSocket: true)
    {
    }

    public static async ValueTask<Stream> OpenAsync(BrokerAddress address, CancellationToken cancellation)
    {
        IPAddress[] addresses = IPAddress.TryParse(address.Host, out IPAddress? literal)
            ? [Reachable(literal)]
            : await Dns.GetHostAddressesAsync(address.Host, cancellation).ConfigureAwait(false);
        return await OpenAsync(addresses, address.Port, cancellation).ConfigureAwait(false);
    }

    /// <summary>Connects to the first of these addresses that answers.</summary>
    public static async Task<Stream> OpenAsync(IPAddress[] addresses, int port, CancellationToken cancellation)
    {
        using CancellationTokenSource others = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        List<Task<Socket>> attempts = [];
        try
        {
            int begun = 0;
            while (true)
            {
                if (begun < addresses.Length)
                {
                    attempts.Add(ConnectAsync(new IPEndPoint(addresses[begun], port), others.Token));
                    begun++;
                }

                Task<Task<Socket>> first = Task.WhenAny(attempts);
                if (begun < addresses.Length)
                {
                    await Task.WhenAny(first, Task.Delay(AddressDelay, others.Token)).ConfigureAwait(false);
                }

                if (begun < addresses.Length && !first.IsCompleted)
                {
                    continue;
                }

                Task<Socket> ended = await first.ConfigureAwait(false);
                attempts.Remove(ended);
                if (ended.IsCompletedSuccessfully || (begun == addresses.Length && attempts.Count == 0))
                {
                    return new TcpStream(await ended.ConfigureAwait(false));
                }

                // Marks it as observed; the last error is thrown.
                _ = ended.Exception;
            }
        }
        finally
        {
            await others.CancelAsync().ConfigureAwait(false);
            attempts.ForEach(static attempt => _ = DiscardAsync(attempt));
        }
    }

    /// <summary>
    /// Tells the system how many bytes will certainly come, so that a read need not be woken for fewer. A read returns
    /// at once what is there already.
    /// </summary>
    public void Expect(int bytes)
    {
        int wake = Math.Clamp(bytes, 1, WakeBytesMax);
        if (wake != _wakeBytes && CanWait)
        {
            Socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReceiveLowWater, wake);
            _wakeBytes = wake;
        }
    }

    /// <summary>Linux and Java take the address of all interfaces for this machine; Windows refuses it.</summary>
    private static IPAddress Reachable(IPAddress address) =>
        address.Equals(IPAddress.Any) ? IPAddress.Loopback
        : address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback
        : address;

    private static async Task<Socket> ConnectAsync(IPEndPoint address, CancellationToken cancellation)
    {
        Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
            socket.SetSocketOption(
                SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveIntervalSeconds);
            await socket.ConnectAsync(address, cancellation).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static async Task DiscardAsync(Task<Socket> attempt)
    {
        try
        {
            (await attempt.ConfigureAwait(false)).Dispose();
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            // Another address was faster.
        }
    }
}
