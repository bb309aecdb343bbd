namespace Barnabas.Operations;

/// <summary>What a <see cref="Remedy"/> asks for. A later release may add kinds.</summary>
public enum RemedyKind
{
    /// <summary>Nothing: it ends by itself.</summary>
    Wait,

    /// <summary>Run <c>why</c> for the topic, partition or group.</summary>
    Diagnose,

    /// <summary>Start a node whose process does not run.</summary>
    StartNode,

    RestartNode,

    StopNode,

    /// <summary>Find out whether the process runs, is paused, or is blocked by its disk or its load.</summary>
    CheckNode,

    CheckNetwork,

    CheckZooKeeper,

    ReadLog,

    FreeDiskSpace,

    /// <summary>Find out why a disk hangs or is slow.</summary>
    CheckDisk,

    /// <summary>Mount or repair a disk that has failed, and restart the node.</summary>
    RepairDisk,

    /// <summary>Give the node a new, formatted disk.</summary>
    ReplaceDisk,

    /// <summary>Stop the node and run <c>fsck</c>.</summary>
    RepairLog,

    /// <summary>Stop the node and bring back the files of a lost replica.</summary>
    RestoreFiles,

    RaiseFileLimit,

    DrainBroker,

    UnregisterBroker,

    Balance,

    ListReassignments,

    AddReplicas,

    AddVoter,

    /// <summary>Remove the voter with the old directory id, and add the node again.</summary>
    ReplaceVoter,

    RaiseThrottle,

    RemoveThrottles,

    ElectUncleanly,

    GrantPermission,

    /// <summary>Look at a producer or consumer.</summary>
    CheckClient,

    AddConsumers,

    ChangeClientConfig,

    ChangeGroupConfig,

    ChangeTopicConfig,

    CreateTopic,

    ResetOffsets,

    AbortTransaction,

    AddPartitions,

    DeleteOffsets,

    ChangeBrokerConfig,

    /// <summary>Copy the folders of a partition before anything is started.</summary>
    BackUpFiles,

    /// <summary>Stop the node and move a replica's folder away, so that it is copied from the leader.</summary>
    CopyReplica,

    MoveLeader,

    CheckRemoteStore,
}
