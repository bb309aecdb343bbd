using Barnabas.Kernel;

namespace Barnabas.Storage;

/// <summary>The folder for which the checkpoints of a partition were written.</summary>
/// <param name="Id">See <see cref="FolderIdFile"/>; zero if it has none.</param>
/// <param name="Origin">Applies to a folder with this id. Any other is foreign.</param>
/// <param name="TopicId">Zero if it is unknown.</param>
/// <param name="PossiblyCommittedEnd">The end of the records that it brought from elsewhere; otherwise zero.</param>
/// <param name="MayBeUnrelated">See <see cref="PartitionLog.MayBeUnrelated"/>.</param>
internal readonly record struct FolderEntry(
    Uuid Id,
    FolderOrigin Origin,
    Uuid TopicId = default,
    Offset PossiblyCommittedEnd = default,
    bool MayBeUnrelated = false);
