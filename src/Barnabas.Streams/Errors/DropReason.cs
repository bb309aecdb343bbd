namespace Barnabas.Streams;

/// <summary>Why an operation has dropped a record.</summary>
public enum DropReason
{
    /// <summary>It has no key, and the operation needs one.</summary>
    NoKey,

    /// <summary>It has no value, and the operation needs one.</summary>
    NoValue,

    /// <summary>The timestamp extractor returned a negative timestamp.</summary>
    NoTimestamp,

    /// <summary>
    /// It is too old: its window is closed or expired, or a versioned table has a later version of its row.
    /// </summary>
    Late,

    /// <summary>It could not be deserialized, and the application's handler has skipped it.</summary>
    Unreadable,

    /// <summary>
    /// It could not be processed, or its result not be serialized, and the application's handler has skipped it.
    /// </summary>
    Failed,
}
