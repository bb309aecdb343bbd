using Barnabas.Kernel;

namespace Barnabas.Platform;

/// <summary><see cref="TlsParameters"/> as a library has prepared them. Thread-safe.</summary>
internal interface ITlsContext
{
    TlsParameters Parameters { get; }

    /// <param name="host">The server that a client wants; null in a server.</param>
    ITlsEngine CreateEngine(TlsWire wire, string? host);
}
