using Barnabas.Operations;

namespace Barnabas.Cli.Tests;

/// <summary>The decisions of the Helm chart's init container and operator. tests/Helm runs them in pods.</summary>
public sealed class KubernetesTests
{
    private const ClaimState Empty = ClaimState.Empty;
    private const ClaimState Member = ClaimState.Member;

    [Fact]
    public void Only_the_first_controller_forms_a_cluster_and_only_if_all_volumes_are_empty()
    {
        NodePool empty = Pool(3, 3, Empty, Empty, Empty);
        Assert.Null(VolumeRules.ReasonToWait(Release(empty), empty, 0));
        Assert.NotNull(VolumeRules.ReasonToWait(Release(empty), empty, 1));
        Assert.NotNull(VolumeRules.ReasonToWait(Release(empty), empty with { IsController = false }, 0));
        foreach (NodePool pool in (NodePool[])[Pool(3, 3, Empty, Empty), Pool(3, 3, Empty, Empty, ClaimState.Unknown)])
        {
            Assert.EndsWith("k-2", VolumeRules.ReasonToWait(Release(pool), pool, 0), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Nodes_are_restored_when_all_volumes_are_empty_and_start_when_all_are_restored()
    {
        const ClaimState Restored = ClaimState.Restored;
        Assert.NotNull(VolumeRules.ReasonToAwaitVolumes(Release(Pool(3, 3, Restored, Empty))));
        ReleaseState halfway = Release(Pool(3, 3, Restored, Empty, Restored));
        Assert.Null(VolumeRules.ReasonToAwaitVolumes(halfway));
        Assert.False(VolumeRules.HasStarted(halfway));
        Assert.EndsWith(": k-1", VolumeRules.ReasonToAwaitRestores(halfway), StringComparison.Ordinal);
        Assert.Null(VolumeRules.ReasonToAwaitRestores(Release(Pool(3, 3, Restored, Restored, Restored))));
        ReleaseState started = Release(Pool(3, 3, Restored, ClaimState.Joined));
        Assert.True(VolumeRules.HasStarted(started));
        Assert.Null(VolumeRules.ReasonToAwaitRestores(started));
    }

    [Fact]
    public void An_empty_volume_joins_the_cluster_of_any_claim() =>
        Assert.Equal("id", VolumeRules.ClusterId(Release(Pool(1, 1, Empty, Empty, Member)), null, "combined"));

    [Theory]
    [InlineData("other", "combined")]
    [InlineData("id", "dedicated")]
    public void Another_cluster_or_layout_is_refused(string stored, string layout) =>
        Assert.Throws<CommandFailure>(() => VolumeRules.ClusterId(Release(Pool(1, 1, Member)), stored, layout));

    [Fact]
    public void A_rollout_takes_the_active_controller_last() =>
        Assert.Equal((RolloutAction.Evict, 1), Next(Outdated(Pool(3, 3), 1, 2), Cluster(3) with { Controller = 2 }));

    [Fact]
    public void A_rollout_does_not_stop_a_node_that_is_needed()
    {
        NodePool pool = Outdated(Pool(3, 3), 0, 1, 2);
        Assert.Equal(RolloutAction.Wait, Next(Outdated(Pool(3, 3), 0), Cluster(3, 0)).Action);
        Assert.Equal(RolloutAction.Wait, Next(pool, null).Action);
        Assert.Equal(RolloutAction.Wait, Next(pool, Cluster(3) with { Quorum = null }).Action);
        Assert.Equal(RolloutAction.Wait, Next(WithPod(pool, 2, PodPhase.Terminating, true), Cluster(3)).Action);
    }

    [Fact]
    public void A_broken_node_halts_the_rollout_until_its_values_are_replaced()
    {
        NodePool pool = Outdated(Pool(5, 5), 0, 1, 2, 3);
        Assert.Equal(RolloutAction.Wait, Next(WithPod(pool, 4, PodPhase.Stopped, false), Cluster(5)).Action);
        Assert.Equal((RolloutAction.Delete, 4), Next(WithPod(pool, 4, PodPhase.Stopped, true), Cluster(5)));
    }

    [Fact]
    public void A_node_is_drained_then_stopped_then_unregistered()
    {
        NodePool stopped = Pool(3, 3, Member, Member, Member, ClaimState.Removed);
        Assert.Equal(RolloutAction.Drain, Next(Pool(4, 3), Cluster(4, 1, 2, 3)).Action);
        Assert.Equal((RolloutAction.Shrink, 3), Next(Pool(4, 3), Cluster(4, 0, 1, 2)));
        Assert.Equal((RolloutAction.Unregister, 3), Next(stopped, Cluster(4, 0, 1, 2)));
        Assert.Equal((RolloutAction.Grow, 3), Next(stopped, Cluster(4, 3)));
        Assert.Equal(RolloutAction.Done, Next(stopped, Cluster(3, 0, 1, 2)).Action);
    }

    [Fact]
    public void A_reinstall_with_fewer_replicas_starts_all_members() =>
        Assert.Equal((RolloutAction.Grow, 3), Next(Pool(1, 3, Member, Member, Member, Member), null));

    [Fact]
    public void A_quorum_does_not_start_to_shrink_to_one_voter() =>
        Assert.Equal(RolloutAction.Wait, Next(Pool(3, 1), Cluster(3)).Action);

    [Fact]
    public void A_grown_cluster_adds_replicas_then_restarts_then_raises_the_minimums()
    {
        Assert.Equal(RolloutAction.Replicate, Next(Outdated(GrownFrom(1), 0), Cluster(3, 0)).Action);
        Assert.Equal(RolloutAction.Replicate, Next(GrownFrom(2), Cluster(3, 0, 1)).Action);
        Assert.Equal((RolloutAction.Evict, 0), Next(Outdated(GrownFrom(1), 0), Cluster(3, 0, 1, 2)));
        Assert.Equal(RolloutAction.Settle, Next(GrownFrom(1), Cluster(3, 0, 1, 2)).Action);
    }

    [Fact]
    public void A_factor_that_the_user_has_chosen_is_kept()
    {
        Assert.Equal(RolloutAction.Done, Next(GrownFrom(3), Cluster(3, 0)).Action);
        Assert.Equal(RolloutAction.Settle, Next(GrownFrom(null), Cluster(3, 0)).Action);
        Assert.Equal(2, Goal(GrownFrom(1), new TopicSpec("t", [], ReplicationFactor: 2)).FactorOf("t"));
        Assert.Equal(3, Goal(GrownFrom(3), new TopicSpec("t", [], ReplicationFactor: 5)).FactorOf("t"));
    }

    private static ReplicationGoal Goal(NodePool pool, params TopicSpec[] topics) =>
        new(pool, new(3, 2, [], []), topics);

    private static NodePool GrownFrom(int? factor) => Pool(3, 3) with
    {
        Claims = new Dictionary<int, VolumeClaim> { [0] = new("data-k-0", Member) { Factor = factor } },
    };

    private static (RolloutAction Action, int Ordinal) Next(NodePool pool, ClusterStatus? cluster)
    {
        RolloutStep step = new RolloutPlanner(Release(pool), cluster, Goal(pool), allowsDowntime: false).Next();
        return (step.Action, step.Ordinal);
    }

    private static ReleaseState Release(NodePool pool) => new([pool], [.. pool.Claims.Values]);

    private static NodePool Pool(int replicas, int wanted, params ClaimState[] claims) =>
        new("k", 0, IsBroker: true, IsController: true, replicas, wanted)
        {
            Pods = Enumerable.Range(0, replicas)
                .ToDictionary(
                    static number => number, static number => new NodePod($"k-{number}", "", PodPhase.Ready, false)),
            Claims = claims.Index().ToDictionary(static entry => entry.Index, static entry =>
                new VolumeClaim($"data-k-{entry.Index}", entry.Item, entry.Item == Member ? "id" : null, "combined")
                {
                    Factor = 3,
                }),
        };

    private static NodePool Outdated(NodePool pool, params int[] ordinals) =>
        ordinals.Aggregate(pool, static (changed, ordinal) => WithPod(changed, ordinal, PodPhase.Ready, true));

    private static NodePool WithPod(NodePool pool, int ordinal, PodPhase phase, bool isOutdated) => pool with
    {
        Pods = new Dictionary<int, NodePod>(pool.Pods) { [ordinal] = new($"k-{ordinal}", "", phase, isOutdated) },
    };

    /// <param name="replicas">Of its only partition; none for a cluster without topics.</param>
    private static ClusterStatus Cluster(int nodes, params int[] replicas)
    {
        int[] ids = [.. Enumerable.Range(0, nodes)];
        ReplicaStatus[] inSync = [.. replicas.Select(static id => new ReplicaStatus(id, true))];
        return new(
            "id",
            DateTimeOffset.UnixEpoch,
            [.. ids.Select(static id => new BrokerStatus(id, null, null, BrokerState.Up))],
            replicas.Length == 0 ? [] : [new("t", false, [new("t", 0, replicas[0], 0, inSync)])])
        {
            Quorum = new(0, 1, 0, [.. ids.Select(static id => new VoterStatus(id, null, 0, 0, 0))]),
        };
    }
}
