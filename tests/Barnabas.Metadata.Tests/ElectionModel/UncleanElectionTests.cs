using System.Collections.Immutable;
using Barnabas.Kernel;

namespace Barnabas.Metadata.Tests;

/// <summary>
/// Every unclean election among three replicas: on Barnabas or Apache Kafka, down, unreported or reported, old or the
/// target of a reassignment. The logs differ only in length; <see cref="ElectionModelTests"/> has those that diverge.
/// </summary>
public sealed class UncleanElectionTests
{
    private enum Kind
    {
        Down,
        Kafka,
        Reported,
        Unreported,

        /// <summary>In ZooKeeper mode a replica cannot lead before its report.</summary>
        UnreportedAndIneligible,
    }

    private enum Wait
    {
        ForIsr,
        ForElr,
        ForComparison,

        /// <summary>In ZooKeeper mode: the last leader has returned in doubt, and another member has not.</summary>
        ForRestOfIsr,
    }

    [Fact]
    public void The_elected_log_has_all_that_the_choice_of_Apache_Kafka_has() => Check(static state =>
        state.Elected.All(leader => leader.Records >= state.ChoiceOfKafka!.Records));

    [Fact]
    public void No_log_is_given_up_for_a_shorter_one_that_is_still_being_copied() => Check(static state =>
        state.Elected.Where(static leader => leader.IsTarget).All(leader => state.Running.All(other =>
            other.IsTarget || other.Kind != Kind.Reported || other.Records <= leader.Records)));

    [Fact]
    public void Without_the_last_leader_a_request_gives_up_no_longer_log_unless_both_are_unknown() =>
        Check(static state => state.OnRequest is not { } leader
            || (state.LastLeader.Kind != Kind.Down && state.Wait != Wait.ForElr)
            || state.Running.All(other =>
                other.Records <= leader.Records || (other.Kind, leader.Kind) is (Kind.Kafka, Kind.Kafka)));

    [Fact]
    public void The_setting_never_elects_a_target_that_may_be_empty() => Check(static state =>
        state.BySetting is null or { IsTarget: false } or { Kind: Kind.Reported, Records: > 0 });

    /// <summary>Apache Kafka would have elected that target when it started, whatever its place.</summary>
    [Fact]
    public void The_setting_passes_over_no_target_that_may_have_more() => Check(static state =>
        state.BySetting is not { } leader
        || state.ChoiceOfKafka == state.LastLeader
        || state.Running.All(other => !other.IsTarget || other.Records <= leader.Records
            || leader.Kind != Kind.Reported));

    [Fact]
    public void A_request_elects_the_only_running_replica() => Check(static state =>
        state.Running is not [{ Kind: not Kind.UnreportedAndIneligible } only] || state.OnRequest == only);

    [Fact]
    public void A_request_elects_the_longest_log_if_all_are_reported() => Check(static state =>
        state.Running.Any(static replica => replica.Kind != Kind.Reported)
        || state.OnRequest?.Records == state.Running.Max(static replica => (int?)replica.Records));

    [Fact]
    public void Without_a_reassignment_the_setting_waits_only_for_a_report() => Check(static state =>
        state.Replicas.Any(static replica => replica.IsTarget || replica.Kind == Kind.UnreportedAndIneligible)
        || state.BySetting is null == (state.Running.Length == 0));

    private static void Check(Func<State, bool> holds)
    {
        State? broken = States().FirstOrDefault(state => !holds(state));
        Assert.True(broken is null, broken?.ToString());
    }

    private static IEnumerable<State> States() =>
        from first in Variants(0)
        from second in Variants(1)
        from third in Variants(2)
        let replicas = new[] { first, second, third }
        from last in replicas.Where(static replica => !replica.IsTarget)
        from wait in Enum.GetValues<Wait>()
        where wait != Wait.ForIsr || last.Kind == Kind.Down
        select new State(replicas, last, wait);

    private static IEnumerable<Replica> Variants(int id) =>
        from kind in Enum.GetValues<Kind>()
        from records in Enumerable.Range(0, kind == Kind.Down ? 1 : 3)
        from isTarget in Enumerable.Range(0, 2)
        select new Replica(new BrokerId(id), kind, records, isTarget == 1);

    private sealed record Replica(BrokerId Id, Kind Kind, int Records, bool IsTarget)
    {
        public ReplicaFacts Facts => new(
            Id,
            IsRunning: Kind != Kind.Down,
            MayLead: Kind is not (Kind.Down or Kind.UnreportedAndIneligible),
            CanReport: Kind != Kind.Kafka,
            Kind == Kind.Reported ? Log : null);

        private ReplicaLog Log => new(new LeaderEpoch(1), ReplicaLogState.Online)
        {
            LastEpoch = Records == 0 ? LeaderEpoch.None : new LeaderEpoch(0),
            LogEnd = new Offset(Records),
        };
    }

    /// <param name="LastLeader">It may have lost records in a crash.</param>
    private sealed record State(Replica[] Replicas, Replica LastLeader, Wait Wait)
    {
        // A fourth replica, which is down.
        private static readonly BrokerId Eligible = new(3);

        public Replica[] Running => [.. Replicas.Where(static replica => replica.Kind != Kind.Down)];

        public Replica? ChoiceOfKafka =>
            Wait != Wait.ForElr && LastLeader.Kind != Kind.Down ? LastLeader : Running.FirstOrDefault();

        public Replica? OnRequest =>
            UncleanElection.OnRequest(Partition, Facts) is UncleanChoice.Elect(var id) ? Replicas[id.Value] : null;

        public Replica? BySetting => UncleanElection.BySetting(Partition, Facts) is { } id ? Replicas[id.Value] : null;

        public IEnumerable<Replica> Elected => new[] { OnRequest, BySetting }.OfType<Replica>();

        private List<ReplicaFacts> Facts => [.. Replicas.Select(static replica => replica.Facts)];

        private PartitionImage Partition => new()
        {
            Replicas = Ids(static _ => true).Add(Eligible),
            Adding = Ids(static replica => replica.IsTarget),
            Isr = Wait == Wait.ForIsr ? [LastLeader.Id] : Wait == Wait.ForRestOfIsr ? [Eligible] : [],
            Elr = Wait == Wait.ForElr ? [Eligible] : [],
            LastIsr = [LastLeader.Id],
            Leader = BrokerId.None,
            LeaderEpoch = new LeaderEpoch(1),
            PartitionEpoch = 1,
            Directories = [],
        };

        public override string ToString() =>
            $"{Wait} after {LastLeader.Id}, on request {OnRequest?.Id}, by the setting {BySetting?.Id}: "
            + string.Join("; ", Replicas.Select(static item => (item.Kind, item.Records, item.IsTarget)));

        private ImmutableArray<BrokerId> Ids(Func<Replica, bool> matches) =>
            [.. Replicas.Where(matches).Select(static replica => replica.Id)];
    }
}
