namespace Barnabas.Broker;

/// <summary>What a denial means for the request. Permitted operations are audited, except by a filter.</summary>
internal enum AccessCheck
{
    /// <summary>The request, or a part of it, is refused. The denial is logged.</summary>
    Required,

    /// <summary>The resource is left out of a list. The client did not name it, so nothing is logged.</summary>
    Filter,

    /// <summary>
    /// Another check follows, which logs the denial. Therefore this one is also denied if denials are only logged.
    /// </summary>
    Shortcut,
}
