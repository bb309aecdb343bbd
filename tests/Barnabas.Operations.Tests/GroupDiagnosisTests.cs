using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;
using static Barnabas.Operations.Tests.Clusters;

namespace Barnabas.Operations.Tests;

public sealed class GroupDiagnosisTests
{
    private static readonly OpenTransactions None = new([], null);
    private static readonly TopicPartition[] Both = [new("t", 0), new("t", 1)];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_slow_member_that_takes_its_partitions_in_turns_falls_behind(bool hasCommittedBoth)
    {
        long[] second = hasCommittedBoth ? [0] : [];
        HealthFinding finding = Assert.Single(GroupDiagnosis
            .Of(Sample("classic", 500, 0, [0, .. second]), Sample("classic", 540, 10, [50, .. second]), None, [])
            .Findings);
        Assert.Equal(("group-falling-behind", "it reads 5 records/s, and 8 arrive"), (finding.Code, finding.Cause));
        Assert.StartsWith("It lags by 1,030 records in 2 partitions", finding.Summary);
    }

    [Fact]
    public void A_small_lag_that_grows_is_not_passed_over()
    {
        GroupSample first = Sample("consumer", 500, 0, [420, 420]);
        HealthFinding finding = Only(first, Sample("consumer", 600, 10, [470, 470]));
        Assert.Equal(("group-lag-growing", true), (finding.Code, finding.IsInferred));

        Diagnosis unclear = GroupDiagnosis.Of(first, Sample("consumer", 600, 10, [510, 510]), None, []);
        Assert.Empty(unclear.Findings);
        Assert.Contains(unclear.Facts, static fact => fact.Contains("too small to tell", StringComparison.Ordinal));
    }

    [Fact]
    public void A_group_whose_offsets_are_in_a_transaction_is_not_blamed()
    {
        PendingOffsets pending = new(Both.ToHashSet(), 7, new()
        {
            TransactionalId = "pay",
            TransactionStartTimeMs = Now.AddSeconds(-20).ToUnixTimeMilliseconds(),
        });
        GroupSample last = Sample("classic", 500, 10, [5, 5]) with { Pending = [pending] };
        HealthFinding finding =
            Assert.Single(GroupDiagnosis.Of(Sample("classic", 500, 0, [5, 5]), last, None, []).Findings);
        Assert.Equal(("group-offsets-pending", Severity.Warning), (finding.Code, finding.Severity));
        Assert.Equal(
            [RemedyKind.Wait, RemedyKind.AbortTransaction], finding.Remedies.Select(static remedy => remedy.Kind));
        Assert.NotNull(finding.Remedies[^1].Loses);
    }

