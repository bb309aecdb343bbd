namespace Barnabas.Registry;

/// <summary>Records that are valid only as the next batch after the state from which they were derived.</summary>
/// <param name="Description">For the log.</param>
/// <param name="ReservedId">No new schema of the context gets this id or a lower one.</param>
internal sealed record RegistryChange(
    string Context, string Description, IReadOnlyList<RegistryRecord> Records, int ReservedId = 0)
{
    /// <summary>Negative for a permanent deletion.</summary>
    public int AddedVersions { get; init; }
}
