namespace Barnabas.Storage;

/// <summary>The state of a log directory's copy of the <see cref="DirectoryHistory"/>.</summary>
internal enum HistoryState
{
    /// <summary>The directory is new, or only Apache Kafka or an earlier release has used it.</summary>
    None,

    Current,

    /// <summary>Apache Kafka has run since it was written, possibly with other directories.</summary>
    Outdated,
}
