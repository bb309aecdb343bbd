using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Operations;

namespace Barnabas.Cli;

/// <summary>Carries out the steps of <see cref="RolloutPlanner"/>, and applies the topics and users.</summary>
internal sealed class ClusterOperator(ReleaseObjects objects, OperatorSpec spec, RetryLoop loop)
{
    private readonly DeclaredEntities _entities = new(spec);
    private readonly MoveOptions _moves = new()
    {
        BytesPerSecond = MoveCommand.ParseRate(spec.Throttle),
        FollowsLatency = true,
        IgnoresRacks = spec.IgnoreRacks,
    };

    /// <summary>Makes one step. Returns true if the cluster matches the values.</summary>
    public async Task<bool> TryAsync(CancellationToken cancellation)
    {
        ReleaseState release = await objects.ReadAsync(withPods: true, cancellation).ConfigureAwait(false);
        if (!release.IsComplete || release.Pools.Any(pool => pool.Revision != spec.Revision))
        {
            return loop.Wait("Waiting for the StatefulSets of these values");
        }

        await using ClusterClient client = new(AdminOptions.From(spec.Access.ClientKeys(release)));
        ClusterStatus? status = null;
        string problem = "";
        try
        {
            status = await client.ReadStatusAsync(new() { ConfirmsVoters = true }, cancellation).ConfigureAwait(false);
        }
        catch (KafkaException failure)
        {
            problem = $"; {failure.Message}";
        }

        NodePool brokers = release.Pools.First(static pool => pool.IsBroker);
        ReplicationGoal goal = new(brokers, spec.Replication, spec.Topics);
        RolloutStep step = new RolloutPlanner(release, status, goal, spec.AllowDowntime).Next();
        // Not before all brokers are known, so that new topics are spread over them; but also while a rollout waits.
        if (step.Action is RolloutAction.Wait or RolloutAction.Done && status?.Quorum is not null
            && Enumerable.Range(brokers.FirstId, brokers.Wanted).All(id => status.FindBroker(id) is not null))
        {
            problem = await _entities.ApplyAsync(client.Admin, status, cancellation).ConfigureAwait(false);
        }

        loop.Log(step.Text + problem);
        await ExecuteAsync(step, client, status, goal, cancellation).ConfigureAwait(false);
        return step.Action == RolloutAction.Done && problem.Length == 0;
    }

    private static async Task UnregisterAsync(
        KafkaAdmin admin, ClusterStatus status, NodePool pool, int id, CancellationToken cancellation)
    {
        if (pool.IsController)
        {
            QuorumDescription quorum = await admin.DescribeMetadataQuorumAsync(cancellation).ConfigureAwait(false);
            foreach (QuorumReplica voter in quorum.Voters.Where(replica => replica.NodeId == id))
            {
                await admin.RemoveRaftVoterAsync(new(id, voter.DirectoryId), cancellation).ConfigureAwait(false);
            }

            try
            {
                await admin.UnregisterControllerAsync(id, cancellation).ConfigureAwait(false);
            }
            catch (KafkaException failure) when (
                failure.ErrorCode is ErrorCode.ControllerIdNotRegistered or ErrorCode.UnsupportedVersion)
            {
                // An earlier attempt has removed it, or this metadata.version keeps all registrations.
            }
        }

        if (status.FindBroker(id) is not null)
        {
            await admin.UnregisterBrokerAsync(id, cancellation).ConfigureAwait(false);
        }
    }

