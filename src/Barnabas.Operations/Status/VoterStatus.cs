namespace Barnabas.Operations;

/// <summary>A voter of the metadata quorum.</summary>
/// <param name="Address"><c>host:port</c> of its controller listener; null if it is unknown.</param>
/// <param name="Lag">The number of committed records that it lacks.</param>
/// <param name="SilentMs">The time since its last fetch; null if it has never fetched from this leader.</param>
/// <param name="BehindMs">The time since it last had all records; null if it never had.</param>
public sealed record VoterStatus(int Id, string? Address, long Lag, long? SilentMs, long? BehindMs)
{
    /// <summary>A voter fetches at least twice a second.</summary>
    private const long SilentMsMax = 3_000;

    private const long BehindMsMax = 10_000;

    public bool IsSilent => SilentMs is null or > SilentMsMax;

    /// <summary>It fetches and keeps up.</summary>
    public bool IsHealthy => !IsSilent && (Lag == 0 || BehindMs <= BehindMsMax);
}
