using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Cli.Tests;

/// <summary>Topics and groups in states that a single node does not have.</summary>
public sealed class DescriptionTests
{
    private static readonly ConfigEntry[] NoConfigs = [];

    // The partition moves from the brokers 1 and 2 to 2 and 3; broker 3 has not caught up yet.
    private static readonly TopicDescription Moving =
        new("t", Uuid.Zero, false, [new PartitionDescription(0, 1, [2, 3, 1], [1, 2], null, null)]);

    private static readonly PartitionReassignment Move = new(new TopicPartition("t", 0), [2, 3, 1], [3], [1]);

    [Fact]
    public void A_moving_partition_is_shown_with_its_replicas_to_come_and_to_go() => Assert.Equal(
        "Topic: t\tPartitionCount: 1\tReplicationFactor: 2\tConfigs: \n"
        + "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 2,3,1\tIsr: 1,2\tAdding Replicas: 3\tRemoving Replicas: 1"
        + "\tElr: N/A\tLastKnownElr: N/A\n",
        Describe(new DescribeFilter(false, false, false, false, false), Move));

    [Fact]
    public void A_replica_that_is_being_added_does_not_make_a_partition_under_replicated()
    {
        DescribeFilter underReplicated = new(false, true, false, false, false);
        Assert.Equal("", Describe(underReplicated, Move));
        Assert.NotEqual("", Describe(underReplicated, null));
        // It was listed, and has ended before the topic was described.
        Assert.NotEqual("", Describe(underReplicated, Move with { AddingReplicas = [4], RemovingReplicas = [5] }));
    }

    [Fact]
    public void Replicas_that_are_not_in_sync_are_shown_with_the_reason()
    {
        TopicPartition partition = new("t", 0);
        BrokerInfo[] brokers = [.. Enumerable.Range(1, 6).Select(static id =>
            new BrokerInfo(id, new BrokerAddress("h", id), null) { IsFenced = id == 2 })];
        LaggingReplicas lagging = new(brokers, [
            Directory(3, "/a", ErrorCode.None, new ReplicaDescription(partition, 1, 42, false)),
            Directory(4, "/a", ErrorCode.None),
            Directory(4, "/b", ErrorCode.KafkaStorageError),
            Directory(5, "/a", ErrorCode.None),
        ]);
        Assert.Equal(
            [
                new LaggingReplica(2, "broker is fenced"),
                new(3, "42 offsets behind"),
                new(4, "log directory /b is offline"),
                new(5, "no log yet"),
                new(6, "broker does not say why"),
                new(7, "broker is not there"),
            ],
            lagging.Of("t", new PartitionDescription(0, 1, [1, 2, 3, 4, 5, 6, 7], [1], null, null)));
        Assert.EndsWith(
            "\tLastKnownElr: N/A\tOut of sync: 3 (42 offsets behind)\n",
            Describe(new DescribeFilter(false, true, false, false, false), null, lagging));

        static LogDirDescription Directory(
            int broker, string path, ErrorCode error, params ReplicaDescription[] replicas) =>
            new(broker, path, error, -1, -1, false, replicas);
    }

    [Fact]
    public void Static_and_upgraded_members_have_columns_of_their_own()
    {
        TopicPartition[] assignment = [new("b", 1), new("a", 0), new("b", 0)];
        GroupMemberDescription dynamic = new("m1", null, "c", "/h", assignment) { IsUpgraded = true };
        GroupMemberDescription named = new("m2", "i", "c", "/h", []) { IsUpgraded = false };
        Assert.Equal(
            "GROUP CONSUMER-ID GROUP-INSTANCE-ID HOST CLIENT-ID #PARTITIONS CURRENT-EPOCH CURRENT-ASSIGNMENT "
            + "TARGET-EPOCH TARGET-ASSIGNMENT UPGRADED|g m1 /h c 3 - a:0;b:0,1 - - true|g m2 i /h c 0 - - - - false|",
            Members(true, dynamic, named));
        Assert.Equal(
            "GROUP CONSUMER-ID HOST CLIENT-ID #PARTITIONS|g m1 /h c 3|", Members(false, dynamic));
    }

