using Barnabas.Protocol;
using static Barnabas.Operations.Tests.Clusters;

namespace Barnabas.Operations.Tests;

/// <summary>What a broker reports of its own disks and logs is named, in place of a guess.</summary>
public sealed class StorageTroubleTests
{
    private static readonly UnwritableDirectory Full = new("/data", "Log directory /data is full", WriteFault.Full);

    [Theory]
    [InlineData(BrokerState.Up, false)]
    [InlineData(BrokerState.Up, true)]
    [InlineData(BrokerState.Fenced, false)]
    [InlineData(BrokerState.Unreachable, true)]
    public void Each_finding_about_a_broker_that_cannot_write_names_its_disk(BrokerState state, bool hangs)
    {
        string reason = $"Log directory /data {(hangs ? "hangs" : "is full")}";
        ClusterStatus cluster = WithReplica(new(3, false) { Bytes = 1, Directory = "/data" }, 1, 2, 3)
            .WithBroker(3, broker => broker with
            {
                State = state,
                Failure = "timed out",
                ControllerProblem = "all voters answer and have not agreed on a leader",
                Problems = [reason],
                UnwritableDirectories = [new("/data", reason, hangs ? WriteFault.Hangs : WriteFault.Full)],
            });
        VoterStatus[] voters = [.. cluster.Quorum!.Voters.Take(2), new(3, null, 9, 60_000, null)];
        cluster = cluster with { Quorum = cluster.Quorum with { Voters = voters } };
        HealthFinding[] findings = [.. ClusterHealth.Check(cluster).Findings, .. Why(cluster)];
        Assert.Superset(
            new HashSet<string> { "disk-unwritable", "voter-down", "partition-under-replicated" },
            findings.Select(static finding => finding.Code).ToHashSet());
        Assert.All(findings, finding =>
        {
            Assert.Contains(reason, finding.Cause);
            Assert.StartsWith(hangs ? "Check the disk of broker 3" : "Make room on the disk", finding.NextStep);
        });
    }

    [Theory]
    [InlineData("full", "broker 3 reports: Log directory /data is full")]
    [InlineData("offline", "log directory /data of broker 3 is offline")]
    [InlineData("recovering", "broker 3 is still recovering its log")]
    public void A_leader_with_trouble_is_not_shown_as_well(string trouble, string cause)
    {
        ReplicaStatus replica = trouble == "full" ? new(3, true) { Bytes = 1, Directory = "/data" } : new(3, true);
        ClusterStatus cluster = WithReplica(replica, 3).WithBroker(3, broker => trouble switch
        {
            "full" => broker with { UnwritableDirectories = [Full] },
            "offline" => broker with { Disks = [broker.Disks[0] with { IsOnline = false }] },
            _ => broker with { LogsInRecovery = 4 },
        });
        Assert.Equal(cause, Assert.Single(Why(cluster)).Cause);
        Assert.Contains(
            ClusterHealth.Check(cluster).Findings,
            finding => finding.Code == "partition-leader-impaired" && finding.Cause == cause);
    }

    [Fact]
    public void A_replica_in_another_directory_than_the_full_one_has_no_trouble()
    {
        ClusterStatus cluster = WithReplica(new(3, true) { Bytes = 1, Directory = "/more" }, 3).WithBroker(
            3, static broker => broker with { UnwritableDirectories = [Full] });
        Assert.Empty(Why(cluster));
    }

    [Fact]
    public void A_partition_that_its_coordinator_cannot_load_is_not_shown_as_well()
    {
        ReportedReason reason = new(1, ReasonCodes.CoordinatorFailed, "damaged") { OtherTopic = "t", Count = 0 };
        ClusterStatus cluster =
            Of(3, Partition("t", 0, 1, 1)).WithBroker(1, status => status with { Reasons = [reason] });
        Assert.Equal(reason.Code, Assert.Single(Why(cluster)).Code);
    }

    /// <summary>One partition, whose last replica is the given one.</summary>
    private static ClusterStatus WithReplica(ReplicaStatus last, params int[] replicas) =>
        Of(3, Partition("t", 0, 1, replicas))
            .WithPartitions(status => status with { Replicas = [.. status.Replicas.SkipLast(1), last] });

    private static IReadOnlyList<HealthFinding> Why(ClusterStatus cluster) => PartitionDiagnosis.Of(
        cluster.Partitions().Single(),
        new(cluster, null, [new Dictionary<int, DescribeClusterResponse>()], new OpenTransactions([], null))).Findings;
}
