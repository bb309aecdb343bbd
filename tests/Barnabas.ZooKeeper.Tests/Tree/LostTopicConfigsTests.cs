namespace Barnabas.ZooKeeper.Tests;

public sealed class LostTopicConfigsTests
{
    [Theory]
    [InlineData("orders", null, "/config/topics/orders does not exist")]
    [InlineData("orders", "{}", null)]
    [InlineData("__consumer_offsets", null, "it needs cleanup.policy=compact")]
    [InlineData("__transaction_state", """{"min.insync.replicas":"2"}""", "it needs cleanup.policy=compact")]
    [InlineData("__consumer_offsets", """{"cleanup.policy":"compact"}""", null)]
    public void A_topic_needs_its_znode_and_an_internal_one_its_policy(string topic, string? config, string? expected)
    {
        string replicas = $$$"""/brokers/topics/{{{topic}}} {"version":1,"partitions":{"0":[1]}}""";
        ZnodeTree tree = config is null
            ? SampleTrees.Parse(replicas)
            : SampleTrees.Parse(replicas, $$"""/config/topics/{{topic}} {"version":1,"config":{{config}}}""");

        IEnumerable<Finding> lost = LostTopicConfigs.In(tree, TreeContents.Of(tree, SampleTrees.Encoder()));

        Assert.Equal(expected, lost.SingleOrDefault()?.Text);
    }
}
