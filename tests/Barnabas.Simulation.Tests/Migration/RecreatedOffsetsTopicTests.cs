using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Simulation.Tests;

/// <summary>A coordinator in ZooKeeper mode starts over with the successor of its topic.</summary>
public sealed class RecreatedOffsetsTopicTests
{
    private const string Topic = BrokerRig.Topic;

    private readonly DualWriteRig _rig = new DualWriteRig().Migrate();

    private BrokerRig Cluster => _rig.Cluster;

    [Fact]
    public void Commits_are_acknowledged()
    {
        _rig.Pause();
        CreateOffsetsTopic(minInSync: 1, 1, 2);
        Assert.Equal(ErrorCode.None, Cluster.CreateTopic(1, [1]));
        Commit();
        Commit();
        Delete("__consumer_offsets");
        CreateOffsetsTopic(minInSync: 1, 1, 2);

        Commit();
    }

    private void CreateOffsetsTopic(int minInSync, params List<int> replicas)
    {
        CreateTopicsRequest.CreatableTopic topic =
            new() { Name = "__consumer_offsets", NumPartitions = -1, ReplicationFactor = -1 };
        topic.Configs.Add(new() { Name = "min.insync.replicas", Value = $"{minInSync}" });
        for (int number = 0; number < SimulatedBroker.OffsetsPartitions; number++)
        {
            topic.Assignments.Add(new() { PartitionIndex = number, BrokerIds = replicas });
        }

        CreateTopicsRequest request = new() { Topics = [topic] };
        Assert.Equal(0, Cluster.Ask<CreateTopicsResponse>(1, request, 7).Topics[0].ErrorCode);
        _rig.Pause();
    }

    private void Delete(string name) => Assert.Equal(
        0,
        _rig.Quorum.AskOnce<DeleteTopicsResponse>(new DeleteTopicsRequest { TopicNames = [name] }, 5)!
            .Responses[0].ErrorCode);

    private void Commit()
    {
        OffsetCommitRequest request = new()
        {
            GroupId = "g",
            Topics = [new() { Name = Topic, Partitions = [new() { CommittedOffset = 6 }] }],
        };
        Assert.Equal(0, Cluster.Ask<OffsetCommitResponse>(1, request, 8).Topics[0].Partitions[0].ErrorCode);
    }
}
