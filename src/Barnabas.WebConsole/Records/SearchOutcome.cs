namespace Barnabas.WebConsole;

/// <summary>Why a search, an export or a live view has ended.</summary>
internal enum SearchOutcome
{
    /// <summary>All records were checked.</summary>
    Complete,

    /// <summary>It has as many matches as requested, and there may be more.</summary>
    LimitReached,

    TimedOut,

    /// <summary>The key was found where the default partitioners put it; other partitions were not read.</summary>
    KeyPartitionsOnly,

    /// <summary>It has reached the end, but some records are missing, or could not be read or decoded.</summary>
    Unreadable,
}
