using static Barnabas.Coordination.Tests.TestTopology;
using static Barnabas.Protocol.StreamsGroupHeartbeatRequest;

namespace Barnabas.Coordination.Tests;

public class TopologyTests
{
    private readonly Dictionary<string, int> _topics = new() { ["two"] = 2, ["six"] = 6, ["wide"] = 10_000 };

    [Fact]
    public void Internal_topics_get_the_partitions_of_the_largest_input_and_the_tasks_wait_for_them()
    {
        TopologyData topology = Of(
            Sub("0", sources: "two six", writes: "r", changelogs: "c0"), Sub("1", reads: "r", changelogs: "c1"));
        topology.Subtopologies[0].StateChangelogTopics[0].ReplicationFactor = 3;
        topology.Subtopologies[0].StateChangelogTopics[0].TopicConfigs.Add(new() { Key = "k", Value = "v" });

        TopologyPlan plan = Plan(topology);

        Assert.Equal(
            new(StreamsStatusCode.MissingInternalTopics, "Internal topics are missing: c0, c1, r"), plan.Problem);
        Assert.Equal("c0=6 r=6 c1=6", Missing(plan));
        Assert.Equal([3, -1, -1], plan.MissingTopics.Select(static topic => (int)topic.ReplicationFactor));
        Assert.Equal("v", Assert.Single(plan.MissingTopics[0].Configs).Value);
        Assert.Empty(plan.Tasks);

        _topics["c0"] = _topics["c1"] = _topics["r"] = 6;
        Assert.Equal([new("0", 6, true), new("1", 6, true)], Plan(topology).Tasks);
    }

    [Fact]
    public void A_joined_repartition_topic_follows_the_source_or_the_fixed_or_the_largest_one()
    {
        Subtopology[] writers = [Sub("0", sources: "six", writes: "a"), Sub("1", sources: "two", writes: "b")];

        Assert.Equal("a=2", Missing(Plan(Of(writers[0], Sub("2", sources: "two", reads: "a", joins: true)))));
        Assert.Equal("a=3 b=3", Missing(Plan(Of([.. writers, Sub("2", reads: "a b:3", joins: true)]))));
        Assert.Equal("a=6 b=6", Missing(Plan(Of([.. writers, Sub("2", reads: "a b", joins: true)]))));
    }

    [Fact]
    public void Topics_that_do_not_fit_are_reported_as_a_status()
    {
        Assert.Equal(
            new(StreamsStatusCode.MissingSourceTopics, "Source topics a, b, c and 2 additional topics are missing."),
            Plan(Of(Sub("0", sources: "e d two c b a"))).Problem);
        Assert.Equal(
            TopologyProblem.Partitioning(
                "Following topics do not have the same number of partitions: [{six=6, two=2}]"),
            Plan(Of(Sub("0", sources: "two six", joins: true))).Problem);
        Assert.Equal(
            TopologyProblem.Partitioning(
                "Number of partitions [3] of repartition topic [r] doesn't match number of partitions [2] of the "
                + "source topic."),
            Plan(Of(Sub("0", sources: "two", reads: "r:3", joins: true))).Problem);

        TopologyPlan grown = Plan(Of(Sub("0", sources: "six", changelogs: "new two")));
        Assert.Equal(
            TopologyProblem.Partitioning("Existing topic two has different number of partitions: expected 6, found 2"),
            grown.Problem);
        Assert.Empty(grown.MissingTopics);
    }

    [Fact]
    public void A_cycle_needs_an_input_from_outside()
    {
        Assert.Equal("b=6 a=6", Missing(Plan(Of(Sub("0", "six", reads: "b", writes: "a"), Sub("1", "", "a", "b")))));
        AssertInvalid(
            "loops in the topology", Of(Sub("0", reads: "b", writes: "a"), Sub("1", reads: "a", writes: "b")));
        AssertInvalid("never used as a sink topic", Of(Sub("0", sources: "two", reads: "a")));
        AssertInvalid("No source topics found for subtopology 0", Of(Sub("0")));
    }

    [Fact]
    public void A_long_chain_against_the_order_of_its_ids_is_resolved()
    {
        const int Length = 6_000;
        TopologyData chain = Of(
        [
            .. Enumerable.Range(0, Length).Select(static i => Sub($"{i}", reads: $"r{i + 1}", writes: $"r{i}")),
            Sub("first", sources: "two", writes: $"r{Length}"),
        ]);

        Assert.Null(TopologyRules.Problem(chain));
        Assert.Equal(
            Enumerable.Repeat(2, Length), Plan(chain).MissingTopics.Select(static topic => topic.NumPartitions));
    }

    [Fact]
    public void Too_many_tasks_are_refused_before_any_is_made()
    {
        AssertInvalid("60000 tasks", Of([.. Enumerable.Range(0, 6).Select(static i => Sub($"{i}", sources: "wide"))]));
        AssertInvalid("4294967294 tasks", Of(Sub("0", reads: "a:2147483647"), Sub("1", reads: "b:2147483647")));
    }

    [Fact]
    public void Malformed_topologies_are_refused()
    {
        Subtopology astray = Sub("0", sources: "two", joins: true);
        astray.CopartitionGroups[0].SourceTopics.Add(1);

        Assert.Contains("does not read", TopologyRules.Problem(Of(astray)));
        Assert.Contains("occurs twice", TopologyRules.Problem(Of(Sub("0"), Sub("0"))));
        Assert.Contains("undefined partition count", TopologyRules.Problem(Of(Sub("0", changelogs: "c:1"))));
        Assert.Contains("negative partition count", TopologyRules.Problem(Of(Sub("0", reads: "r:-1"))));
        Assert.Contains("must not be negative", TopologyRules.Problem(new TopologyData { Epoch = -1 }));
        Assert.Contains("longer than", TopologyRules.Problem(Of(Sub(new string('x', 256)))));
        Assert.Contains(
            "at most 20000",
            TopologyRules.Problem(Of([.. Enumerable.Range(0, 10_001).Select(static i => Sub($"{i}", "two"))])));
    }

    private static string Missing(TopologyPlan plan) =>
        string.Join(' ', plan.MissingTopics.Select(static topic => $"{topic.Name}={topic.NumPartitions}"));

    private TopologyPlan Plan(TopologyData topology) =>
        new(StreamsTopology.From(topology), topic => _topics.GetValueOrDefault(topic));

    private void AssertInvalid(string reason, TopologyData topology)
    {
        TopologyProblem problem = Assert.IsType<TopologyProblem>(Plan(topology).Problem);
        Assert.Null(problem.Status);
        Assert.Contains(reason, problem.Detail);
    }
}
