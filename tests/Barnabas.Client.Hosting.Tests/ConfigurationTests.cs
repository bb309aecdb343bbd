using Barnabas.Client.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Barnabas.Client.Hosting.Tests;

public sealed class ConfigurationTests
{
    private static readonly string[] Servers = ["--Kafka:bootstrap.servers=a:9092"];

    [Theory]
    [InlineData("GroupId", "group.id")]
    [InlineData("group.id", "GroupId")]
    [InlineData("GroupId", "Group:Id")]
    [InlineData("Consumer:GroupId", "GROUPID")]
    public void The_later_source_wins_in_any_spelling(string earlier, string later)
    {
        using ConfigurationManager configuration = new();
        configuration.AddConfiguration(Build([.. Servers, $"--Kafka:{earlier}=file"]));
        configuration.AddCommandLine([$"--Kafka:{later}=line"]);
        ConsumerOptions options = ConsumerOptions.From(configuration.GetSection("Kafka").ToProperties("Consumer"));
        Assert.Equal("line", options.GroupId);
        Assert.Empty(options.IgnoredProperties);
    }

    [Theory]
    [InlineData("GroupId=g", true)]
    [InlineData("group.id=g", false)]
    [InlineData("BarnabasDefaults=Confluent", false)]
    public async Task Confluents_spelling_gets_a_warning_about_the_defaults(string setting, bool warns)
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        IConfigurationRoot configuration = Build(
        [
            $"--Kafka:bootstrap.servers={kafka.BootstrapServers}", "--Kafka:allow.auto.create.topics=false",
            $"--Kafka:{setting}",
        ]);
        TaskCompletionSource<ClientEvent> first = new();
        ConsumerOptions options = ConsumerOptions.From(configuration.GetSection("Kafka").ToProperties());
        await using KafkaConsumer consumer = new(options with { EventRaised = raised => first.TrySetResult(raised) });
        // Another event follows in any case.
        consumer.Assign([new Kernel.TopicPartition("absent", 0)]);
        Assert.Matches(
            warns ? @"\(Kafka:GroupId\).*isolation\.level" : "absent",
            (await first.Task.WaitAsync(TestHost.Patience)).Message);
    }

    [Fact]
    public void An_old_name_in_a_later_source_wins_too()
    {
        IConfigurationRoot configuration = Build(Servers, ["--Kafka:metadata.broker.list=b:9092"]);
        Assert.Equal(
            "b:9092", ClientOptions.From(configuration.GetSection("Kafka").ToProperties()).BootstrapServers.ToString());
    }

    [Fact]
    public void Nested_sections_are_read_or_reported()
    {
        IConfigurationRoot configuration = Build(
        [
            "--Kafka:BootstrapServers:0=a:9092", "--Kafka:BootstrapServers:1=b:9092",
            "--Kafka:Security:Protocol=SaslPlaintext", "--Kafka:Sasl:Mechanism=Plain", "--Kafka:sasl:username=ada",
            "--Kafka:Sasl:Password=secret", "--Kafka:Consumer:GroupId=g", "--Kafka:Topics:Orders=orders",
            "--Kafka:ClientId=one", "--Kafka:client.id=two",
        ]);
        ConsumerOptions options = ConsumerOptions.From(configuration.GetSection("Kafka").ToProperties());
        Assert.Equal((2, "PLAIN", "one"), (options.BootstrapServers.Count, options.Sasl!.Mechanism, options.ClientId));
        Assert.Equal(["Kafka:client.id", "consumer:group.id", "topics:orders"], options.IgnoredProperties);
    }

    [Fact]
    public async Task Producers_and_consumers_take_their_options_from_the_configuration()
    {
        await using EmbeddedBroker kafka = await EmbeddedBroker.StartAsync();
        TaskCompletionSource<int> handled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TestHost host = new(TestHost.Patience, builder =>
        {
            builder.Configuration.AddCommandLine(
            [
                $"--Kafka:BootstrapServers={kafka.BootstrapServers}", "--Kafka:Producer:MessageMaxBytes=1000",
                "--Kafka:Consumer:GroupId=g", "--Kafka:Consumer:AutoOffsetReset=Earliest",
            ]);
            builder.Services.AddKafkaProducer().AddKafkaProducer<int, int>();
            builder.Services.AddKafkaConsumer<int, int, TestHost.Handler>(["t"]);
            builder.Services.AddSingleton<TestHost.Handle>(
                (record, _) => Task.FromResult(handled.TrySetResult(record.Value)));
        });
        await host.StartAsync();
        await host.Services.GetRequiredService<IKafkaProducer<int, int>>().ProduceAsync("t", 0, 7);
        Assert.Equal(7, await handled.Task.WaitAsync(TestHost.Patience));
        KafkaException large = await Assert.ThrowsAsync<KafkaException>(() => host.Services
            .GetRequiredService<KafkaProducer>().ProduceAsync(new ProducerRecord("t") { Value = new byte[2000] }));
        Assert.Contains("max.request.size is 1000", large.Message, StringComparison.Ordinal);
        await host.StopAsync();
    }

    private static IConfigurationRoot Build(params string[][] sources)
    {
        ConfigurationBuilder builder = new();
        Array.ForEach(sources, source => builder.AddCommandLine(source));
        return builder.Build();
    }
}
