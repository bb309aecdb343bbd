using System.Collections.Concurrent;
using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>TLS above any network. No library is loaded and no thread started until it is used.</summary>
/// <param name="prefersOpenSsl">Uses OpenSSL 3 directly if the system has it; otherwise <c>SslStream</c>.</param>
public sealed class TlsProvider(IScheduler scheduler, bool prefersOpenSsl) : ITlsProvider
{
    /// <summary>A handshake has at most three flights from each side.</summary>
    private const int FlightsMax = 8;

    private readonly ConcurrentDictionary<IReactor, TlsBuffers> _buffers = new();

    public ITlsEndpoint Open(TlsEndpointOptions options, TlsParameters parameters)
    {
        ITlsContext context = Prepare(parameters);
        // Its own threads, so that a flood on one listener does not delay the handshakes of another.
        int threads = parameters.IsServer ? Math.Clamp(Environment.ProcessorCount / 2, 1, 4) : 1;
        return new TlsEndpoint(this, options, context, scheduler.CreateBlockingMailbox(options.Name, threads));
    }

    public TlsFailure? TryHandshake(TlsParameters client, TlsParameters server, string host)
    {
        TlsWire clientWire = new();
        TlsWire serverWire = new();
        using ITlsEngine clientEngine = Prepare(client).CreateEngine(clientWire, host);
        using ITlsEngine serverEngine = Prepare(server).CreateEngine(serverWire, null);
        bool isClientDone = false;
        bool isServerDone = false;
        for (int flight = 0; flight < FlightsMax && !(isClientDone && isServerDone); flight++)
        {
            isClientDone = isClientDone || Step(clientEngine, clientWire, serverWire);
            isServerDone = isServerDone || Step(serverEngine, serverWire, clientWire);
            if ((clientEngine.Failure ?? serverEngine.Failure) is { } failure)
            {
                return failure;
            }
        }

        return isClientDone && isServerDone ? null : new TlsFailure(TlsFailureKind.Protocol);

        static bool Step(ITlsEngine engine, TlsWire own, TlsWire other)
        {
            bool isDone = engine.Handshake();
            other.Input.Add(own.Output.Span);
            own.Output.Clear();
            return isDone;
        }
    }

    internal ITlsContext Prepare(TlsParameters parameters) => prefersOpenSsl && LibSsl.IsInstalled()
        ? new OpenSslContext(parameters)
        : new SslStreamContext(parameters);

    internal TlsBuffers BuffersOf(IReactor reactor) => _buffers.GetOrAdd(reactor, static _ => new TlsBuffers());
}
