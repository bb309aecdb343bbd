namespace Barnabas.Cli;

/// <summary>What <c>fsck</c> did about a partition.</summary>
/// <param name="Repaired">The files that were rewritten.</param>
/// <param name="SetAside">The new name of its directory; null if it has the old one.</param>
/// <param name="Damaged">How many findings of damage are left.</param>
internal readonly record struct FsckTreatment(IReadOnlyList<string> Repaired, string? SetAside, int Damaged);
