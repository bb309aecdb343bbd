namespace Barnabas.Storage;

/// <summary>How severe a <see cref="Finding"/> is.</summary>
public enum FindingKind
{
    /// <summary>Harmless; the next start takes care of it.</summary>
    Note,

    /// <summary>
    /// A file derived from the records is wrong. <see cref="LogDirectoryInspection.Repair"/> rebuilds it.
    /// </summary>
    Derived,

    /// <summary>Records, or files that cannot be rebuilt, are damaged.</summary>
    Damage,
}
