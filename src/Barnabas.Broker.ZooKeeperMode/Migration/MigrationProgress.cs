using Barnabas.ZooKeeper;

namespace Barnabas.Broker.ZooKeeperMode;

/// <summary>The phase of the migration and what it waits for. Each change is logged once.</summary>
internal sealed class MigrationProgress(IBrokerEvents events)
{
    /// <summary>The most findings that are logged for one change.</summary>
    private const int LoggedMax = 10;

    public string? Phase { get; private set; }

    public IReadOnlyList<Finding> Findings { get; private set; } = [];

    public void Enter(string phase, params IReadOnlyList<Finding> findings)
    {
        if (phase != Phase)
        {
            events.ClusterChanged($"The migration from ZooKeeper is in the phase {phase}");
        }

        foreach (Finding finding in findings.Take(LoggedMax).Except(Findings))
        {
            events.ClusterImpaired($"Migration: {finding}");
        }

        (Phase, Findings) = (phase, findings);
    }
}