    private async Task ExecuteAsync(
        RolloutStep step,
        ClusterClient client,
        ClusterStatus? status,
        ReplicationGoal goal,
        CancellationToken cancellation)
    {
        if (step.Pool is not { } pool)
        {
            return;
        }

        await (step.Action switch
        {
            RolloutAction.Grow => objects.ScaleAsync(pool, step.Ordinal + 1, cancellation),
            RolloutAction.Delete => objects.RestartAsync(pool.Pods[step.Ordinal], evicts: false, cancellation),
            RolloutAction.Evict => objects.RestartAsync(pool.Pods[step.Ordinal], evicts: true, cancellation),
            RolloutAction.Drain => DrainAsync(client, status!, pool, cancellation),
            RolloutAction.Shrink => ShrinkAsync(pool, step.Ordinal, cancellation),
            RolloutAction.Unregister =>
                UnregisterAsync(client.Admin, status!, pool, pool.FirstId + step.Ordinal, cancellation),
            RolloutAction.Replicate => ReplicateAsync(client, status!, goal, cancellation),
            RolloutAction.Settle =>
                new InSyncMinimums(client.Admin, objects, goal, cancellation).SettleAsync(status!, spec.Replication),
            _ => AdmitAsync(client, status!, pool, cancellation),
        }).ConfigureAwait(false);
    }

    private async Task DrainAsync(
        ClusterClient client, ClusterStatus status, NodePool pool, CancellationToken cancellation)
    {
        int[] leaving = [.. Enumerable.Range(pool.FirstId + pool.Wanted, pool.Replicas - pool.Wanted)
            .Where(id => status.FindBroker(id) is not null)];
        MovePlan plan = DrainPlanner.Plan(status, leaving, _moves);
        IReadOnlyList<BlockedMove> left = plan.Blocked.Count > 0
            ? plan.Blocked
            : (await MoveAsync(client, plan, cancellation).ConfigureAwait(false)).Failed;
        await WaitIfBlockedAsync(left, cancellation).ConfigureAwait(false);
    }

    private async Task ReplicateAsync(
        ClusterClient client, ClusterStatus status, ReplicationGoal goal, CancellationToken cancellation)
    {
        MovePlan plan = ReplicationPlanner.Plan(status, goal.FactorOf, _moves);
        await new InSyncMinimums(client.Admin, objects, goal, cancellation).LowerAsync(status).ConfigureAwait(false);
        IReadOnlyList<BlockedMove> left = plan.Moves.Count == 0
            ? plan.Blocked
            : (await MoveAsync(client, plan, cancellation).ConfigureAwait(false)).Failed;
        await WaitIfBlockedAsync(left, cancellation).ConfigureAwait(false);
    }

    private async Task WaitIfBlockedAsync(IReadOnlyList<BlockedMove> left, CancellationToken cancellation)
    {
        if (ReportText.ByReason(left).FirstOrDefault() is { } blocked)
        {
            loop.Log($"Waiting: cannot move {blocked}");
            await Task.Delay(TimeSpan.FromSeconds(10), cancellation).ConfigureAwait(false);
        }
    }

    private async Task ShrinkAsync(NodePool pool, int ordinal, CancellationToken cancellation)
    {
        if (pool.Claims.GetValueOrDefault(ordinal) is { } claim)
        {
            await objects.RecordAsync(claim with { State = ClaimState.Removed }, cancellation).ConfigureAwait(false);
        }

        await objects.ScaleAsync(pool, ordinal, cancellation).ConfigureAwait(false);
    }

    private async Task AdmitAsync(
        ClusterClient client, ClusterStatus status, NodePool pool, CancellationToken cancellation)
    {
        if (spec.Balance && pool.IsBroker)
        {
            await MoveAsync(client, BalancePlanner.Plan(status, _moves), cancellation).ConfigureAwait(false);
        }

        foreach (VolumeClaim claim in pool.Claims.Values.Where(static claim => claim.State == ClaimState.Joined))
        {
            await objects.RecordAsync(claim with { State = ClaimState.Member }, cancellation).ConfigureAwait(false);
        }
    }

    private static async Task<MoveProgress> MoveAsync(
        ClusterClient client, MovePlan plan, CancellationToken cancellation)
    {
        MovePrinter printer = new(Console.Out, isJson: false, isTerminal: false, TimeProvider.System);
        printer.Plan(plan, isVerbose: false, isExecuted: true);
        MoveExecutor executor = new(client);
        MoveProgress end = await executor.ExecuteAsync(plan, printer.Progress, cancellation).ConfigureAwait(false);
        MovePrinter.Warn(executor.Cleanup!, new Messages(OutputFormat.Text));
        return end;
    }
}
