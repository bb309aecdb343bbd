using Microsoft.Extensions.Logging;

namespace Barnabas.Host;

/// <summary>The log lines of the authorizer.</summary>
internal static partial class AuthorizerLog
{
    [LoggerMessage(960, LogLevel.Information, "{Decision}")]
    public static partial void AccessDecided(ILogger logger, string decision);

    [LoggerMessage(961, LogLevel.Warning, "{What}")]
    public static partial void Warning(ILogger logger, string what);
}
