using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>Requests to the controllers of Apache Kafka 3, which lack the newest versions.</summary>
public sealed class OlderControllerTests
{
    [Fact]
    public void A_heartbeat_goes_without_cordoned_directories()
    {
        BrokerHeartbeatRequest beat = new() { BrokerEpoch = 7, WantShutDown = true, CordonedLogDirs = [] };
        Assert.True(MessageBytes.TryRead(CommandRequest.In(1, beat).ToBytes(1), 1, out BrokerHeartbeatRequest? sent));
        Assert.Equal((7, true), (sent.BrokerEpoch, sent.WantShutDown));
    }

    [Fact]
    public void A_change_of_the_in_sync_replicas_goes_without_broker_epochs()
    {
        AlterPartitionRequest.PartitionData partition = new() { NewIsrWithEpochs = [new() { BrokerId = 3 }] };
        AlterPartitionRequest change = new() { Topics = [new() { Partitions = [partition] }] };
        Assert.True(MessageBytes.TryRead(CommandRequest.In(2, change).ToBytes(2), 2, out AlterPartitionRequest? sent));
        Assert.Equal([3], sent.Topics[0].Partitions[0].NewIsr);
    }
}
