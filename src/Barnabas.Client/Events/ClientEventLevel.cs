namespace Barnabas.Client;

/// <summary>
/// How serious a <see cref="ClientEvent"/> is. The numbers are those of LogLevel in Microsoft.Extensions.Logging.
/// </summary>
public enum ClientEventLevel
{
    /// <summary>Happens in normal operation; the client goes on by itself.</summary>
    Information = 2,

    /// <summary>May need attention, for example if it lasts.</summary>
    Warning = 3,

    /// <summary>Records were not delivered.</summary>
    Error = 4,
}
