namespace Barnabas.Simulation.Tests;

/// <summary>The kinds of faults in a cluster. Each kind is one method of <see cref="ClusterFaults"/>.</summary>
[Flags]
public enum ClusterFaultKinds
{
    None = 0,
    Kills = 1,
    PowerLosses = 2,
    Cuts = 4,
    OneWayCuts = 8,
    SlowDisks = 16,
    FullDisks = 32,
    FailingDisks = 64,
    Restarts = 128,
    Reassignments = 256,
    Elections = 512,
    TopicChanges = 1024,
    VoterChanges = 2048,
    Crashes = 4096,
    ConfigChanges = 8192,
    FeatureChanges = 16384,
    ClockJumps = 32768,

    /// <summary>All kinds in KRaft mode. Those below occur only in ZooKeeper mode.</summary>
    All = 65535,
    EnsembleFaults = 1 << 16,
    SessionFaults = 1 << 17,
    LostWrites = 1 << 18,
    OldTools = 1 << 19,
    LostTrees = 1 << 20,
    ReplacedDisks = 1 << 21,
}
