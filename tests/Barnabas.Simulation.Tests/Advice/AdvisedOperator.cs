using Barnabas.Kernel;
using Barnabas.Operations;
using Barnabas.Protocol;
using Barnabas.Storage;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// An operator who knows nothing but what <c>cluster health</c> and <c>why</c> say, and takes the first step of each
/// finding that is possible, also if it loses data. A fault ends only by the remedy that fits it (I-119).
/// </summary>
internal sealed class AdvisedOperator(OperatorSimulation run)
{
    private const int RoundsMax = 15;

    /// <summary>For so long the operator waits for a node after starting or repairing it.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly Machines _machines = run.Machines;
    private readonly NodeSeams _machine = run.World.AddNode("operator").Start();
    private readonly ScriptedClient _admin = new(run.World);
    private readonly Dictionary<int, (RemedyKind[] Cures, Action Repair)> _faults = [];
    private readonly Dictionary<int, MonotonicTime> _actedAt = [];
    private (SimulatedBroker Node, Action Replace)? _gone;

    /// <summary>A fault of a running node, and the steps that lead the operator to it.</summary>
    public void Expect(SimulatedBroker node, Action repair, params RemedyKind[] cures) =>
        _faults.Add(node.Id, (cures, repair));

    /// <summary>A broker that cannot be started. It is replaced when all partitions that can have a leader.</summary>
    public void Lose(SimulatedBroker node, Action replace) => _gone = (node, replace);

    /// <summary>Follows the advice until the cluster is called healthy, which must be true.</summary>
    public void Heal()
    {
        for (int round = 0; round < RoundsMax; round++)
        {
            HealthReport? health = Run(static async client =>
                ClusterHealth.Check(await client.ReadStatusAsync(
                    new() { ChecksLinks = true, ChecksLogs = true, ConfirmsReplicas = true })));
            if (health is null)
            {
                // The error names these steps.
                _machines.Tell("no broker answers");
                Look(_machines.All, RemedyKind.StartNode, RemedyKind.CheckNode, RemedyKind.CheckNetwork);
            }
            else if (health.IsHealthy)
            {
                _machines.Require(!_machines.Down.Any(), () => "the cluster is called healthy while a node is down");
                RequireService(run.Users.Topics, "the cluster is called healthy");
                if (_faults.Count == 0)
                {
                    return;
                }
            }
            else
            {
                HealthFinding[] found = [.. run.Users.Topics.SelectMany(Why), .. health.Findings];
                HashSet<int> down = [.. _machines.Down.Select(static node => node.Id)];
                Array.ForEach(found, finding => Check(finding, down));
                Array.ForEach(found, Follow);
            }

            _machines.RunFor(TimeSpan.FromSeconds(4));
            ReplaceGoneBroker();
        }

        _machines.Require(false, () => $"the advice does not heal the cluster: {run.Cluster.Describe()}");
    }

    public bool IsSafeToStop(SimulatedBroker node) =>
        Run(async client => StopCheck.Check(await client.ReadStatusAsync(new() { ConfirmsVoters = true }), node.Id))
            is { IsSafe: true };

    /// <summary>The topics take a record and serve all of theirs, without any repair.</summary>
    public void RequireService(IEnumerable<WrittenTopic> topics, string claim)
    {
        foreach ((string name, Func<bool> isServed) in
            topics.Select(static topic => (topic.Name, topic.Audit())).ToList())
        {
            _machines.Require(
                _machines.RunUntil(isServed, TimeSpan.FromSeconds(20)),
                () => $"{claim}, but {name} cannot be written and read: {run.Cluster.Describe()}");
        }
    }

    private void ReplaceGoneBroker()
    {
        if (_gone is var (node, replace) && run.Users.Topics.All(topic =>
            run.Cluster.Newest(topic.Name, 0) is { } state
            && (state.Replicas is [var only] ? only.Value == node.Id || state.HasLeader
                : state.HasLeader && state.Leader.Value != node.Id)))
        {
            _gone = null;
            replace();
        }
    }

    private T? Run<T>(Func<Operations.ClusterClient, Task<T>> command)
        where T : class =>
        new SimulatedTools(run.World, _machine, new Findings(run.World)).Run(run.Cluster, command);

