namespace Barnabas.Metadata;

/// <summary>Which replicas are eligible in an election, and in which order.</summary>
internal enum Election
{
    /// <summary>Keeps the leader if it is eligible; else the first in-sync replica.</summary>
    Online,

    /// <summary>The preferred replica if it is eligible, even if there is another leader.</summary>
    Preferred,

    /// <summary>
    /// As <see cref="Online"/>, or else <see cref="UncleanElection.BySetting"/>: committed records may be lost.
    /// </summary>
    Unclean,
}
