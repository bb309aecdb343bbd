namespace Barnabas.Cli;

/// <summary>What to restore, and which refusals are overruled. Also the chart's <c>tiering.restore</c>.</summary>
/// <param name="From">The name of the backup.</param>
internal sealed record RestoreRequest(
    string From,
    bool WithoutSecrets = false,
    bool AllowWiderAccess = false,
    bool AllowShorterRetention = false,
    bool AllowMissingRecords = false);
