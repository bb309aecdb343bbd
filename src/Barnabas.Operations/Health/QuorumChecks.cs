using static Barnabas.Operations.Remedy;
using static Barnabas.Operations.Wording;

namespace Barnabas.Operations;

/// <summary>Findings about the active controller and the voters.</summary>
internal static class QuorumChecks
{
    public static IEnumerable<HealthFinding> Of(ClusterStatus cluster)
    {
        if (cluster.ControllerProblem is { } problem)
        {
            string failover = $"leaders {(cluster.IsControllerProblemInferred ? "may not" : "cannot")} fail over";
            yield return HealthFinding.Of(
                Severity.Critical,
                "no-controller",
                $"There is {cluster.ControllerAbsence}: {failover}, and the partitions shown may be outdated",
                problem,
                RestoreController(cluster)) with
            {
                IsInferred = cluster.IsControllerProblemInferred,
            };
        }

        IReadOnlyList<VoterStatus> voters = cluster.Quorum?.Voters ?? [];
        int spare = voters.Count(static voter => voter.IsHealthy) - ((voters.Count / 2) + 1);
        string consequence = spare switch
        {
            > 0 => "",
            0 => "; the quorum cannot lose another voter",
            _ => "; no majority of the voters is healthy, so leaders may not fail over",
        };
        foreach (VoterStatus voter in voters.Where(static voter => !voter.IsHealthy))
        {
            (string code, string state) = voter.LostDirectoryId is not null ? ("voter-replaced", "has a new disk")
                : voter.IsSilent ? ("voter-down", "is missing")
                : voter.IsDiskFull ? ("voter-disk-full", "has a full disk, or cannot write to it")
                : ("voter-behind", "is behind");
            yield return TroubleOf(voter, cluster).ToFinding(
                spare < 0 ? Severity.Critical : Severity.Warning,
                code,
                $"Voter {voter.Id}{(voter.Address is null ? "" : $" at {voter.Address}")} {state}{consequence}");
        }
    }

    public static Remedy[] RestoreController(ClusterStatus cluster) => cluster.UsesZooKeeper && !cluster.IsMigrating
        ? [new(RemedyKind.CheckZooKeeper, "Check that ZooKeeper is running and that the brokers reach it")]
        :
        [
            new(RemedyKind.StartNode, "Start the controllers that are down"),
            new(RemedyKind.CheckNetwork, "Check the network between the others, and whether they hang"),
            new(RemedyKind.CheckDisk, "Check whether their disks are full"),
        ];

    public static ReplicaTrouble TroubleOf(VoterStatus voter, ClusterStatus cluster)
    {
        int id = voter.Id;
        if (voter.LostDirectoryId is { } lost)
        {
            return new(
                id,
                $"node {id} runs, but only as an observer, because the voter is the metadata directory that it had",
                ForNode(
                    RemedyKind.ReplaceVoter,
                    id,
                    $"Run: barnabas metadata-quorum remove-controller --controller-id {id} --controller-directory-id "
                    + $"{lost}. Then run on node {id}: barnabas metadata-quorum add-controller --command-config "
                    + "server.properties (for a secured listener, a copy with the client's properties added)"));
        }

        BrokerStatus? broker = cluster.FindBroker(id);
        if (ReplicaTrouble.OfDisks(broker) is { } disk)
        {
            return disk;
        }

        if (voter is { IsDiskFull: true, IsSilent: false })
        {
            return new(
                id,
                $"node {id} reports that it has less than 1 MB for the metadata log, or that a write has failed",
                ForNode(RemedyKind.FreeDiskSpace, id, $"Make room on the metadata disk of node {id}"));
        }

        if (!voter.IsSilent)
        {
            return new(
                id,
                $"it lacks {Count(voter.Lag, "record")} of the metadata log",
                ForNode(RemedyKind.CheckDisk, id, $"Check the disk and the network of node {id}"));
        }

        string cause = voter.SilentMs is { } ms
            ? $"it last fetched the metadata log {Milliseconds(ms)} ago"
            : $"it has not fetched the metadata log since node {cluster.Controller} became the active controller";
        return new(id, cause, broker switch
        {
            { State: BrokerState.Up or BrokerState.Fenced } =>
                [ForNode(RemedyKind.CheckNetwork, id, $"Check that node {id}, which runs, reaches the other voters")],
            { Port: PortState.Open } => [ReplicaTrouble.CheckProcess(id)],
            { Port: PortState.Closed } => [ForNode(RemedyKind.StartNode, id, $"Start node {id}")],
            _ =>
            [
                ForNode(RemedyKind.StartNode, id, $"Start node {id} if it does not run"),
                ReplicaTrouble.CheckReach(id),
                ForNode(RemedyKind.CheckDisk, id, "Check whether its disk is full"),
            ],
        });
    }
}
