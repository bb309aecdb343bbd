using Barnabas.Coordination;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>The persister and the APIs of the share coordinator on a whole node.</summary>
public sealed class ShareStateApiTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public void State_is_created_on_first_use_served_to_other_brokers_and_kept_over_a_restart()
    {
        using TestNode node = TestNode.Start("share.coordinator.state.topic.num.partitions=3");
        SharePartitionKey key = new("g", node.CreateTopic("t", 2), 1);
        Assert.Null(node.Broker.ShareCoordinator);
        Assert.Equal(ErrorCode.None, Await(done => node.Broker.ShareState!.Initialize(key, 3, -1, done)).Error);

        using (RawConnection connection = node.Connect())
        {
            FindCoordinatorRequest find = new() { KeyType = 2, CoordinatorKeys = [key.ToString(), "g"] };
            Assert.Equal(
                [(ErrorCode.None, node.Port), (ErrorCode.InvalidRequest, -1)],
                connection.Ask<FindCoordinatorResponse>(find, 6).Coordinators
                    .Select(static found => ((ErrorCode)found.ErrorCode, found.Port)));

            WriteShareGroupStateRequest.PartitionData write = new()
            {
                Partition = 1,
                StateEpoch = 3,
                StartOffset = 10,
                DeliveryCompleteCount = 2,
                StateBatches = [new() { FirstOffset = 12, LastOffset = 13, DeliveryState = 2, DeliveryCount = 1 }],
            };
            WriteShareGroupStateRequest request = new()
            {
                GroupId = "g",
                Topics = [new() { TopicId = key.TopicId, Partitions = [write, new() { Partition = 0 }] }],
            };
            Assert.True(SpinWait.SpinUntil(
                () => connection.Ask<WriteShareGroupStateResponse>(request, 1).Results.Single().Partitions
                    .Select(static told => (told.Partition, (ErrorCode)told.ErrorCode))
                    .SequenceEqual([(1, ErrorCode.None), (0, ErrorCode.InvalidRequest)]),
                Patience));
            request.GroupId = "";
            Assert.Empty(connection.Ask<WriteShareGroupStateResponse>(request, 1).Results);
        }

        node.Close();
        node.Open();
        IShareStatePersister persister = node.Broker.ShareState!;
        ShareStateResult read = Await(done => persister.Read(key, 1, done));
        Assert.Equal((ErrorCode.None, 3, 10), (read.Error, read.StateEpoch, read.StartOffset));
        Assert.Equal([new(12, 13, DeliveryState.Acknowledged, 1)], read.Batches);
        Assert.Equal(2, Await(done => persister.ReadSummary(key, done)).DeliveryCompleteCount);
        Assert.Equal(ErrorCode.None, Await(done => persister.Delete(key, done)).Error);
        Assert.Equal(ErrorCode.InvalidRequest, Await(done => persister.Read(key, 1, done)).Error);

        SharePartitionKey gone = key with { TopicId = new Uuid(1, 2) };
        Assert.Equal(ErrorCode.None, Await(done => persister.Delete(gone, done)).Error);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Await(done => persister.Initialize(gone, 1, -1, done)).Error);
        Assert.Empty(node.Faults);
    }

    private static ShareStateResult Await(Action<Action<ShareStateResult>> start)
    {
        ShareStateResult? result = null;
        start(told => Volatile.Write(ref result, told));
        Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref result) is not null, Patience));
        return result!;
    }
}
