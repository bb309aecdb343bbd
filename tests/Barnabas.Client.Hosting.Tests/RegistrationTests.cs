using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Barnabas.Client.Hosting.Tests;

public sealed class RegistrationTests
{
    [Fact]
    public void Producers_for_two_clusters_are_told_apart_by_their_keys()
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Kafka:BootstrapServers"] = "a:9092",
            ["Archive:BootstrapServers"] = "b:9092",
        });
        builder.Services.AddSingleton(Serdes.Utf8);
        builder.Services.AddKafkaProducer<string, string>(
            ProducerOptions.From(builder.Configuration.GetSection("Kafka").ToProperties()));
        // The guide's example.
        builder.Services.AddKafkaProducer<string, string>(
            services => ProducerOptions.From(
                services.GetRequiredService<IConfiguration>().GetSection("Archive").ToProperties()),
            values: services => services.GetRequiredService<ISerde<string>>(),
            serviceKey: "archive");

        // A container that is disposed without await accepts only services that can be, too.
        using ServiceProvider built = builder.Services.BuildServiceProvider();
        IKafkaProducer<string, string> producer = built.GetRequiredService<IKafkaProducer<string, string>>();
        IKafkaProducer<string, string> archive =
            built.GetRequiredKeyedService<IKafkaProducer<string, string>>("archive");
        Assert.Same(built.GetRequiredService<KafkaProducer<string, string>>(), producer);
        Assert.Same(built.GetRequiredKeyedService<KafkaProducer<string, string>>("archive"), archive);
        Assert.NotSame(producer, archive);
    }

    [Fact]
    public void A_consumer_is_registered_for_services_that_poll_by_themselves()
    {
        ServiceCollection collection = new();
        collection.AddLogging();
        collection.AddKafkaConsumer<string, int>(
            static _ => new ConsumerOptions { BootstrapServers = "a:9092", GroupId = "g" });
        using ServiceProvider services = collection.BuildServiceProvider();
        Assert.Same(
            services.GetRequiredService<KafkaConsumer<string, int>>(),
            services.GetRequiredService<IKafkaConsumer<string, int>>());
    }

    [Fact]
    public void Sections_written_for_Confluents_options_are_understood()
    {
        IConfigurationRoot configuration = new ConfigurationBuilder()
            .AddInMemoryCollection(new Dictionary<string, string?>
            {
                ["Kafka:bootstrap.servers"] = "a:9092",
                ["Kafka:BootstrapServers"] = "b:9092",
                ["Kafka:SecurityProtocol"] = "SaslSsl",
                ["Kafka:SslEndpointIdentificationAlgorithm"] = "None",
                ["Kafka:SaslMechanism"] = "ScramSha512",
                ["Kafka:SaslUsername"] = "ada",
                ["Kafka:SaslPassword"] = "secret",
                ["Kafka:GroupId"] = "ReadCommitted",
                ["Kafka:AutoOffsetReset"] = "Earliest",
                ["Kafka:IsolationLevel"] = "ReadCommitted",
                ["Kafka:PartitionAssignmentStrategy"] = "CooperativeSticky",
                ["Kafka:Topics:Orders"] = "orders",
            })
            .Build();
        ConsumerOptions options = ConsumerOptions.From(configuration.GetSection("Kafka").ToProperties());
        Assert.Equal(("b:9092", "ReadCommitted"), (options.BootstrapServers.ToString(), options.GroupId));
        Assert.Equal("SCRAM-SHA-512", options.Sasl!.Mechanism);
        Assert.False(options.Tls!.CheckHostName);
        Assert.Equal(
            (AutoOffsetReset.Earliest, IsolationLevel.ReadCommitted),
            (options.AutoOffsetReset, options.IsolationLevel));
        Assert.IsType<CooperativeStickyAssignor>(Assert.Single(options.Assignors));
    }

    [Fact]
    public void Names_and_values_are_understood_in_any_case()
    {
        // As in a file and in environment variables.
        IConfigurationRoot configuration = new ConfigurationBuilder()
            .AddInMemoryCollection(new Dictionary<string, string?>
            {
                ["Kafka:BootstrapServers"] = "a:9092",
                ["Kafka:groupId"] = "g",
                ["Kafka:acks"] = "all",
            })
            .AddInMemoryCollection(new Dictionary<string, string?>
            {
                ["KAFKA:BOOTSTRAPSERVERS"] = "b:9092",
                ["KAFKA:SECURITYPROTOCOL"] = "saslPlaintext",
                ["KAFKA:SASLMECHANISM"] = "SCRAMSHA256",
                ["KAFKA:SASLUSERNAME"] = "ada",
                ["KAFKA:SASLPASSWORD"] = "secret",
                ["KAFKA:QUEUEDMINMESSAGES"] = "1000",
                ["KAFKA:SOCKETTIMEOUTMS"] = "5000",
                ["KAFKA:ENABLEDELIVERYREPORTS"] = "true",
            })
            .Build();
        ConsumerOptions options = ConsumerOptions.From(configuration.GetSection("Kafka").ToProperties());
        Assert.Equal(("b:9092", "g"), (options.BootstrapServers.ToString(), options.GroupId));
        Assert.Equal("SCRAM-SHA-256", options.Sasl!.Mechanism);
        Assert.Equal(TimeSpan.FromSeconds(5), options.RequestTimeout);
    }

    [Fact]
    public void A_function_decides_about_failed_records()
    {
        // The guide's example.
        static FailureResponse OnFailure(FailedRecord failed) =>
            failed.Attempts < 5 ? FailureResponse.Retry : FailureResponse.DeadLetter("orders-failed");

        Assert.Same(FailureResponse.Retry, OnFailure(new FailedRecord(default, new InvalidDataException(), 4)));
        Assert.NotSame(FailureResponse.Retry, OnFailure(new FailedRecord(default, new InvalidDataException(), 5)));
    }
}