    private IEnumerable<HealthFinding> Why(WrittenTopic topic)
    {
        Diagnosis? why = Run(client => new Diagnoser(client).PartitionAsync(topic.Name, 0));
        if (why?.Findings.All(static finding => finding.Severity == Severity.Info) == true)
        {
            RequireService([topic], "nothing is said to be wrong");
        }

        return why?.Findings ?? [];
    }

    private void Check(HealthFinding finding, HashSet<int> down)
    {
        _machines.Tell($"{finding.Code}: {finding.Summary} / {finding.Cause} / {finding.NextStep}");
        IReadOnlyList<Remedy> steps = finding.Remedies;
        _machines.Require(
            steps is [{ Loses: null }, ..]
            && steps.SkipWhile(static step => step.Loses is null).All(static step => step.Loses is not null),
            () => $"{finding.Code} has no step that loses nothing, or not before the others");
        // A node that is starting has not opened its port yet, and one step says "if it does not run".
        _machines.Require(
            steps is not [{ Kind: RemedyKind.StartNode, Nodes: [int id] } start, ..]
            || down.Contains(id)
            || !_faults.ContainsKey(id)
            || start.Text.Contains("if it does not run", StringComparison.Ordinal),
            () => $"{finding.Code} says to start a node that runs");
    }

    /// <summary>Whoever has just started or repaired a node waits for it, rather than to give it up.</summary>
    private void Follow(HealthFinding finding) => _ = finding.Remedies.Any(step =>
        Take(step) || step.Nodes.Any(id => _actedAt.TryGetValue(id, out var at) && run.World.Now - at < Patience));

    /// <summary>False if the step changes nothing.</summary>
    private bool Take(Remedy step)
    {
        SimulatedBroker[] nodes = step.Nodes.Count > 0
            ? [.. step.Nodes.Select(id => _machines[id])]
            : [.. _machines.All.Where(static node => node.IsController || node.Place.UsesZooKeeper)];
        switch (step.Kind)
        {
            case RemedyKind.Wait:
                return true;
            case RemedyKind.ReplaceVoter:
                ReplaceVoter(nodes[0]);
                return true;
            case RemedyKind.ElectUncleanly:
                new AdvisedElection(run, _admin, _gone?.Node).Run(step);
                return true;
            default:
                return Look(nodes, step.Kind);
        }
    }

    private bool Look(IEnumerable<SimulatedBroker> nodes, params RemedyKind[] kinds)
    {
        bool hasActed = false;
        foreach (SimulatedBroker node in nodes)
        {
            if (_faults.TryGetValue(node.Id, out var fault) && fault.Cures.Intersect(kinds).Any())
            {
                _machines.Tell($"the fault of node {node.Id} is repaired");
                _faults.Remove(node.Id);
                fault.Repair();
            }
            else if (!node.Node.IsRunning && node != _gone?.Node && kinds.Contains(RemedyKind.StartNode))
            {
                _machines.Start(node);
            }
            else
            {
                continue;
            }

            (hasActed, _actedAt[node.Id]) = (true, run.World.Now);
        }

        return hasActed;
    }

    private void ReplaceVoter(SimulatedBroker node)
    {
        string? lost = Run(static client => client.ReadStatusAsync())?.Quorum?.Voters
            .FirstOrDefault(voter => voter.Id == node.Id)?.LostDirectoryId;
        if (!Uuid.TryParse(lost, out Uuid directory))
        {
            return;
        }

        _machines.Tell($"voter {node.Id} is removed and added");
        SimulatedBroker broker = run.Cluster.Brokers.First(static simulatedBroker => simulatedBroker.IsReady);
        RemoveRaftVoterRequest remove =
            new() { ClusterId = SimulatedBroker.ClusterId, VoterId = node.Id, VoterDirectoryId = directory };
        Assert.Equal(0, _admin.Ask<RemoveRaftVoterResponse>(broker, remove, 0).ErrorCode);
        AddRaftVoterRequest add = new()
        {
            ClusterId = SimulatedBroker.ClusterId,
            TimeoutMs = 10_000,
            VoterId = node.Id,
            VoterDirectoryId = LogDirectories.ReadMeta(node.Node.Disk, Volumes.MetadataPathOf(node))!.DirectoryId,
            Listeners = [new() { Name = "CONTROLLER", Host = $"{node.Node.Address}", Port = 9093 }],
        };
        Assert.Equal(0, _admin.Ask<AddRaftVoterResponse>(broker, add, 0).ErrorCode);
    }
}
