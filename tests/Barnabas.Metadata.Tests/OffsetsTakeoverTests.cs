using System.Collections.Immutable;

using Barnabas.Kernel;
using Barnabas.Protocol;
using Barnabas.Simulation;

namespace Barnabas.Metadata.Tests;

/// <summary>In ZooKeeper mode, broker 1 falls silent. It leads a partition of the offsets and one of records.</summary>
public sealed class OffsetsTakeoverTests
{
    private static readonly Uuid Offsets = new(1, 100);
    private static readonly Uuid Orders = new(2, 100);

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 2)]
    public void The_coordinator_stays_if_a_replica_would_miss_a_deletion(int lacking, int coordinator)
    {
        ControllerOptions options = new() { ClusterId = ControllerContext.ClusterId, NodeId = new BrokerId(3) };
        TreeObserver observer = new(options, new PlainConfigs(), new SimulatedRandom(1), default);
        observer.SetBrokers([.. Enumerable.Range(1, 3).Select(id => Broker(id, takesOver: id != lacking))], default);
        observer.Adopt([.. Topic("__consumer_offsets", Offsets), .. Topic("orders", Orders)], default);

        observer.SetSilent(new HashSet<(BrokerId, long)> { (new BrokerId(1), 10) });
        observer.Repair(static (_, _) => BrokerRestart.None, isFirst: false, default);

        int LeaderOf(Uuid topic) => observer.Core.Image.FindPartition(new TopicIdPartition(topic, 0))!.Leader.Value;
        Assert.Equal((coordinator, 2), (LeaderOf(Offsets), LeaderOf(Orders)));
    }

    private static BrokerRegistration Broker(int id, bool takesOver)
    {
        var features = ImmutableSortedDictionary.Create<string, VersionRange>(StringComparer.Ordinal);
        return new BrokerRegistration
        {
            Id = new BrokerId(id),
            Epoch = 10,
            IncarnationId = new Uuid(id, 10),
            Endpoints = [new Endpoint("PLAINTEXT", "localhost", 9092, 0)],
            Features = takesOver ? features.Add(OffsetsTakeover.FeatureName, default) : features,
            LogDirectories = [],
        };
    }

    private static MessageAndVersion[] Topic(string name, Uuid id) =>
    [
        new(new TopicRecord { Name = name, TopicId = id }, 0),
        new(
            new PartitionRecord
            {
                TopicId = id,
                PartitionId = 0,
                Replicas = [1, 2],
                Isr = [1, 2],
                Leader = 1,
                LeaderEpoch = 0,
                PartitionEpoch = 0,
            },
            0),
    ];
}
