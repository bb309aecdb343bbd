namespace Barnabas.Storage;

/// <summary>What a log may lack when it is opened. No byte of it is removed because of that.</summary>
internal enum AcceptedLoss
{
    None,

    /// <summary>Its oldest segments, or records between two segments.</summary>
    SealedSegments,

    /// <summary>Those, and its end.</summary>
    Any,
}
