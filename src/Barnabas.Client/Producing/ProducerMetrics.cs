using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Barnabas.Client;

/// <summary>The observable metrics of a producer, measured until it is closed.</summary>
internal sealed class ProducerMetrics : IDisposable
{
    // Static like the instruments, whose callbacks measure all producers. OpenTelemetry identifies an instrument by its
    // name and that of its meter: if each producer had its own, the first to be closed would end them all.
    private static readonly ConcurrentDictionary<ProducerMetrics, ProducerOptions> Open = new();

    private readonly Func<BufferUsage> _usage;

    static ProducerMetrics()
    {
        Add("kafka.producer.buffer.usage", "By", "Buffer memory that is in use.", static (now, _) => now.Bytes);
        Add(
            "kafka.producer.buffer.limit",
            "By",
            "Buffer memory of the producer.",
            static (_, options) => options.BufferBytesMax);
        Add(
            "kafka.producer.buffer.records",
            "{record}",
            "Records in the buffer, which are not acknowledged yet.",
            static (now, _) => now.Records);
        Add(
            "kafka.producer.blocked.records",
            "{record}",
            "Records that wait for buffer memory.",
            static (now, _) => now.Blocked);
    }

    /// <param name="options">The options of the producer.</param>
    /// <param name="usage">Returns what the buffer contains; called on any thread.</param>
    public ProducerMetrics(ProducerOptions options, Func<BufferUsage> usage)
    {
        _usage = usage;
        Open[this] = options;
    }

    public void Dispose() => Open.TryRemove(this, out _);

    private static void Add(
        string name, string unit, string description, Func<BufferUsage, ProducerOptions, long> value) =>
        ClientMetrics.Meter.CreateObservableUpDownCounter(name, () => Measure(value), unit, description);

    /// <summary>Returns one measurement for each client id: of several, only the last would count.</summary>
    private static IEnumerable<Measurement<long>> Measure(Func<BufferUsage, ProducerOptions, long> value)
    {
        Dictionary<string, long> sums = new(StringComparer.Ordinal);
        foreach ((ProducerMetrics producer, ProducerOptions options) in Open)
        {
            sums[options.ClientId] = sums.GetValueOrDefault(options.ClientId) + value(producer._usage(), options);
        }

        return sums.Select(static sum => new Measurement<long>(
            sum.Value, new KeyValuePair<string, object?>("messaging.client.id", sum.Key)));
    }
}
