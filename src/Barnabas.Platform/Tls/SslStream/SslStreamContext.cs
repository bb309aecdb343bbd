using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary>TLS of the class library, for systems without OpenSSL 3.</summary>
internal sealed class SslStreamContext(TlsParameters parameters) : ITlsContext
{
    private readonly SslStreamOptions _options = new(parameters);

    public TlsParameters Parameters => _options.Parameters;

    public ITlsEngine CreateEngine(TlsWire wire, string? host) => new SslStreamEngine(_options, wire, host);
}
