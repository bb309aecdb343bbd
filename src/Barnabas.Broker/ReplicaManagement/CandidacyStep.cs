namespace Barnabas.Broker;

/// <summary>The result of a <see cref="Candidacy"/>.</summary>
internal enum CandidacyStep
{
    /// <summary>The log is reported as offline, because the controller then takes a better one.</summary>
    GiveWay,

    /// <summary>It would give way, but that report would complete a reassignment and remove other replicas.</summary>
    AwaitShutdown,

    /// <summary>The same, and the controller has to elect the successor in the change that stops this leader.</summary>
    AwaitSettingAndShutdown,

    /// <summary>The replica that the controller would elect has not answered. The last report stays.</summary>
    AwaitSuccessor,

    AwaitResponse,

    /// <summary>Another replica is better, but the controller would not elect that one.</summary>
    AwaitPreferred,

    /// <summary>This broker may not read another replica.</summary>
    AwaitPermission,

    /// <summary>The log conflicts with another one, and the operator has to choose.</summary>
    AwaitChoice,

    AwaitSetting,

    /// <summary>No other replica runs that could lead, and one may have more.</summary>
    AwaitReplica,

    /// <summary>The log is opened with the records that are left, as soon as it is the leader.</summary>
    Continue,
}
