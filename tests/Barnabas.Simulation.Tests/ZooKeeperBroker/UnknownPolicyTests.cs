using Barnabas.Kernel;

namespace Barnabas.Simulation.Tests;

/// <summary>
/// While a cleanup policy cannot be read, a topic accepts no record that compaction would drop after the repair. The
/// rig's records have no key.
/// </summary>
public sealed class UnknownPolicyTests
{
    private const string Topic = "/config/topics/t";
    private const string AllBrokers = "/config/brokers/<default>";
    private const string OwnBroker = "/config/brokers/1";

    [Theory]
    [InlineData(Topic, "compact", "compacted", ErrorCode.InvalidRecord)]
    [InlineData(Topic, "compact", "keep", ErrorCode.InvalidRecord)]
    [InlineData(Topic, "compact", "", ErrorCode.None)]
    [InlineData(Topic, "delete", "keep", ErrorCode.None)]
    [InlineData(AllBrokers, "compact", "keep", ErrorCode.InvalidRecord)]
    [InlineData(AllBrokers, "delete", "keep", ErrorCode.None)]
    public void An_invalid_policy_leaves_the_need_for_keys_as_it_was(
        string path, string before, string after, ErrorCode expected)
    {
        BrokerRig rig = Start();
        Edit(rig, path, Config(path, before));

        Edit(rig, path, Config(path, after));

        Assert.Equal(expected, rig.Produce(1));
        Edit(rig, path, Config(path, "delete"));
        Assert.Equal(ErrorCode.None, rig.Produce(1));
    }

    [Theory]
    [InlineData(AllBrokers, "compact", ErrorCode.InvalidRecord)]
    [InlineData(OwnBroker, "compact", ErrorCode.InvalidRecord)]
    [InlineData(OwnBroker, "delete", ErrorCode.None)]
    public void So_does_a_malformed_znode_of_a_broker(string malformed, string policy, ErrorCode expected)
    {
        BrokerRig rig = Start();
        Edit(rig, AllBrokers, Config(AllBrokers, policy));

        Edit(rig, malformed, "{");

        Assert.Equal(expected, rig.Produce(1));
        Assert.DoesNotContain(rig[1].Events, static line => line.Contains("Invalid value", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("delete", Topic, "Compact", "", ErrorCode.InvalidRecord)]
    [InlineData("delete", Topic, "compcat", "", ErrorCode.InvalidRecord)]
    [InlineData("delete", Topic, "delete,conpact", "", ErrorCode.InvalidRecord)]
    [InlineData("compact", AllBrokers, "compct", "", ErrorCode.InvalidRecord)]
    [InlineData("delete", AllBrokers, "keep", "", ErrorCode.None)]
    [InlineData("compact", Topic, "keep", "", ErrorCode.InvalidRecord)]
    [InlineData("compact", AllBrokers, "compact", "}", ErrorCode.InvalidRecord)]
    [InlineData("delete", AllBrokers, "compact", "}", ErrorCode.InvalidRecord)]
    [InlineData("compact", AllBrokers, "delete", "}", ErrorCode.None)]
    [InlineData("delete", Topic, "keep", "", ErrorCode.InvalidRecord)]
    [InlineData("delete", Topic, "unknown:", "", ErrorCode.InvalidRecord)]
    [InlineData("delete", Topic, "unknown:delete", "", ErrorCode.InvalidRecord)]
    public void After_a_restart_the_stored_text_and_the_inherited_policy_decide(
        string inFile, string path, string stored, string trailing, ErrorCode expected)
    {
        BrokerRig rig = Start($"log.cleanup.policy={inFile}");
        rig.Close(1);
        rig.Tree.Put(path, Config(path, stored) + trailing);

        rig.Start(1);

        Assert.Equal(expected, rig.Produce(1));
    }

    [Theory]
    [InlineData(Topic, """{"version":1,"config":{"cleanup.policy":"compact",""", ErrorCode.InvalidRecord)]
    [InlineData(Topic, "{'config':{'cleanup.policy':'delete,compact'}}", ErrorCode.InvalidRecord)]
    [InlineData(Topic, """{"version":1,"config":{"min.compaction.lag.ms":"1",""", ErrorCode.None)]
    [InlineData(AllBrokers, """{"version":1,"config":{"log.cleanup.policy":"compact",""", ErrorCode.InvalidRecord)]
    public void So_does_the_text_of_a_znode_that_is_no_JSON(string path, string data, ErrorCode expected)
    {
        BrokerRig rig = Start();
        rig.Close(1);
        rig.Tree.Put(path, data);

        rig.Start(1);

        Assert.Equal(expected, rig.Produce(1));
        Edit(rig, path, """{"version":1,"config":{}}""");
        Assert.Equal(ErrorCode.None, rig.Produce(1));
    }

    private static BrokerRig Start(string properties = "")
    {
        BrokerRig rig = new BrokerRig(1, properties).Start();
        rig.CreateTopic(1, [1]);
        return rig;
    }

    private static string Config(string path, string policy)
    {
        string key = path == Topic ? "cleanup.policy" : "log.cleanup.policy";
        return $$$"""{"version":1,"config":{"{{{key}}}":"{{{policy}}}"}}""";
    }

    private static void Edit(BrokerRig rig, string entity, string data)
    {
        rig.Tree.Put(entity, data);
        rig.Announce(entity);
        rig.World.RunFor(TimeSpan.FromSeconds(2));
    }
}
