using Barnabas.Broker;
using Barnabas.Metadata;

namespace Barnabas.Host;

/// <summary>
/// The lag of the groups that this broker coordinates, under the names and labels of the common Kafka exporters.
/// </summary>
internal static class ConsumerLag
{
    public static void AddTo(MetricRegistry registry, BrokerNode broker, TimeProvider time)
    {
        // Separate, because the state of share groups may be unavailable for long.
        SlowReading<PartitionLag> committed = Reading(broker, time, static groups => groups.ReadCommittedAsync());
        SlowReading<PartitionLag> shared = Reading(broker, time, static groups => groups.ReadSharedAsync());
        Add("lag", "records", static lag => lag.Records!.Value);
        Add("lag_seconds", "s", static lag => Math.Round(lag.Age.TotalSeconds, 1));
        Add("current_offset", "offset", static lag => lag.Position.Offset);
        registry.Add(
            "barnabas:type=consumergroup,name=partitions_with_unknown_lag",
            "partitions",
            () => Read().Count(static lag => lag.Records is null));

        IEnumerable<PartitionLag> Read()
        {
            Func<List<PartitionLag>>[] both = [committed.Begin(), shared.Begin()];
            return both.SelectMany(static wait => wait());
        }

        // The largest first, because the number of samples is limited.
        void Add(string name, string unit, Func<PartitionLag, double> value) => registry.Add(
            "kafka:type=consumergroup,name=" + name,
            MetricKind.Value,
            unit,
            () => Read()
                .Where(static lag => lag.Records is not null)
                .OrderByDescending(static lag => lag.Records)
                .Select(lag => Sample.Of(
                    value(lag),
                    ("consumergroup", lag.Position.Group),
                    ("topic", lag.Position.Partition.Topic),
                    ("partition", $"{lag.Position.Partition.Partition}"))));
    }

    private static SlowReading<PartitionLag> Reading(
        BrokerNode broker, TimeProvider time, Func<GroupPositions, Task<List<GroupPosition>>> read)
    {
        LagTracker tracker = new(
            id => broker.Gauges?.Find(id) is { IsOnline: true } replica ? replica.Log.HighWatermark.Value : null,
            name => broker.Image.Topics.TryGet(name, out TopicImage? topic) ? topic.Id : Uuid.Zero);
        return new SlowReading<PartitionLag>(
            async () =>
            {
                if (broker is not { Groups: { } groups, PartitionEnds: { } ends })
                {
                    return [];
                }

                List<GroupPosition> positions = await read(new GroupPositions(groups, ends));
                // An offset can be committed for a partition that does not exist.
                positions.RemoveAll(position =>
                    !broker.Image.Topics.TryGet(position.Partition.Topic, out TopicImage? topic)
                    || !topic.TryGetPartition(position.Partition.Partition, out _));
                return tracker.Update(positions, time.Monotonic);
            },
            time);
    }
}
