using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Barnabas.Kernel;
using Barnabas.Platform;

namespace Barnabas.TransportSpike;

/// <summary>
/// The CPU time of one TLS library behind the seam. Both ends are in this process and on one reactor, so each figure is
/// the sum of both.
/// </summary>
internal sealed class TlsComparison : IConnectionAcceptor, IDisposable
{
    private const int Connections = 500;

    private readonly SemaphoreSlim _done = new(0);
    private readonly byte[] _buffer = new byte[256 * 1024];
    private long _bytes;
    private int _pieceBytes;

    public static void Run(PlatformSeams platform, bool usesOpenSsl)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        TlsParameters parameters = new()
        {
            IsServer = false,
            Trusted = [certificate],
            CipherSuites = [TlsCipherSuite.TLS_AES_128_GCM_SHA256],
            Protocols = SslProtocols.Tls13,
        };
        TlsProvider provider = new(platform.Seams.Scheduler, usesOpenSsl);
        ITlsEndpoint client = provider.Open(new("client"), parameters);
        ITlsEndpoint server =
            provider.Open(new("server"), parameters with { IsServer = true, Certificate = certificate });
        using TlsComparison ends = new();
        INetwork network = platform.Seams.Network;
        using IListener listener = network.Listen(new IPEndPoint(IPAddress.Loopback, 0), server.Secure(ends));

        double CpuSeconds(int connections, long bytes, int pieceBytes)
        {
            (ends._bytes, ends._pieceBytes) = (bytes, pieceBytes);
            TimeSpan before = Environment.CpuUsage.TotalTime;
            for (int i = 0; i < connections; i++)
            {
                network.Reactors[0].Connect(listener.Local, client.Secure("localhost", ends));
                ends._done.Wait();
            }

            return (Environment.CpuUsage.TotalTime - before).TotalSeconds;
        }

        // The first rounds warm the compiler up.
        for (int round = 0; round < 3; round++)
        {
            double large = CpuSeconds(1, 1_000_000_000, ends._buffer.Length);
            double small = CpuSeconds(1, 100_000 * 1024, 1024) * 10;
            long resident = Environment.WorkingSet;
            double handshake = CpuSeconds(Connections, 1, 1) * 1000 / Connections;
            Console.WriteLine(
                $"{large:F2} s per GB, {small:F2} us per write of 1 KiB, {handshake:F2} ms per handshake, "
                + $"{(Environment.WorkingSet - resident) / 1000 / Connections} kB per idle connection");
        }
    }

    /// <summary>An outgoing connection is accepted after its handshake, and sends.</summary>
    public IConnectionHandler Accept(IConnection connection)
    {
        connection.NotifyWhenWritable(connection.Tls is not null);
        return new End(this, connection, _bytes);
    }

    public void ConnectFailed(ConnectFailure failure) => Environment.FailFast(failure.Reason);

    public void Dispose() => _done.Dispose();

    private sealed class End(TlsComparison owner, IConnection connection, long left) : IConnectionHandler
    {
        public void OnReadable()
        {
            if (connection.Receive(owner._buffer).Count is > 0 and var count && (left -= count) == 0)
            {
                owner._done.Release();
            }
        }

        public void OnWritable()
        {
            left -= connection.Send(owner._buffer.AsSpan(0, (int)Math.Min(left, owner._pieceBytes))).Count;
            connection.NotifyWhenWritable(left > 0);
        }

        public void OnClosed()
        {
        }
    }
}
