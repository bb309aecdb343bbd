using Barnabas.Configuration;

namespace Barnabas.Cli.Tests;

public sealed class ContainerTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("container").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("KAFKA_LOG_DIRS", "log.dirs")]
    [InlineData("KAFKA_LISTENER_NAME_A__B_SSL_PROTOCOL", "listener.name.a_b.ssl.protocol")]
    [InlineData("KAFKA_LISTENER_NAME_A_SCRAM___SHA___256_X", "listener.name.a.scram-sha-256.x")]
    [InlineData("KAFKA_HEAP_OPTS", null)]
    [InlineData("KAFKA_", null)]
    [InlineData("PATH", null)]
    public void Variables_stand_for_keys(string variable, string? key)
    {
        Assert.Equal(key, ContainerVariables.KeyOf(variable));
        Assert.Equal(variable, key is null ? variable : ContainerVariables.NameOf(key));
    }

    [Theory]
    [InlineData("KAFKA_NUM_PARTITONS", "KAFKA_NUM_PARTITIONS")]
    [InlineData("KAKFA_NUM_PARTITIONS", "KAFKA_NUM_PARTITIONS")]
    [InlineData("kafka_num_partitions", "KAFKA_NUM_PARTITIONS")]
    [InlineData("KAFKA_CFG_NUM_PARTITIONS", "KAFKA_NUM_PARTITIONS")]
    [InlineData("KAFKA_SSL_KEYSTORE_FILE_NAME", "KAFKA_SSL_KEYSTORE_FILENAME")]
    [InlineData("KAFKA_CLUSTER_ID", "CLUSTER_ID")]
    [InlineData("CLUSTERID", "CLUSTER_ID")]
    public void A_mistyped_variable_gets_one_warning_with_the_right_name(string typed, string meant)
    {
        ContainerConfiguration container = Read($"{typed}=3", "KAFKA_LOG_DIRS=/data", "HOME=/", "KAFKA_OPTS=-Da=b");
        Assert.Equal(
            $"The variable {typed} is ignored. Did you mean {meant}?", Assert.Single(Parse(container).Notes).Message);
    }

    [Theory]
    [InlineData("KAFKA_CONTROLLER_QUORUM_VOTER")]
    [InlineData("KAFKA_CFG_CONTROLLER_QUORUM_VOTERS")]
    [InlineData("KAFAK_ZOOKEEPER_CONNECT")]
    public void A_mistyped_quorum_does_not_make_a_cluster_of_its_own(string typed) => Assert.StartsWith(
        typed, Assert.Throws<CommandFailure>(() => Read($"{typed}=1@a:9093")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("KAFKA_NODE_ID=2")]
    [InlineData("KAFKA_PROCESS_ROLES=broker")]
    [InlineData("KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093")]
    public void Nothing_is_added_to_a_node_of_a_cluster(string variable) => Assert.Empty(Read(variable).Added);

    [Theory]
    [InlineData("localhost:9093", "localhost:9092")]
    [InlineData("localhost:9093", "h:1", "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://h:1,")]
    [InlineData(
        "localhost:29093", "h:9093", "KAFKA_ADVERTISED_LISTENERS=A://h:9093",
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=A:PLAINTEXT")]
    [InlineData("localhost:7", "h:1", "KAFKA_LISTENERS=PLAINTEXT://h:1,CONTROLLER://0.0.0.0:7", "KAFKA_BROKER_ID=0")]
    public void A_single_node_gets_what_it_lacks(string voter, string advertised, params string[] variables)
    {
        NodeConfigurationResult result = Parse(Read(variables));
        Assert.Empty(result.Problems);
        NodeConfiguration node = result.Configuration!;
        Assert.Equal(voter, Assert.Single(node.Voters).Endpoint.ToString());
        Assert.Equal(advertised, $"{node.AdvertisedListeners[0].Host}:{node.AdvertisedListeners[0].Port}");
        Assert.Equal("1", node.Written["offsets.topic.replication.factor"]);
        Assert.Equal(["/tmp/kraft-combined-logs"], node.LogDirectories);
    }

    [Fact]
    public void Variables_win_over_the_file_and_errors_name_their_source()
    {
        File.WriteAllText($"{_folder}/server.properties", "num.partitions=2\nlog.retention.ms=x\nbroker.rack=a\n");
        ContainerConfiguration container = Read("KAFKA_NUM_PARTITIONS=many");
        Assert.Equal("a", container.Keys["broker.rack"]);
        Assert.Equal(
            [$"{_folder}/server.properties: line 2", "KAFKA_NUM_PARTITIONS"],
            Parse(container).Problems.Select(static problem => problem.Message.Split(": Invalid")[0])
                .Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Values_survive_the_written_file()
    {
        File.WriteAllText($"{_folder}/password", "s\u00e9cret\r\n");
        ContainerConfiguration container = Read(
            @"KAFKA_A=one\ntwo\\", "KAFKA_B=one\nnode.id=7\n", "KAFKA_C:D=e", "KAFKA_SSL_KEY_CREDENTIALS=password",
            "KAFKA_SSL_KEYSTORE_FILENAME=password");
        Assert.Equal("one\ntwo\\", container.Keys["a"]);
        Assert.Equal("one\nnode.id=7", container.Keys["b"]);
        Assert.Equal("s\u00e9cret", container.Keys["ssl.key.password"]);
        Assert.Equal($"{_folder}/password", container.Keys["ssl.keystore.location"]);
        Assert.Equal(
            container.Keys.ToDictionary(),
            PropertiesFile.Parse(container.ToProperties()).Entries.ToDictionary(e => e.Key, e => e.Value.Value));
    }

    [Fact]
    public void A_password_in_place_of_its_file_is_not_printed() => Assert.DoesNotContain(
        "hunter2", Assert.Throws<CommandFailure>(() => Read("KAFKA_SSL_KEY_CREDENTIALS=hunter2")).Message);

    [Fact]
    public void Only_a_node_without_any_data_is_formatted()
    {
        NodeConfiguration node = Parse(Read($"KAFKA_LOG_DIRS={_folder}/a,{_folder}/b")).Configuration!;
        Assert.True(Format());

        // A disk that is not mounted.
        Directory.Delete($"{_folder}/a", recursive: true);
        Assert.False(Format());
        Assert.False(Directory.Exists($"{_folder}/a"));

        // Partitions without meta.properties, in a directory other than the first.
        File.Delete($"{_folder}/b/meta.properties");
        Directory.CreateDirectory($"{_folder}/b/orders-0");
        File.WriteAllText($"{_folder}/b/orders-0/00000000000000000000.log", "");
        Assert.Contains("contains partitions", Assert.Throws<CommandFailure>(() => Format()).Message);
        Assert.False(Directory.Exists($"{_folder}/a"));

        bool Format() => AutomaticFormat.Run(node, ContainerConfiguration.DefaultClusterId, static () => null);
    }

    [Fact]
    public void Client_certificates_need_a_trust_store()
    {
        CommandFailure failure = Assert.Throws<CommandFailure>(() => Read(
            "KAFKA_SSL_CLIENT_AUTH=required",
            "KAFKA_ADVERTISED_LISTENERS=SSL://a:1",
            "KAFKA_SSL_TRUSTSTORE_FILENAME="));
        Assert.Contains("needs a trust store", failure.Message);
    }

    [Fact]
    public void A_cleaned_directory_needs_one_command_and_none_if_no_file_is_left()
    {
        NodeConfiguration node = Parse(Read($"KAFKA_LOG_DIRS={_folder}/a")).Configuration!;
        string segment = $"{_folder}/a/orders-0/00000000000000000000.log";
        Directory.CreateDirectory($"{_folder}/a/orders-0");
        File.WriteAllText(segment, "");
        Assert.Contains($"mv '{_folder}/a' '{_folder}/a'.old", Assert.Throws<CommandFailure>(() => Format()).Message);

        File.Delete(segment);
        Assert.True(Format());
        Assert.False(Directory.Exists($"{_folder}/a/orders-0"));

        bool Format() => AutomaticFormat.Run(
            node, ContainerConfiguration.DefaultClusterId, static () => null, isForDevelopment: true);
    }

    private static NodeConfigurationResult Parse(ContainerConfiguration container) =>
        container.WithSources(NodeConfiguration.Parse(PropertiesFile.Parse(""), container.Keys));

    private ContainerConfiguration Read(params string[] variables) => new(
        variables.Select(static variable => variable.Split('=', 2))
            .ToDictionary(static item => item[0], static item => item[1]),
        new FileInfo($"{_folder}/server.properties"),
        _folder);
}
