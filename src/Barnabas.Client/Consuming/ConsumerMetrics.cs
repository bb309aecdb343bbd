using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>The observable metrics of a consumer, measured until it is closed.</summary>
internal sealed class ConsumerMetrics : IDisposable
{
    // Static for the reason given in ProducerMetrics.
    private static readonly ConcurrentDictionary<ConsumerMetrics, ConsumerOptions> Open = new();

    private readonly ConsumerPartitions _partitions;

    static ConsumerMetrics() => ClientMetrics.Meter.CreateObservableGauge(
        "kafka.consumer.lag",
        static () => Open.SelectMany(static consumer => Measure(consumer.Value, consumer.Key._partitions)),
        "{record}",
        "Records of an assigned partition that are not processed yet, as of the last fetch.");

    public ConsumerMetrics(ConsumerOptions options, ConsumerPartitions partitions)
    {
        _partitions = partitions;
        Open[this] = options;
    }

    public void Dispose() => Open.TryRemove(this, out _);

    private static IEnumerable<Measurement<long>> Measure(ConsumerOptions options, ConsumerPartitions partitions)
    {
        foreach ((TopicPartition partition, long lag) in partitions.Lags())
        {
            TagList tags = new()
            {
                { "messaging.client.id", options.ClientId },
                { "messaging.destination.name", partition.Topic },
                { "messaging.destination.partition.id", $"{partition.Partition}" },
            };
            if (options.GroupId is { } group)
            {
                tags.Add("messaging.consumer.group.name", group);
            }

            yield return new Measurement<long>(lag, tags);
        }
    }
}