    [Fact]
    public void The_reason_of_the_last_rebalance_follows_the_columns_of_Kafka()
    {
        GroupDescription group = new("g", "Stable", "consumer", "range", []) { Epoch = 3, TargetAssignmentEpoch = 2 };
        const string Kafka = "GROUP COORDINATOR (ID) ASSIGNMENT-STRATEGY STATE GROUP-EPOCH TARGET-ASSIGNMENT-EPOCH "
            + "#MEMBERS";
        Assert.Equal($"{Kafka}|g h:1 (1) range Stable 3 2 0|", State(group));
        group = group with
        {
            LastRebalanceReason = "member a joined",
            LastRebalanceTime = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000),
        };
        Assert.Equal(
            $"{Kafka} LAST-REBALANCE REASON|g h:1 (1) range Stable 3 2 0 2023-11-14T22:13:20Z member a joined|",
            State(group));

        static string State(GroupDescription group) => Words(GroupDescriber.StateTable(group, "h:1  (1)", true));
    }

    [Fact]
    public void Partitions_without_a_leader_are_told_from_those_that_do_not_exist()
    {
        ClusterPartitions known = new(
            [new TopicDescription("t", Uuid.Zero, false,
                [new PartitionDescription(0, 1, [1], [1], null, null), new(1, -1, [2], [2], null, null)])]);
        Assert.Equal(
            [true, false, false], Enumerable.Range(0, 3).Select(number => known.HasLeader(new("t", number))));
        Dictionary<string, HashSet<int>?> whole = new() { ["t"] = null };
        Assert.Equal([new TopicPartition("t", 0), new("t", 1)], known.Select(whole));
        known.RequireLeaders([new("t", 0)]);
        Assert.Equal("The partitions \"t-1\" have no leader", Refusal(new TopicPartition("t", 1)));
        Assert.Equal("The partitions \"t-2,u-0\" do not exist", Refusal(new("t", 2), new("t", 1), new("u", 0)));

        string Refusal(params TopicPartition[] wanted) =>
            Assert.Throws<CommandFailure>(() => known.RequireLeaders(wanted)).Message;
    }

    [Theory]
    [InlineData("Stable", "Consumer group 'g' has no active members.")]
    [InlineData("Empty", "Consumer group 'g' has no active members.")]
    [InlineData("PreparingRebalance", "Warning: Consumer group 'g' is rebalancing.")]
    [InlineData("Reconciling", "Warning: Consumer group 'g' is rebalancing.")]
    public void A_group_that_is_rebalancing_is_told_from_one_without_members(string state, string note) =>
        Assert.Equal(note, GroupDescriber.NoteOn(new GroupDescription("g", state, "consumer", "range", [])));

    [Fact]
    public async Task The_configs_of_many_topics_take_few_requests()
    {
        int requests = 0;
        string[] topics =
            [.. Enumerable.Range(0, TopicConfigs.TopicsPerRequest + 1).Select(static number => $"t{number}")];
        Assert.Equal(topics, (await TopicConfigs.ReadAsync(topics, Answer)).Keys);
        Assert.Equal(2, requests);

        Task<DescribeConfigsResponse> Answer(DescribeConfigsRequest request)
        {
            requests++;
            return Task.FromResult(new DescribeConfigsResponse
            {
                Results = [.. request.Resources.Select(static topic => new DescribeConfigsResponse.DescribeConfigsResult
                {
                    ResourceName = topic.ResourceName,
                })],
            });
        }
    }

    private static string Members(bool isVerbose, params GroupMemberDescription[] members)
    {
        GroupDescription group = new("g", "Stable", "consumer", "range", members);
        return Words(GroupDescriber.MembersTable(group, isVerbose));
    }

    private static string Words(Table table) => string.Concat(table.ToString().Split('\n')
        .Where(static line => line.Length > 0)
        .Select(static line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)) + '|'));

    private static string Describe(
        DescribeFilter filter, PartitionReassignment? reassignment, LaggingReplicas? lagging = null)
    {
        using StringWriter output = new() { NewLine = "\n" };
        using TopicsPrinter printer = new(output, OutputFormat.Text);
        Dictionary<TopicPartition, PartitionReassignment> reassignments = [];
        if (reassignment is not null)
        {
            reassignments.Add(reassignment.Partition, reassignment);
        }

        printer.Describe(Moving, NoConfigs, filter, [1, 2, 3], reassignments, lagging);
        return output.ToString();
    }
}
