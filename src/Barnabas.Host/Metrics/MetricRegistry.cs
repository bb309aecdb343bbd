using System.Diagnostics.Metrics;

namespace Barnabas.Host;

/// <summary>
/// All metrics of a node under Kafka's names. Other projects have their own counters, which are registered here. The
/// same values are published by a <see cref="Meter"/>, for listeners within the process. Thread-safe.
/// </summary>
/// <param name="time">Null for the system clock.</param>
public sealed class MetricRegistry(TimeProvider? time = null) : IDisposable
{
    /// <summary>The name of the <see cref="System.Diagnostics.Metrics.Meter"/>.</summary>
    public const string MeterName = "Barnabas";

    /// <summary>The maximum number of metrics, which bounds their memory.</summary>
    public const int MetricsMax = 100_000;

    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly Lock _lock = new();
    private readonly Meter _meter = new(MeterName, BuildFacts.Version);
    private readonly HashSet<(string Bean, string Family)> _names = [];
    private readonly List<Metric> _metrics = [];

    /// <summary>A copy of the metrics added so far, in that order.</summary>
    public IReadOnlyList<Metric> Metrics
    {
        get
        {
            lock (_lock)
            {
                return [.. _metrics];
            }
        }
    }

    /// <summary>
    /// Registers a counter, for example <c>kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec</c>.
    /// </summary>
    public void Add(string bean, string unit, Counter counter) =>
        Add(bean, MetricKind.Count, unit, () => [Sample.Of(counter.Value)]);

    /// <summary>
    /// Registers a gauge that is read on request. <paramref name="read"/> must be fast and must not throw.
    /// </summary>
    public void Add(string bean, string unit, Func<double> read) =>
        Add(bean, MetricKind.Value, unit, () => [Sample.Of(read())]);

    /// <summary>
    /// Registers a metric with labels that is read on request, by any thread. <paramref name="scale"/> is the factor
    /// from recorded values of a distribution to <paramref name="unit"/>.
    /// </summary>
    public void Add(string bean, MetricKind kind, string unit, Func<IEnumerable<Sample>> read, double scale = 1) =>
        Add(MetricName.Parse(bean, kind), kind, unit, read, scale);

    public void Dispose() => _meter.Dispose();

    internal void Add(MetricName name, MetricKind kind, string unit, Func<IEnumerable<Sample>> read, double scale = 1)
    {
        Metric metric = new(name, kind, unit, read, _time) { Scale = scale };
        if (TryAdd(metric))
        {
            Publish(metric);
        }
    }

    /// <summary>
    /// For listeners within the process. For a distribution it publishes the count and the 99th percentile.
    /// </summary>
    private void Publish(Metric metric)
    {
        string family = metric.Name.Family;
        string bean = metric.Name.Bean;
        switch (metric.Kind)
        {
            case MetricKind.Count:
                _meter.CreateObservableCounter(family, () => Measure(metric, static s => s.Value), metric.Unit, bean);
                break;
            case MetricKind.Value:
                _meter.CreateObservableGauge(family, () => Measure(metric, static s => s.Value), metric.Unit, bean);
                break;
            default:
                _meter.CreateObservableCounter(
                    family + "_count", () => Measure(metric, static s => s.Value), metric.Unit, bean);
                _meter.CreateObservableGauge(
                    family + "_p99",
                    () => Measure(metric, s => s.Recent!.Quantile(0.99) * metric.Scale),
                    metric.Unit,
                    bean);
                break;
        }
    }

    private static IEnumerable<Measurement<double>> Measure(Metric metric, Func<Sample, double> value) =>
        metric.Samples.Select(sample => new Measurement<double>(
            value(sample),
            sample.Labels.Select(static label => new KeyValuePair<string, object?>(label.Key, label.Value))));

    private bool TryAdd(Metric metric)
    {
        lock (_lock)
        {
            if (_metrics.Count >= MetricsMax || !_names.Add((metric.Name.Bean, metric.Name.Family)))
            {
                return false;
            }

            _metrics.Add(metric);
            return true;
        }
    }
}