    [Theory]
    [InlineData("classic", "session.timeout.ms", true)]
    [InlineData("consumer", "consumer.session.timeout.ms", true)]
    [InlineData("share", "share.session.timeout.ms", false)]
    [InlineData("streams", "streams.session.timeout.ms", false)]
    public void A_restless_group_is_told_the_settings_of_its_kind(string type, string timeout, bool hasStaticMembers)
    {
        GroupSample sample = Sample(type, 5, 0, [5, 5]);
        NodeEvent[] events = [.. Enumerable.Repeat(new NodeEvent(Now, 1, "rebalance", null, "g", "x"), 5)];
        string advice = Assert.Single(GroupDiagnosis.Of(sample, sample, None, events).Findings).NextStep;
        Assert.Contains($" {timeout}", advice);
        Assert.Equal(type == "classic", advice.Contains(" session.timeout.ms", StringComparison.Ordinal));
        Assert.Equal(hasStaticMembers, advice.Contains("group.instance.id", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0, Severity.Info, RemedyKind.Wait)]
    [InlineData(6_000, Severity.Warning, RemedyKind.Diagnose)]
    public void A_first_write_of_dead_letters_explains_the_lag(long ageMs, Severity severity, RemedyKind step)
    {
        GroupSample last = Sample("share", 10, 10, [5, 10]) with
        {
            Reasons = [Reason(GroupReasonCodes.DeadLettersWaiting) with { AgeMs = ageMs, OtherTopic = "dlq.t" }],
        };
        HealthFinding finding = Only(Sample("share", 10, 0, [5, 10]), last);
        Assert.Equal(
            ("group-dead-letters-waiting", severity, step), (finding.Code, finding.Severity, finding.Remedies[0].Kind));
    }

    [Fact]
    public void Members_are_not_blamed_for_the_time_of_a_change_of_leader()
    {
        GroupSample first = Sample("consumer", 500, 0, [5, 500]);
        GroupSample last = Sample("consumer", 500, 10, [5, 500]);
        Assert.Equal("group-stalled", Only(first, last).Code);
        ClusterStatus changed = last.Cluster.WithPartitions(static status => status with { LeaderEpoch = 1 });
        Assert.Empty(GroupDiagnosis.Of(first, last with { Cluster = changed }, None, []).Findings);

        ClusterStatus silent = last.Cluster.WithPartitions(static status => status with { HighWatermark = null })
            .WithBroker(1, static partition => partition with { State = BrokerState.Unreachable });
        Assert.Equal("partition-not-served", Only(first, last with { Cluster = silent }).Code);
    }

    [Fact]
    public void Members_are_not_blamed_for_a_state_that_cannot_be_read()
    {
        GroupSample sample = Sample("share", 500, 0, [500]);
        Assert.Equal("not-checked", Only(sample, sample with
        {
            ShareErrors = new Dictionary<TopicPartition, ErrorCode> { [Both[1]] = ErrorCode.CoordinatorNotAvailable },
        }).Code);
        Assert.Equal("group-state-waiting", Only(sample, sample with
        {
            Reasons = [Reason(GroupReasonCodes.StateWaiting) with { Partition = 1 }],
        }).Code);
    }

    [Theory]
    [InlineData(GroupReasonCodes.StateMissing, "--to-earliest", false)]
    [InlineData(GroupReasonCodes.LogDamaged, "--to-offset", true)]
    public void Members_are_not_blamed_for_fetches_that_fail(string code, string target, bool losesRecords)
    {
        long[] starts = code == GroupReasonCodes.StateMissing ? [500] : [500, 5];
        GroupSample last = Sample("share", 500, 10, starts) with { Reasons = [Reason(code) with { Partition = 1 }] };
        HealthFinding finding = Only(Sample("share", 500, 0, starts), last);
        Assert.Equal((code, Severity.Critical), (finding.Code, finding.Severity));
        Assert.Contains($"--topic t:1 {target}", finding.Remedies[^1].Text, StringComparison.Ordinal);
        Assert.Equal(losesRecords, finding.Remedies[^1].Loses is not null);
    }

    [Theory]
    [InlineData(GroupReasonCodes.StateMissing)]
    [InlineData(GroupReasonCodes.LogDamaged)]
    public void A_failed_fetch_is_not_reported_after_a_reset_or_a_deletion_of_offsets(string code)
    {
        GroupSample reset = Sample("share", 500, 0, [500, 500]) with
        {
            Group = new GroupDescription("g", "Empty", "", "", []) { Type = "share" },
            Reasons = [Reason(code)],
        };
        GroupSample deleted = reset with { Positions = new Dictionary<TopicPartition, long>() };
        Assert.False(IsReported(reset));
        Assert.False(IsReported(deleted));
        Assert.True(IsReported(deleted with { WithoutStart = Both }));

        bool IsReported(GroupSample sample) =>
            GroupDiagnosis.Of(sample, sample, None, []).Findings.Any(finding => finding.Code == code);
    }

    [Theory]
    [InlineData(500, Severity.Info)]
    [InlineData(540, Severity.Warning)]
    public void A_partition_without_an_offset_counts_with_all_its_records(long end, Severity severity)
    {
        HealthFinding finding = Only(Sample("consumer", 500, 0, [500]), Sample("consumer", end, 10, [end]));
        Assert.Equal(("group-uncommitted", severity, true), (finding.Code, finding.Severity, finding.IsInferred));
        Assert.Equal($"It has no offset in partition t-1, so it may lag by up to {end} records", finding.Summary);
    }

    [Theory]
    [InlineData("PreparingRebalance", RemedyKind.CheckClient)]
    [InlineData("Assigning", RemedyKind.ReadLog)]
    [InlineData("Reconciling", RemedyKind.Wait)]
    [InlineData("NotReady", RemedyKind.CreateTopic)]
    public void A_rebalance_has_a_remedy(string state, RemedyKind kind)
    {
        GroupSample sample = Sample("streams", 5, 0, [5, 5]);
        sample = sample with { Group = sample.Group with { State = state } };
        Assert.Equal(kind, Assert.Single(Only(sample, sample).Remedies).Kind);
    }

    [Fact]
    public void A_group_without_a_coordinator_is_sent_to_its_partition_of_the_offsets()
    {
        ClusterStatus cluster = Of(3, Partition(GroupSample.OffsetsTopic, 0, 1, 3)).Without(3);
        Remedy step = Assert.Single(Assert.Single(GroupDiagnosis.WithoutCoordinator("g", cluster)!.Findings).Remedies);
        Assert.Equal((RemedyKind.Diagnose, GroupSample.OffsetsTopic, 0), (step.Kind, step.Topic, step.Partition));
    }

    [Theory]
    [InlineData(900, 0, "group-offset-ahead")]
    [InlineData(10, 490, "group-offset-deleted")]
    public void An_offset_outside_the_log_is_a_warning(long position, long start, string code)
    {
        GroupSample sample = Sample("consumer", 500, 0, [position, 500]);
        sample = sample with
        {
            LogStarts = new Dictionary<TopicPartition, long> { [Both[0]] = start },
            Cluster = sample.Cluster.WithPartitions(static status =>
                status with { Replicas = [.. status.Replicas.Select(static log => log with { LogEndOffset = 500 })] }),
        };
        HealthFinding finding = GroupDiagnosis.Of(sample, sample, None, []).Findings[0];
        Assert.Equal((code, Severity.Warning, "t-0"), (finding.Code, finding.Severity, finding.Partitions.Single()));
    }

    [Fact]
    public void A_partition_that_stands_still_while_the_group_catches_up_is_named()
    {
        HealthFinding finding = Only(Sample("consumer", 1000, 0, [5, 100]), Sample("consumer", 1000, 10, [5, 300]));
        Assert.Equal(("group-catching-up", true), (finding.Code, finding.IsInferred));
        Assert.Contains("did not move in partition t-0", finding.Cause);
    }

    [Fact]
    public void A_group_that_stays_before_the_last_offset_is_named_if_its_log_cannot_be_read()
    {
        GroupSample first = Sample("consumer", 500, 0, [499, 500]);
        GroupSample last = Sample("consumer", 500, 10, [499, 500]);
        HealthFinding finding = Only(first, last);
        Assert.Equal(
            ("group-last-offset", true, "t-0"), (finding.Code, finding.IsInferred, finding.Partitions.Single()));
        Assert.Single(GroupDiagnosis.Of(first, last, None with { WithMarkers = Both.ToHashSet() }, []).Findings);
        Assert.Empty(GroupDiagnosis.Of(first, Sample("consumer", 501, 10, [500, 501]), None, []).Findings);
    }

    [Theory]
    [InlineData(499, nameof(Backlog.Markers), null)]
    [InlineData(497, nameof(Backlog.Markers), null)]
    [InlineData(400, nameof(Backlog.Aborted), "group-aborted-records")]
    [InlineData(499, nameof(Backlog.Records), "group-stalled")]
    public void A_member_is_stalled_only_if_a_record_waits(long position, string backlog, string? code)
    {
        GroupSample last = Sample("consumer", 500, 10, [position, 500]) with
        {
            Backlogs = new Dictionary<TopicPartition, Backlog> { [Both[0]] = Enum.Parse<Backlog>(backlog) },
        };
        Diagnosis why = GroupDiagnosis.Of(Sample("consumer", 500, 0, [position, 500]), last, None, []);
        Assert.Equal(code, why.Findings.SingleOrDefault()?.Code);
    }

    [Theory]
    [InlineData("consumer", "may be only aborted records")]
    [InlineData("share", "dead letters that wait count as lag")]
    public void A_stall_names_what_could_not_be_ruled_out(string type, string doubt)
    {
        GroupSample last = Sample(type, 500, 10, [5, 500]) with
        {
            Backlogs = new Dictionary<TopicPartition, Backlog> { [Both[0]] = Backlog.Unknown },
        };
        Assert.Contains(doubt, Only(Sample(type, 500, 0, [5, 500]), last).Cause);
    }

    [Theory]
    [InlineData(5, nameof(Backlog.Records), true)]
    [InlineData(5, nameof(Backlog.OpenTransaction), false)]
    [InlineData(5, nameof(Backlog.Unknown), false)]
    [InlineData(489, nameof(Backlog.Records), true)]
    [InlineData(489, nameof(Backlog.OpenTransaction), false)]
    public void An_open_transaction_does_not_hide_a_stall_before_it(long position, string backlog, bool isStalled)
    {
        GroupSample last = Sample("consumer", 500, 10, [position, 500]) with
        {
            Backlogs = new Dictionary<TopicPartition, Backlog> { [Both[0]] = Enum.Parse<Backlog>(backlog) },
        };
        OpenTransactions open = new([new("t", 0, 7, 1, 490, last.Cluster.Time)], null);
        Diagnosis why = GroupDiagnosis.Of(Sample("consumer", 500, 0, [position, 500]), last, open, []);
        Assert.Equal(isStalled, why.Findings.Any(static finding => finding.Code == "group-stalled"));
    }

    [Fact]
    public void A_coordinator_that_cannot_load_its_log_is_named()
    {
        ReportedReason reason = new(1, ReasonCodes.CoordinatorFailed, "")
        {
            OtherTopic = GroupSample.OffsetsTopic,
            Count = 0,
        };
        ClusterStatus sound = Of(3, [Partition(GroupSample.OffsetsTopic, 0, 1, 1, 2, 3)]);
        ClusterStatus failed = sound.WithBroker(1, broker => broker with { Reasons = [reason] });

        Assert.Null(GroupDiagnosis.WithoutCoordinator("g", sound));
        HealthFinding finding = Assert.Single(GroupDiagnosis.WithoutCoordinator("g", failed)!.Findings);
        Assert.Equal(("coordinator-failed", Severity.Critical), (finding.Code, finding.Severity));
        Assert.Contains(ClusterHealth.Check(failed).Findings, static found => found.Code == "coordinator-failed");
    }

    private static HealthFinding Only(GroupSample first, GroupSample last) =>
        Assert.Single(GroupDiagnosis.Of(first, last, None, []).Findings);

    private static ReportedReason Reason(string code) =>
        new(1, code, "") { Group = "g", Topic = "t", Partition = 0, Count = 5 };

    private static GroupSample Sample(string type, long end, int seconds, long[] positions) => new(
        new GroupDescription("g", "Stable", "", "", [new("m", null, "app", "/10.0.0.7", Both)]) { Type = type },
        Both.Zip(positions).ToDictionary(),
        Of(3, [.. Both.Select(id => Partition("t", id.Partition, 1, 1, 2, 3) with { HighWatermark = end })]) with
        {
            Time = Now.AddSeconds(seconds),
        })
    {
        LogStarts = Both.Skip(positions.Length).ToDictionary(static id => id, static _ => 0L),
    };
}
