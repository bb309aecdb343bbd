using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using Barnabas.Client.Testing;

namespace Barnabas.Client.Tests;

/// <summary>Runs alone, because a listener turns on the traces of all clients in the process.</summary>
[CollectionDefinition(nameof(ClientTracesTests), DisableParallelization = true)]
[Collection(nameof(ClientTracesTests))]
public sealed class ClientTracesTests : IDisposable
{
    private const string Trace = "4bf92f3577b34da6a3ce929d0e0e4736";

    private static readonly Records.RecordHeader[] Forwarded =
    [
        new("traceparent", Encoding.ASCII.GetBytes($"00-{Trace}-00f067aa0ba902b7-01")),
        new("tracestate", "vendor=1"u8.ToArray()),
        new("kind", "order"u8.ToArray()),
    ];

    private readonly ConcurrentQueue<Activity> _ended = new();
    private readonly ActivityListener _listener;

    public ClientTracesTests()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == KafkaTelemetry.Name,
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    [Fact]
    public void A_forwarded_record_belongs_to_its_trace()
    {
        using Activity? span = ClientTraces.StartSending("topic", Forwarded, out Records.RecordHeader[] headers);

        Assert.Equal((Trace, "00f067aa0ba902b7"), ($"{span!.TraceId}", $"{span.ParentSpanId}"));
        Assert.Equal(["order", span.Id, "vendor=1"], headers.Select(TextOf));
    }

    [Fact]
    public void The_current_span_comes_before_that_of_a_forwarded_record()
    {
        using Activity current = new Activity("current").Start();
        using Activity? span = ClientTraces.StartSending("topic", Forwarded, out Records.RecordHeader[] headers);

        Assert.Equal(current.Id, span!.ParentId);
        Assert.Equal(["order", span.Id], headers.Select(TextOf));
    }

    [Fact]
    public async Task The_span_of_a_delivery_does_not_stay_the_current_one()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        await using KafkaProducer<Null, string> producer = new(
            new ProducerOptions { BootstrapServers = kafka.BootstrapServers });
        await producer.ProduceAsync("t", default, "tea");
        Assert.Null(Activity.Current);
        await producer.ProduceAsync("t", default, "milk");
        Assert.Null(Activity.Current);
        Assert.Equal(2, _ended.Select(static span => span.TraceId).Distinct().Count());
        Assert.All(_ended, static span => Assert.Null(span.Parent));

        // A request that has ended elsewhere is still the current span of what it started.
        Activity request = new Activity("request").Start();
        await Task.Run(request.Stop);
        await producer.ProduceAsync("t", default, "sugar");
        Assert.Same(request, Activity.Current);
    }

    [Fact]
    public async Task The_span_of_a_refused_call_ends()
    {
        await using KafkaProducer<Null, string> producer = new(
            new ProducerOptions { BootstrapServers = ClosedPort.Address });
        await Assert.ThrowsAnyAsync<ArgumentException>(() => producer.ProduceAsync("", default, "tea"));
        Assert.Null(Activity.Current);
        Assert.Equal(ActivityStatusCode.Error, Assert.Single(_ended).Status);
    }

    public void Dispose() => _listener.Dispose();

    private static string TextOf(Records.RecordHeader header) => Encoding.ASCII.GetString(header.Value!.Value.Span);
}
