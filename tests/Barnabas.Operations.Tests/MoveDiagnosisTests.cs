using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Protocol;
using static Barnabas.Operations.Tests.Clusters;

namespace Barnabas.Operations.Tests;

/// <summary>What <c>health</c> and <c>why</c> say during a reassignment.</summary>
public sealed class MoveDiagnosisTests
{
    private static readonly ClusterStatus Moving = Of(4, Partition("t", 0, 1, 1, 2, 3)).WithPartitions(
        static status => status with { Replicas = [.. status.Replicas, new(4, false) { IsAdding = true }] });

    [Theory]
    [InlineData(BrokerState.Down, "broker 4 is down")]
    [InlineData(BrokerState.Fenced, "broker 4 is fenced")]
    [InlineData(BrokerState.Unreachable, "broker 4 does not answer")]
    public void A_copy_to_a_broker_that_does_not_serve_is_a_warning(BrokerState state, string cause) => Assert.All(
        Reports(Moving.WithBroker(4, broker => broker with { State = state })),
        findings => Assert.Single(
            findings, finding =>
                (finding.Code, finding.Severity, finding.Cause) == ("reassignment-stalled", Severity.Warning, cause)));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_copy_that_has_no_log_yet_is_no_warning(bool reportsReasons) => Assert.All(
        Reports(Moving.WithBroker(4, broker => broker with { ReportsReasons = reportsReasons })),
        static findings => Assert.DoesNotContain(findings, static finding => finding.Severity > Severity.Info));

    [Fact]
    public void A_partial_copy_does_not_count_as_complete_while_its_source_is_down()
    {
        ClusterStatus before = Of(3, Partition("t", 0, 1000, 3));
        MoveSchedule schedule = new(DrainPlanner.Plan(before, [3], new()));
        schedule.Started(schedule.Due(), TimeSpan.Zero);
        ClusterStatus copying = before.During([.. schedule.Running], copied: 250);
        ClusterStatus down = copying.Without(3);
        foreach ((int minute, ClusterStatus cluster) in new[] { copying, down, copying }.Index())
        {
            schedule.Observe(cluster, TimeSpan.FromMinutes(minute));
            MoveProgress progress = schedule.Progress(TimeSpan.FromMinutes(minute));
            Assert.Equal((250L, minute == 1), (progress.BytesDone, progress.Stalled.Count > 0));
        }

        Assert.Contains(
            ClusterHealth.Check(down).Findings, static finding =>
                finding.Cause == "250 B of an unknown total are copied");
        PartitionEvidence evidence = new(down, null, [new Dictionary<int, DescribeClusterResponse>()], new([], null));
        Assert.Equal("1 partition, at least 250 B without replication", PartitionDiagnosis.OfTopic(evidence).Facts[0]);
    }

    [Fact]
    public void Without_the_list_of_reassignments_a_missing_replica_may_be_a_new_one() => Assert.Contains(
        ClusterHealth.Check(Moving.Without(2) with { KnowsReassignments = false }).Findings,
        static finding => finding.Summary == "Under-replicated, or being reassigned: partition t-0");

