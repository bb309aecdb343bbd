namespace Barnabas.Cli;

/// <param name="Layout"><c>combined</c> or <c>dedicated</c>: where its cluster has the controllers.</param>
internal sealed record VolumeClaim(string Name, ClaimState State, string? ClusterId = null, string? Layout = null)
{
    /// <summary>The chart's default replication factor when the topics last matched the values.</summary>
    public int? Factor { get; init; }

    /// <summary>
    /// The topics whose <c>min.insync.replicas</c> is lowered for a copy, with the values to restore: <c>a=2,b=</c>.
    /// </summary>
    public string? Lowered { get; init; }
}
