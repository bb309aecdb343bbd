using Barnabas.Streams;

namespace Barnabas.Client.SchemaRegistry.Tests;

/// <summary>Streams applications whose records have their schemas in a registry.</summary>
public sealed class StreamsTests : IDisposable
{
    private readonly RegistryServer _server = new();

    public void Dispose() => _server.Dispose();

    [Fact]
    public async Task Records_stores_and_changelogs_can_have_schemas()
    {
        string registryUrl = _server.Url;
        // The guide's example.
        using SchemaRegistryClient registry = new(registryUrl);
        StreamsBuilder builder = new();
        builder.SetDefaultSerde(SchemaSerdes.Avro<Reading>(registry));
        builder.Stream<string, Reading>("readings")
            .GroupByKey()
            .Reduce((highest, next) => next.Value > highest.Value ? next : highest, "highest")
            .ToStream()
            .To("highest-by-sensor");

        using TopologyTestDriver driver = new(builder.Build());
        TestInputTopic<string, Reading> readings = driver.CreateInputTopic<string, Reading>("readings");
        foreach (double value in (double[])[280, 285, 270])
        {
            readings.Pipe("roof", new Reading { Sensor = "roof", Value = value });
        }

        TestOutputTopic<string, Reading> highest =
            driver.CreateOutputTopic<string, Reading>("highest-by-sensor");
        Assert.Equal([280, 285, 285], highest.ReadAll().Select(static record => record.Value.Value));
        Assert.Equal(
            ["highest-by-sensor-value", "readings-value", "test-highest-changelog-value"],
            await registry.ListSubjectsAsync());
    }

    [Fact]
    public async Task Keys_of_stores_have_the_subject_of_keys()
    {
        using SchemaRegistryClient registry = new(_server.Url);
        StreamsBuilder builder = new();
        builder.SetDefaultSerde(SchemaSerdes.Avro<Reading>(registry));
        builder.Stream<Reading, string>("readings").GroupByKey().Count("counts");
        using TopologyTestDriver driver = new(builder.Build());
        driver.CreateInputTopic<Reading, string>("readings").Pipe(new Reading { Sensor = "roof" }, "");
        Assert.Equal(["readings-key", "test-counts-changelog-key"], await registry.ListSubjectsAsync());
    }
}