    [Theory]
    [InlineData(false, true, true, true, false)] // It begins between the two requests.
    [InlineData(false, true, false, false, false)] // It is over before they are repeated.
    [InlineData(true, false, false, false, false)] // It ends between them.
    [InlineData(false, true, false, true, true)] // There is no move.
    public async Task A_move_that_begins_or_ends_during_the_check_is_no_under_replication(
        bool isListed, bool isAssigned, bool isListedLater, bool isAssignedLater, bool expected)
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new());
        await cluster.CreateTopicAsync(new NewTopic("t") { Assignment = [[1]] });
        AdminOptions options = AdminOptions.From(cluster.ClientProperties);
        foreach (bool confirms in (bool[])[false, true])
        {
            await using ClusterClient client = new(
                options,
                new MovingLink(new NodeLink(options), [isListed, isListedLater], [isAssigned, isAssignedLater]));
            ClusterStatus status =
                await client.ReadStatusAsync(new() { ConfirmsReplicas = confirms, Timeout = TimeSpan.FromMinutes(2) });
            Assert.Equal(expected || !confirms,
                status.Partitions().Single(partition => partition.Topic == "t").IsUnderReplicated);
        }
    }

    [Fact]
    public async Task Under_replication_is_uncertain_while_the_broker_lags_behind_the_controller()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new());
        await cluster.CreateTopicAsync(new NewTopic("t") { Assignment = [[1]] });
        AdminOptions options = AdminOptions.From(cluster.ClientProperties);
        foreach (bool lags in (bool[])[false, true])
        {
            await using ClusterClient client = new(
                options,
                new MovingLink(new NodeLink(options), [false, false], [true, true], lags ? long.MaxValue : 1));
            StatusScope scope = new() { Topics = ["t"], ConfirmsReplicas = true, Timeout = TimeSpan.FromMinutes(2) };
            Assert.All(Reports(await client.ReadStatusAsync(scope)), findings => Assert.Equal(
                lags, findings.Any(
                    static finding => finding.Cause.EndsWith("may be outdated", StringComparison.Ordinal))));
        }
    }

    [Fact]
    public async Task A_new_replica_counts_towards_a_minimum_above_the_replication_factor()
    {
        await using EmbeddedCluster cluster = await EmbeddedCluster.StartAsync(new() { Nodes = 1 });
        await cluster.CreateTopicAsync(
            new NewTopic("t") { Configs = new Dictionary<string, string> { ["min.insync.replicas"] = "2" } });
        AdminOptions options = AdminOptions.From(cluster.ClientProperties);
        await using ClusterClient client = new(options, new MovingLink(new NodeLink(options), [true], [true]));
        Assert.All(
            Reports(await client.ReadStatusAsync(new() { Topics = ["t"], Timeout = TimeSpan.FromMinutes(2) })),
            static findings => Assert.Single(findings, static finding => finding.Code == "partition-below-minimum"));
    }

    private static IReadOnlyList<HealthFinding>[] Reports(ClusterStatus cluster)
    {
        PartitionEvidence evidence =
            new(cluster, null, [new Dictionary<int, DescribeClusterResponse>()], new OpenTransactions([], null));
        return
        [
            ClusterHealth.Check(cluster).Findings,
            PartitionDiagnosis.OfTopic(evidence).Findings,
            PartitionDiagnosis.Of(cluster.Partitions().Single(), evidence).Findings,
        ];
    }

    /// <summary>Adds a replica on broker 2 to the first responses, to the later ones, or to both.</summary>
    private sealed class MovingLink(INodeLink link, bool[] listed, bool[] assigned, long? committed = null) : INodeLink
    {
        private int _lists;
        private int _assignments;

        public async Task<T> SendAsync<T>(
            BrokerInfo node,
            Func<BrokerVersions, IApiMessage> request,
            ConnectionPurpose purpose,
            CancellationToken cancellation)
            where T : class, IMessage<T>, new()
        {
            T response = await link.SendAsync<T>(node, request, purpose, cancellation);
            if (response is MetadataResponse metadata && assigned[Math.Min(1, _assignments++)])
            {
                metadata.Topics.Single(static topic => topic.Name == "t").Partitions[0].ReplicaNodes = [1, 2];
            }
            else if (response is DescribeQuorumResponse { Topics: [var log] } && committed is { } mark)
            {
                log.Partitions[0].HighWatermark = mark;
            }
            else if (response is ListPartitionReassignmentsResponse moves && listed[Math.Min(1, _lists++)])
            {
                // A move that the broker no longer knows has removed the replica.
                List<int> adding = assigned[0] ? [2] : [];
                List<int> removing = assigned[0] ? [] : [2];
                moves.Topics.Add(new()
                {
                    Name = "t",
                    Partitions = [new() { Replicas = [1, 2], AddingReplicas = adding, RemovingReplicas = removing }],
                });
            }

            return response;
        }

        public PortState PortAt(BrokerAddress address) => link.PortAt(address);

        public ValueTask DisposeAsync() => link.DisposeAsync();
    }
}
