using Microsoft.Extensions.Logging;

namespace Barnabas.Host;

/// <summary>The log messages about the delivery to share groups.</summary>
internal static partial class ShareDeliveryLogLines
{
    [LoggerMessage(932, LogLevel.Information, "{What}")]
    public static partial void Changed(ILogger log, string what);

    [LoggerMessage(933, LogLevel.Warning, "{What}")]
    public static partial void Problem(ILogger log, string what);
}
