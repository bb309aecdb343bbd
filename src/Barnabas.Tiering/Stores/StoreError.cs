namespace Barnabas.Tiering;

/// <summary>Why a call to a remote store failed.</summary>
public enum StoreError
{
    /// <summary>No answer, an error of the server, or a folder that is full or not mounted.</summary>
    Unavailable,

    Throttled,

    /// <summary>A wrong bucket, region, credential or permission.</summary>
    Refused,

    /// <summary>The store works, but does not have the object.</summary>
    NotFound,

    /// <summary>An object is incomplete, malformed, or differs from what was uploaded.</summary>
    Damaged,

    /// <summary>Another program has compressed or encrypted the segment.</summary>
    Unsupported,

    /// <summary>The local file of an upload could not be read.</summary>
    SourceUnreadable,
}
