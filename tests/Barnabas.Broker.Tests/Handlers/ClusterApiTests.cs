using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>What is asked about the cluster, its quorum, its features and its brokers.</summary>
public sealed class ClusterApiTests : OneNodeTests
{
    [Fact]
    public void DescribeCluster_shows_brokers_to_clients_and_controllers_on_the_controllers_listener()
    {
        DescribeClusterResponse brokers =
            Connection.Ask<DescribeClusterResponse>(new DescribeClusterRequest { EndpointType = 1 }, 1);
        Assert.Equal((TestNode.ClusterId, 1, Node.Port), (brokers.ClusterId, brokers.ControllerId, Port(brokers)));
        using RawConnection controller = RawConnection.To(Node.ControllerPort);
        DescribeClusterResponse controllers =
            controller.Ask<DescribeClusterResponse>(new DescribeClusterRequest { EndpointType = 2 }, 1);
        Assert.Equal((1, Node.ControllerPort), (controllers.ControllerId, Port(controllers)));
        DescribeClusterResponse wrong =
            Connection.Ask<DescribeClusterResponse>(new DescribeClusterRequest { EndpointType = 2 }, 1);
        Assert.Equal(ErrorCode.MismatchedEndpointType, (ErrorCode)wrong.ErrorCode);
    }

