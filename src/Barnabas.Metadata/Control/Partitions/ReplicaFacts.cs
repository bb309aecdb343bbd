using Barnabas.Kernel;

namespace Barnabas.Metadata;

/// <summary>What the controller knows of one replica when it elects a leader.</summary>
/// <param name="IsRunning">Its broker is active.</param>
/// <param name="CanReport">False on Apache Kafka, and on releases that do not compare logs.</param>
/// <param name="Log">Its report for the current leader epoch.</param>
internal readonly record struct ReplicaFacts(BrokerId Id, bool IsRunning, bool MayLead, bool CanReport, ReplicaLog? Log)
{
    public bool IsReportDue => IsRunning && CanReport && Log is null;

    /// <summary>False only if its report shows that it has no records that it could serve.</summary>
    public bool MayHaveRecords => Log is null or { IsOpen: true, LogEnd.Value: > 0 };
}
