namespace Barnabas.Broker;

/// <summary>The result of a <see cref="Candidacy"/>.</summary>
internal enum CandidacyStep
{
    /// <summary>The log is reported as offline, because the controller then takes one that has as much.</summary>
    GiveWay,

    /// <summary>The replica that the controller would elect has not answered. The last report stays.</summary>
    AwaitSuccessor,

    AwaitResponse,

    /// <summary>Another replica has as much, but the controller would not elect that one.</summary>
    AwaitPreferred,

    AwaitSetting,

    /// <summary>No other replica runs that could lead, and one may have more.</summary>
    AwaitReplica,

    /// <summary>The log is opened with the records that are left, as soon as it is the leader.</summary>
    Continue,
}
