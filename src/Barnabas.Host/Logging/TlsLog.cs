using Microsoft.Extensions.Logging;

namespace Barnabas.Host;

/// <summary>The log messages about TLS.</summary>
internal static partial class TlsLog
{
    [LoggerMessage(900, LogLevel.Information, "{What}")]
    public static partial void Configured(ILogger log, string what);

    [LoggerMessage(901, LogLevel.Warning, "{What}")]
    public static partial void Problem(ILogger log, string what);
}