    [Fact]
    public void DescribeQuorum_tells_of_the_metadata_log_and_of_no_other()
    {
        DescribeQuorumResponse.PartitionData quorum = Quorum("__cluster_metadata");
        Assert.Equal((ErrorCode.None, 1), ((ErrorCode)quorum.ErrorCode, quorum.LeaderId));
        Assert.Equal(1, Assert.Single(quorum.CurrentVoters).ReplicaId);
        Assert.True(quorum.HighWatermark > 0);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, (ErrorCode)Quorum("t").ErrorCode);
        Assert.Equal(1, Quorum("__cluster_metadata", version: 0).LeaderId);
        Assert.Equal(1, Quorum("__cluster_metadata", version: 1).LeaderId);
    }

    [Fact]
    public void Quotas_are_set_by_the_controller_and_shown_by_any_broker()
    {
        AlterClientQuotasRequest alter = new()
        {
            Entries = [new() { Entity = [new() { EntityType = "user", EntityName = null }] }],
        };
        alter.Entries[0].Ops.Add(new() { Key = "request_percentage", Value = 150 });
        Assert.Equal(0, Assert.Single(Connection.Ask<AlterClientQuotasResponse>(alter, 1).Entries).ErrorCode);

        DescribeClientQuotasResponse shown =
            Connection.Ask<DescribeClientQuotasResponse>(new DescribeClientQuotasRequest(), 1);
        Assert.Equal(150, Assert.Single(Assert.Single(shown.Entries!).Values).Value);
    }

    [Fact]
    public void A_controller_that_never_registered_cannot_be_unregistered()
    {
        UnregisterControllerRequest request = new() { ControllerId = 7 };
        UnregisterControllerResponse answer = Connection.Ask<UnregisterControllerResponse>(request, 0);
        Assert.Equal(ErrorCode.ControllerIdNotRegistered, (ErrorCode)answer.ErrorCode);
    }

    [Fact]
    public void UpdateFeatures_refuses_features_and_levels_that_are_not_there()
    {
        UpdateFeaturesRequest unknown = new() { ValidateOnly = true };
        unknown.FeatureUpdates.Add(new() { Feature = "no.such", MaxVersionLevel = 1, UpgradeType = 1 });
        Assert.Equal(
            ErrorCode.InvalidUpdateVersion,
            (ErrorCode)Connection.Ask<UpdateFeaturesResponse>(unknown, 2).ErrorCode);
        UpdateFeaturesRequest high = new() { ValidateOnly = true };
        high.FeatureUpdates.Add(new() { Feature = "metadata.version", MaxVersionLevel = 999, UpgradeType = 1 });
        Assert.Equal(
            ErrorCode.InvalidUpdateVersion,
            (ErrorCode)Connection.Ask<UpdateFeaturesResponse>(high, 2).ErrorCode);
    }

    [Fact]
    public void DescribeLogDirs_tells_the_size_of_each_wanted_partition()
    {
        Node.CreateTopic("a", 2);
        Node.CreateTopic("b", 1);
        DescribeLogDirsRequest request = new() { Topics = [new() { Topic = "a", Partitions = [1] }] };
        DescribeLogDirsResponse.DescribeLogDirsResult directory =
            Assert.Single(Connection.Ask<DescribeLogDirsResponse>(request, 4).Results);
        Assert.Equal((ErrorCode.None, true), ((ErrorCode)directory.ErrorCode, directory.UsableBytes > 0));
        DescribeLogDirsResponse.DescribeLogDirsTopic topic = Assert.Single(directory.Topics);
        Assert.Equal(("a", 1), (topic.Name, Assert.Single(topic.Partitions).PartitionIndex));
        directory = Assert.Single(
            Connection.Ask<DescribeLogDirsResponse>(new DescribeLogDirsRequest { Topics = null }, 1).Results);
        Assert.Equal(["a", "b"], directory.Topics.Select(static dirsTopic => dirsTopic.Name));
    }

    [Fact]
    public void UnregisterBroker_knows_only_brokers_that_are_registered() => Assert.Equal(
        ErrorCode.BrokerIdNotRegistered,
        (ErrorCode)Connection.Ask<UnregisterBrokerResponse>(new UnregisterBrokerRequest { BrokerId = 9 }, 0)
            .ErrorCode);

    /// <summary>Two topics make a short answer; many with long names make one that is written in pieces.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(400)]
    public void Metadata_of_all_topics_is_whole_in_every_version(int topics)
    {
        CreateTopicsRequest create = new() { TimeoutMs = 30_000 };
        for (int topic = 0; topic < topics; topic++)
        {
            create.Topics.Add(new()
            {
                Name = $"{topic:D4}-{new string('t', 200)}",
                NumPartitions = 1,
                ReplicationFactor = 1,
            });
        }

        Assert.All(
            Connection.Ask<CreateTopicsResponse>(create, 7).Topics, static topic => Assert.Equal(0, topic.ErrorCode));
        for (short version = 0; version <= 13; version++)
        {
            MetadataRequest request = new() { Topics = version == 0 ? [] : null };
            // Two requests in one go: the second waits for the first, whichever way that is written.
            Connection.Send([.. Wire.Frame(request, version, 1), .. Wire.Frame(request, version, 2)]);
            for (int correlationId = 1; correlationId <= 2; correlationId++)
            {
                MetadataResponse told = Wire.Decode<MetadataResponse>(Connection.Receive()!, version, correlationId);
                Assert.Equal(create.Topics.Select(static topic => topic.Name), told.Topics.Select(static t => t.Name));
                Assert.All(told.Topics, static topic => Assert.Equal(1, topic.Partitions[0].LeaderId));
                Assert.Equal(Node.Port, Assert.Single(told.Brokers).Port);
                Assert.Equal(version >= 2 ? TestNode.ClusterId : null, told.ClusterId);
            }
        }
    }

    [Fact]
    public void DescribeTopicPartitions_goes_on_at_its_cursor()
    {
        Node.CreateTopic("a", 3);
        Node.CreateTopic("b");
        DescribeTopicPartitionsRequest request = new() { ResponsePartitionLimit = 2 };
        DescribeTopicPartitionsResponse first = Connection.Ask<DescribeTopicPartitionsResponse>(request, 0);
        Assert.Equal(["a0", "a1"], Partitions(first));
        request.Cursor = new() { TopicName = first.NextCursor!.TopicName, PartitionIndex = 2 };
        DescribeTopicPartitionsResponse second = Connection.Ask<DescribeTopicPartitionsResponse>(request, 0);
        Assert.Equal(["a2", "b0"], Partitions(second));
        Assert.Null(second.NextCursor);
    }

    [Fact]
    public void OffsetForLeaderEpoch_tells_where_an_epoch_ended()
    {
        Node.CreateTopic("t");
        Connection.Ask<ProduceResponse>(Wire.Produce("t", TestBatch.Of("a", "b")), 9);
        Assert.Equal((ErrorCode.None, 2L), EndOf(epoch: 0, current: -1));
        Assert.Equal((ErrorCode.None, -1L), EndOf(epoch: 7, current: 0));
        Assert.Equal((ErrorCode.UnknownLeaderEpoch, -1L), EndOf(epoch: 0, current: 5));
        Assert.Equal((ErrorCode.FencedLeaderEpoch, -1L), EndOf(epoch: 0, current: -5));
    }

    private static int Port(DescribeClusterResponse response) => Assert.Single(response.Brokers).Port;

    private static IEnumerable<string> Partitions(DescribeTopicPartitionsResponse response) =>
        response.Topics.SelectMany(static topic =>
            topic.Partitions.Select(partition => $"{topic.Name}{partition.PartitionIndex}"));

    private DescribeQuorumResponse.PartitionData Quorum(string topic, short version = 2)
    {
        DescribeQuorumRequest request = new();
        request.Topics.Add(new() { TopicName = topic, Partitions = [new() { PartitionIndex = 0 }] });
        return Connection.Ask<DescribeQuorumResponse>(request, version).Topics[0].Partitions[0];
    }

    private (ErrorCode Error, long End) EndOf(int epoch, int current)
    {
        OffsetForLeaderEpochRequest request = new() { ReplicaId = -1 };
        request.Topics.Add(new()
        {
            Topic = "t",
            Partitions = [new() { Partition = 0, CurrentLeaderEpoch = current, LeaderEpoch = epoch }],
        });
        OffsetForLeaderEpochResponse.EpochEndOffset told =
            Connection.Ask<OffsetForLeaderEpochResponse>(request, 4).Topics[0].Partitions[0];
        return ((ErrorCode)told.ErrorCode, told.EndOffset);
    }
}
