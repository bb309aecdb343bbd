using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;
using static Barnabas.Protocol.StreamsGroupHeartbeatRequest;

namespace Barnabas.Broker.Tests;

public sealed class StreamsTopicCreationTests : IDisposable
{
    private readonly TestNode _node = AclCluster.StartNode();
    private readonly AclCluster _cluster;

    public StreamsTopicCreationTests()
    {
        _cluster = AclCluster.Of(_node);
        _cluster.Fill();
    }

    [Fact]
    public void Internal_topics_are_checked_and_created_in_the_name_of_the_member()
    {
        _cluster.Add(
            AclCluster.Acl(AclCluster.Nobody, Permission.Group(AccessOperation.Read)),
            AclCluster.Acl(AclCluster.Nobody, Permission.Topic(AccessOperation.Describe)));
        TopicInfo log = new() { Name = "log", TopicConfigs = [new() { Key = "cleanup.policy", Value = "compact" }] };
        Assert.EndsWith("missing: log; Unauthorized to CREATE on topics log.", Status(Join("app", log)));
        Assert.False(_node.Broker.Image.Topics.TryGet("log", out _));

        _cluster.Add(AclCluster.Acl(AclCluster.Nobody, Permission.Topic(AccessOperation.Create), "log"));
        AclCluster.Await(() => Join("app", log).ActiveTasks is [{ Partitions: [0] }]);
        Assert.Equal("compact", _node.Broker.Image.ConfigsOf(ConfigResource.Topic("log"))["cleanup.policy"]);

        TopicInfo wide = new() { Name = "wide", ReplicationFactor = 3 };
        _cluster.Add(AclCluster.Acl(AclCluster.Nobody, Permission.Cluster(AccessOperation.Create)));
        AclCluster.Await(() => Status(Join("failing", wide)).Contains("; Creation failed: wide (Unable to replicate"));
        Assert.Equal(5000, Join("failing", wide).HeartbeatIntervalMs);

        Assert.All(["__consumer_offsets", "no spaces"], name => Assert.Equal(
            ErrorCode.StreamsInvalidTopology, (ErrorCode)Join("bad", new TopicInfo { Name = name }).ErrorCode));
        Assert.Empty(_node.Faults);
    }

    [Fact]
    public void A_group_is_described_without_a_processor_graph_because_none_can_be_stored()
    {
        StreamsGroupTopologyDescriptionUpdateRequest update = new() { GroupId = "sg", MemberId = "member" };
        StreamsGroupDescribeRequest describe = new() { GroupIds = ["sg"], IncludeTopologyDescription = true };

        short error = _cluster.Admin.Ask<StreamsGroupTopologyDescriptionUpdateResponse>(update, 0).ErrorCode;
        StreamsGroupDescribeResponse.DescribedGroup group =
            Assert.Single(_cluster.Admin.Ask<StreamsGroupDescribeResponse>(describe, 1).Groups);

        Assert.Equal(ErrorCode.UnsupportedVersion, (ErrorCode)error);
        Assert.Equal("Stable", group.GroupState);
        Assert.Equal(1, (int)group.TopologyDescriptionStatus);
    }

    public void Dispose()
    {
        _cluster.Dispose();
        _node.Dispose();
    }

    private static string Status(StreamsGroupHeartbeatResponse response) =>
        Assert.Single(response.Status!).StatusDetail;

    private StreamsGroupHeartbeatResponse Join(string group, TopicInfo changelog) => _cluster.As(AclCluster.Nobody)
        .Ask<StreamsGroupHeartbeatResponse>(StreamsGroupCases.Joining(group, "member", changelog), 1);
}
