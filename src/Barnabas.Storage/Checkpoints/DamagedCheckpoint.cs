namespace Barnabas.Storage;

/// <summary>An offset checkpoint that cannot be read.</summary>
/// <param name="What">Its name, what is wrong, and what follows from replacing it.</param>
/// <param name="Replacement">The content of the new file.</param>
/// <param name="IsDerivable">Nothing that clients see depends on what was in it.</param>
internal sealed record DamagedCheckpoint(string Name, string What, byte[] Replacement, bool IsDerivable);
