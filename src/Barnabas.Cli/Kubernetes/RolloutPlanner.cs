using Barnabas.Operations;

namespace Barnabas.Cli;

/// <summary>
/// Chooses the next step towards the chart's values. It keeps no state, so the operator can be restarted at any
/// point. Pure.
/// </summary>
/// <param name="cluster">Null if no broker answers.</param>
internal sealed class RolloutPlanner(
    ReleaseState release, ClusterStatus? cluster, ReplicationGoal goal, bool allowsDowntime)
{
    private IEnumerable<(NodePool Pool, int Ordinal, NodePod Pod)> Outdated => release.Pools
        .SelectMany(static pool => pool.Pods.Select(pod => (Pool: pool, Ordinal: pod.Key, Pod: pod.Value)))
        .Where(static item => item.Pod is { IsOutdated: true, Phase: not PodPhase.Terminating })
        .OrderBy(item => item.Pool.FirstId + item.Ordinal == cluster?.Controller)
        .ThenByDescending(static item => item.Ordinal);

    public RolloutStep Next() =>
        Grow() ?? ReplaceStopped() ?? AwaitPods() ?? AwaitCluster() ?? ReplaceUnready() ?? Unregister()
        ?? AwaitNodes() ?? Shrink() ?? Replicate() ?? Roll() ?? Settle() ?? Admit()
        ?? new(RolloutAction.Done, "All nodes are up to date");

    private static RolloutStep Wait(string reason) => new(RolloutAction.Wait, $"Waiting: {reason}");

    private static RolloutStep Restart(RolloutAction action, NodePool pool, int ordinal) =>
        new(action, $"Restarting {pool.PodName(ordinal)}", pool, ordinal);

    private static RolloutStep GrowTo(NodePool pool, int ordinal) =>
        new(RolloutAction.Grow, $"Scaling {pool.Name} up to {ordinal + 1}", pool, ordinal);

    /// <summary>After a reinstall with fewer replicas, the surplus nodes must run to be drained.</summary>
    private RolloutStep? Grow() => release.Pools
        .Select(static pool => GrowTo(pool, pool.Claims
            .Where(static claim => claim.Value.State is ClaimState.Joined or ClaimState.Member)
            .Select(static claim => claim.Key).Append(pool.Wanted - 1).Max()))
        .FirstOrDefault(static step => step.Ordinal >= step.Pool!.Replicas);

    private RolloutStep? ReplaceStopped() => Outdated
        .Where(item => allowsDowntime || item.Pod.Phase == PodPhase.Stopped)
        .Select(static item => Restart(RolloutAction.Delete, item.Pool, item.Ordinal))
        .FirstOrDefault();

    /// <summary>The cluster still counts on a node that is about to stop.</summary>
    private RolloutStep? AwaitPods() => release.Pools
        .SelectMany(static pool => Enumerable.Range(0, pool.Replicas).Union(pool.Pods.Keys)
            .Where(item => item >= pool.Replicas
                || pool.Pods.GetValueOrDefault(item)?.Phase is null or PodPhase.Terminating)
            .Select(item => Wait($"{pool.PodName(item)} is being stopped or created")))
        .FirstOrDefault();

    /// <summary>While no broker serves, a restart disturbs nobody, and may bring the values that repair it.</summary>
    private RolloutStep? AwaitCluster()
    {
        if (cluster?.Quorum is not null)
        {
            return null;
        }

        bool isServing = cluster?.Brokers.Any(static broker => broker.State == BrokerState.Up) == true
            || release.Pools.Any(static pool =>
                pool.IsBroker && pool.Pods.Values.Any(static pod => pod.Phase == PodPhase.Ready));
        return Outdated.Where(_ => !isServing)
            .Select(static item => Restart(RolloutAction.Delete, item.Pool, item.Ordinal)).FirstOrDefault()
            ?? Wait($"the quorum cannot be read{(cluster?.ControllerProblem is { } why ? $"; {why}" : "")}");
    }

    private RolloutStep? ReplaceUnready() => Outdated
        .Where(item => item.Pod.Phase == PodPhase.Starting && Obstacle(item.Pool, item.Ordinal) is null)
        .Select(static item => Restart(RolloutAction.Delete, item.Pool, item.Ordinal)).FirstOrDefault();

    private RolloutStep? Unregister()
    {
        foreach (NodePool pool in release.Pools)
        {
            foreach (int ordinal in pool.Claims.Keys.Where(key =>
                key >= pool.Replicas && pool.Claims[key].State == ClaimState.Removed && IsMember(pool.FirstId + key)))
            {
                // A topic may have been created between the last check and the stop.
                return HasReplicas(pool.FirstId + ordinal)
                    ? GrowTo(pool, ordinal)
                    : new(RolloutAction.Unregister, $"Unregistering node {pool.FirstId + ordinal}", pool, ordinal);
            }
        }

        return null;
    }

    /// <summary>So values that break a node stop the rollout at the first one.</summary>
    private RolloutStep? AwaitNodes() => release.Pools
        .SelectMany(pool => Enumerable.Range(0, pool.Wanted).Where(item => !pool.Pods[item].IsOutdated)
            .Select(item => FindObstacle(pool, item) is { } problem ? Wait($"{pool.PodName(item)} {problem}") : null))
        .FirstOrDefault(static step => step is not null);

    private string? FindObstacle(NodePool pool, int ordinal)
    {
        int id = pool.FirstId + ordinal;
        return pool.Pods[ordinal].Phase != PodPhase.Ready
            || (pool.IsBroker && cluster!.FindBroker(id)?.State != BrokerState.Up) ? "is not ready"
            : pool.IsController && !cluster!.Quorum!.Voters.Any(voter => voter.Id == id && voter.IsHealthy)
                ? "is not a voter in sync"
            : cluster!.Partitions().Any(partition => partition.FindReplica(id) is { IsInSync: false, IsAdding: false })
                ? "has replicas that are not in sync"
            : null;
    }

    private RolloutStep? Shrink()
    {
        if (release.Pools.FirstOrDefault(static candidate => candidate.Replicas > candidate.Wanted) is not { } pool)
        {
            return null;
        }

        int last = pool.Replicas - 1;
        return pool is { IsController: true, Wanted: 1 } && cluster!.Quorum!.Voters.Count > 1
            ? Wait("a quorum cannot shrink to one voter. Raise the replicas again")
            : Enumerable.Range(pool.FirstId + pool.Wanted, pool.Replicas - pool.Wanted).Any(HasReplicas)
                ? new(RolloutAction.Drain, $"Draining {pool.Name} down to {pool.Wanted}", pool)
            : Obstacle(pool, last) is { } obstacle ? Wait(obstacle)
            : new(RolloutAction.Shrink, $"Stopping {pool.PodName(last)}", pool, last);
    }

    /// <summary>Before the restarts, which are not safe with too few replicas.</summary>
    private RolloutStep? Replicate() => cluster!.Topics.Any(goal.LacksReplicas)
        ? new(RolloutAction.Replicate, "Raising replication factors", goal.Brokers)
        : null;

    /// <summary>After the restarts, because until then new topics can get the former defaults.</summary>
    private RolloutStep? Settle() =>
        goal.IsOpen ? new(RolloutAction.Settle, "Checking min.insync.replicas", goal.Brokers) : null;

    private RolloutStep? Roll() => Outdated
        .Select(item => Obstacle(item.Pool, item.Ordinal) is { } obstacle
            ? Wait(obstacle)
            : Restart(RolloutAction.Evict, item.Pool, item.Ordinal))
        .OrderBy(static step => step.Action == RolloutAction.Wait).FirstOrDefault();

    private RolloutStep? Admit() => release.Pools
        .Where(static pool => pool.Claims.Values.Any(static claim => claim.State == ClaimState.Joined))
        .Select(static pool => new RolloutStep(RolloutAction.Admit, $"Admitting the new nodes of {pool.Name}", pool))
        .FirstOrDefault();

    private string? Obstacle(NodePool pool, int ordinal) =>
        IsMember(pool.FirstId + ordinal) && StopCheck.Check(cluster!, pool.FirstId + ordinal).Findings
            .FirstOrDefault(static finding => finding.Severity != Severity.Info) is { } finding
            ? $"{pool.PodName(ordinal)} is not safe to stop. {finding.Summary}; {finding.Cause}"
            : null;

    private bool IsMember(int id) =>
        cluster!.FindBroker(id) is not null || cluster.Quorum!.Voters.Any(voter => voter.Id == id);

    private bool HasReplicas(int id) => cluster!.Partitions().Any(partition => partition.FindReplica(id) is not null);
}
