using Barnabas.Client;

namespace Barnabas.Streams.Tests;

public sealed class InternalTopicCheckTests : EmbeddedCluster
{
    [Theory]
    [InlineData("cleanup.policy=compact", "cleanup.policy=compact;retention.ms=1", null)]
    [InlineData("cleanup.policy=compact", "cleanup.policy=compact,delete;retention.ms=-1", null)]
    [InlineData("cleanup.policy=compact", "cleanup.policy=compact,delete;retention.ms=9", "cleanup.policy")]
    [InlineData("cleanup.policy=compact,delete;retention.ms=9", "cleanup.policy=compact,delete;retention.ms=9", null)]
    [InlineData("cleanup.policy=compact,delete;retention.ms=9", "cleanup.policy=delete;retention.ms=8", "retention.ms")]
    [InlineData("cleanup.policy=delete;retention.ms=-1", "cleanup.policy=delete;retention.ms=8", "retention.ms")]
    [InlineData("cleanup.policy=delete", "cleanup.policy=delete;retention.bytes=8", "retention.bytes")]
    [InlineData("cleanup.policy=delete", "cleanup.policy=compact", "cleanup.policy")]
    [InlineData(
        "cleanup.policy=compact;min.compaction.lag.ms=9",
        "cleanup.policy=compact;min.compaction.lag.ms=0",
        "min.compaction.lag.ms")]
    [InlineData("message.timestamp.type=CreateTime", "message.timestamp.type=LogAppendTime", "message.timestamp.type")]
    public void Only_settings_that_lose_state_are_found(string wanted, string actual, string? setting)
    {
        IEnumerable<string> findings = InternalTopicCheck.Findings(
            new NewTopic("t") { Configs = Parse(wanted) },
            Parse(actual).Select(static pair => new ConfigEntry(pair.Key, pair.Value, default, false, false)));
        Assert.Equal(
            setting is null ? [] : [$"Internal topic t has {setting}"],
            findings.Select(static finding => finding.Split('=')[0]));

        static Dictionary<string, string> Parse(string text) => text.Split(';').Select(static item => item.Split('='))
            .ToDictionary(static pair => pair[0], static pair => pair[1]);
    }

    [Fact]
    public async Task A_changelog_that_was_created_with_the_defaults_of_the_cluster_is_reported()
    {
        await Topics.CreateAsync(1, "app-counts-changelog");
        StreamsBuilder builder = new();
        builder.Stream<string, long>("in").GroupByKey().Count("counts");
        await using StreamsApplication application = new(builder.Build(), Options);
        Assert.StartsWith(
            "Internal topic app-counts-changelog has cleanup.policy=delete",
            await MessageAsync(ClientEventKind.InternalTopicMisconfigured),
            StringComparison.Ordinal);
    }
}
