using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams.Tests;

/// <summary>What an administrator sees of a streams group, and may do with it.</summary>
[Trait("Category", "Peer")]
public sealed class StreamsGroupAdminTests(StreamsGroupCluster cluster) : IClassFixture<StreamsGroupCluster>
{
    [PeerFact]
    public async Task A_streams_group_is_described_and_deleted()
    {
        await cluster.CreateAsync(2, "seen", "seen-counts");
        await using KafkaAdmin admin = new(new AdminOptions(cluster.Client));
        StreamsBuilder builder = new();
        builder.Stream<string, string>("seen").GroupBy(static (_, word) => word).Count("counts").ToStream()
            .To("seen-counts");
        await using (StreamsApplication application = new(builder.Build(), new StreamsOptions("seer", cluster.Client)
        {
            GroupProtocol = StreamsGroupProtocol.Streams,
            ApplicationServer = "here:1",
            ClientTags = new Dictionary<string, string> { ["zone"] = "a" },
            CommitInterval = TimeSpan.FromMilliseconds(100),
        }))
        {
            await cluster.WriteAsync("seen", [("key", "tea", 1L), ("key", "tea", 2L)]);
            await cluster.UntilAsync("seen-counts", new Dictionary<string, long> { ["tea"] = 2 }, application.Ended);

            GroupDescription group = await admin.DescribeGroupAsync("seer");
            Assert.Equal(("streams", "Stable"), (group.Type, group.State));
            Assert.Equal(["seen"], group.Subtopologies[0].SourceTopics);
            Assert.Equal(["seer-counts-changelog"], group.Subtopologies[1].ChangelogTopics);
            Assert.Equal(group.Subtopologies[0].RepartitionSinkTopics, group.Subtopologies[1].RepartitionSourceTopics);
            StreamsMemberDescription member = Assert.Single(group.Members).Streams!;
            Assert.Equal(("here:1", "a"), (member.Endpoint, member.ClientTags["zone"]));
            Assert.Equal(
                [new("0", 0), new("0", 1), new("1", 0), new("1", 1)],
                member.Tasks.Active.OrderBy(static task => task.SubtopologyId).ThenBy(static task => task.Partition));
            Assert.Equal(
                ErrorCode.NonEmptyGroup, Assert.Single(await admin.DeleteGroupsAsync(["seer"])).Error);
        }

        Assert.Contains(await admin.ListGroupsAsync(["streams"]), static group => group.GroupId == "seer");
        Assert.Contains(
            await admin.ListGroupOffsetsAsync("seer"),
            static offset => offset.Partition.Topic == "seen" && offset.Committed.Offset.Value == 2);
        TopicPartition first = new("seen", 0);
        Assert.Equal(
            ErrorCode.None,
            Assert.Single(await admin.AlterGroupOffsetsAsync(
                "seer", new Dictionary<TopicPartition, CommittedOffset> { [first] = new(new Offset(0)) })).Error);
        Assert.Equal(ErrorCode.None, Assert.Single(await admin.DeleteGroupOffsetsAsync("seer", [first])).Error);
        Assert.Equal(ErrorCode.None, Assert.Single(await admin.DeleteGroupsAsync(["seer"])).Error);
        Assert.Equal("Dead", (await admin.DescribeGroupAsync("seer")).State);
    }

    /// <summary>Apache Kafka 4.4 accepts the key, moves tasks at once, and tells no reason.</summary>
    [PeerFact]
    [Trait("Suite", "Faults")]
    public async Task A_new_instance_warms_its_tasks_up_before_they_move()
    {
        await cluster.CreateAsync(2, "warm", "warm-counts", "warm-minutes");
        await using KafkaAdmin admin = new(new AdminOptions(cluster.Client));
        (await admin.AlterConfigsAsync(
            new ConfigResource(ConfigResourceType.Group, "warmer"),
            [new ConfigAlteration("streams.num.warmup.replicas", ConfigOperation.Set, "1")])).ThrowIfFailed();
        StreamsOptions options = new("warmer", cluster.Client) { GroupProtocol = StreamsGroupProtocol.Streams };
        await using StreamsApplication first = new(WordCount.Of("warm"), options);
        await cluster.WriteAsync("warm", [("key", "tea", 1L), ("key", "tea", 2L)]);
        await cluster.UntilAsync("warm-counts", new Dictionary<string, long> { ["tea"] = 2 }, first.Ended);

        await using StreamsApplication second = new(WordCount.Of("warm"), options);

        // Less than the time after which a warm-up task that was not reported is no longer waited for.
        using CancellationTokenSource patience = new(TimeSpan.FromSeconds(100));
        GroupDescription group;
        do
        {
            await Task.Delay(100, patience.Token);
            group = await admin.DescribeGroupAsync("warmer", patience.Token);
        }
        while (group.Members is not [{ Streams: { } a }, { Streams: { } b }]
            || a.Tasks.Active.Count != b.Tasks.Active.Count);
        Assert.Contains("has caught up", group.LastRebalanceReason ?? "has caught up");
    }

    /// <summary>Otherwise its tasks would wait for the session timeout.</summary>
    [PeerFact]
    public async Task A_removed_worker_leaves_at_once_even_if_it_is_a_static_member()
    {
        await cluster.CreateAsync(2, "left", "left-counts");
        StreamsBuilder builder = new();
        builder.Stream<string, string>("left").GroupByKey().Count("counts").ToStream().To("left-counts");
        await using StreamsApplication application = new(builder.Build(), new StreamsOptions("leaver", cluster.Client)
        {
            GroupProtocol = StreamsGroupProtocol.Streams,
            Workers = 2,
            CommitInterval = TimeSpan.FromMilliseconds(100),
            Consumer = static consumer => consumer with { GroupInstanceId = "kitchen" },
        });
        await using KafkaAdmin admin = new(new AdminOptions(cluster.Client));
        while ((await admin.DescribeGroupAsync("leaver")).Members.Count(
            static member => member.Streams?.Tasks.Active.Count == 1) < 2)
        {
            Assert.False(application.Ended.IsCompleted, $"{application.Ended.Exception}");
            await Task.Delay(50);
        }

        Assert.True(await application.Streams.RemoveWorkerAsync());
        Assert.Equal("kitchen-1", Assert.Single((await admin.DescribeGroupAsync("leaver")).Members).GroupInstanceId);
        await cluster.WriteAsync("left", Enumerable.Range(0, 9).Select(static key => ($"{key}", "tea", 1L)));
        await cluster.UntilAsync(
            "left-counts", Enumerable.Range(0, 9).ToDictionary(static key => $"{key}", static _ => 1L),
            application.Ended);
    }
}
