using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Barnabas.Client;
using Barnabas.Operations;

namespace Barnabas.Cli.Tests;

/// <summary><c>cluster health</c>, <c>profile</c> and <c>debug bundle</c> as a user runs them.</summary>
public sealed class OperationsTests : IAsyncLifetime
{
    private readonly OwnNode _node = new()
    {
        MoreProperties = $"""
            ssl.keystore.password=PLANTED-1
            listener.name.other.plain.sasl.jaas.config=x.PlainLoginModule required user_bob="PLANTED 2";
            delegation.token.secret.key=PLANTED-3
            # ssl.key.password=PLANTED-4
            some.plugin.setting=PLANTED-5
            sasl.oauthbearer.jwks.endpoint.url=https://me:PLANTED-6@{ClosedPort.Address}/keys?sig=PLANTED-7
            """,
    };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_profile_replaces_the_options_and_a_bundle_has_no_secrets()
    {
        await _node.InitializeAsync();
        string client = Write("client.properties", "ssl.truststore.password=PLANTED-8\nclient.id=f\\u00fc\\\\r\n");
        ToolResult created =
            Run("profile", "create", "test", "--bootstrap-server", _node.Address, "--command-config", client);
        Assert.True(created.ExitCode == 0, created.Error);
        ProfileStore store = new(Path.Combine(_node.Directory, "barnabas", "profiles"));
        store.Use("test");
        Assert.Equal("fü\\r", InputFile.ReadProperties(store.Find("test")).Entries["client.id"].Value);
        Assert.True(OperatingSystem.IsWindows() || store.Find("test").UnixFileMode == PrivateFile.Mode);

        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = _node.Address });
        await admin.CreateTopicsAsync([new NewTopic("doomed"), new NewTopic("kept")]);
        ToolResult deleted = Run("topics", "--delete", "--topic", "doomed");
        Assert.Equal(0, deleted.ExitCode);
        Assert.Contains($"Using the profile test: {_node.Address}", deleted.Error);

        string log = Write("node.log", """
            INFO ordinary line
            WARN leaked PLANTED-1, PLANTED 2, PLANTED-3, PLANTED-5 and PLANTED-8
            {"sasl.password":"PLANTED 9"}
            Authorization: Basic PLANTED-10
            got eyJhbGciOi.PLANTED-11.sig from https://a:PLANTED-12@b/c
            -----BEGIN PRIVATE KEY-----
            PLANTED13
            -----END PRIVATE KEY-----
            """);
        string archive = Path.Combine(_node.Directory, "bundle.tar.gz");
        ToolResult bundled = Run(
            "debug", "bundle", "--file", archive, "--config", _node.Properties, "--log", log, "--timeout", "60000",
            "--metrics", $"http://{ClosedPort.Address}/metrics");
        Assert.True(bundled.ExitCode == 0, bundled.Error);
        Dictionary<string, string> files = Unpack(archive);
        Assert.All(files, static file => Assert.DoesNotContain("PLANTED", file.Value));
        Assert.Contains("ordinary line", files["2-node.log"]);
        Assert.Contains("log.index.interval.bytes=100", files["1-server.properties"]);
        Assert.Contains("log.index.interval.bytes=100", files["configs.txt"]);
        Assert.Contains("\"kept\"", files["status.json"]);
        Assert.StartsWith("the metrics of ", files["missing.txt"]);
        using JsonDocument health = JsonDocument.Parse(files["health.json"]);
        Assert.Equal("Up", health.RootElement.GetProperty("brokers")[0].GetProperty("state").GetString());
    }

    [Theory]
    [InlineData(4, 30, 10)]
    [InlineData(120, 120, 120)]
    public void A_long_timeout_also_applies_to_each_request_and_connection(int timeout, int request, int connection)
    {
        AdminOptions options =
            StatusTimeout.Extend(new() { BootstrapServers = ClosedPort.Address }, TimeSpan.FromSeconds(timeout));
        Assert.Equal(
            (TimeSpan.FromSeconds(request), TimeSpan.FromSeconds(connection)),
            (options.RequestTimeout, options.ConnectionSetupTimeout));
    }

    [Fact]
    public void The_current_profile_is_not_used_for_another_cluster()
    {
        ProfileStore store = new(Path.Combine(_node.Directory, "barnabas", "profiles"));
        store.Save("prod", new Dictionary<string, string>
        {
            ["bootstrap.servers"] = ClosedPort.Address,
            ["client.id"] = "of-the-profile",
        });
        store.Use("prod");
        string other = $"{ClosedPort.Address},{ClosedPort.Address}";
        Assert.DoesNotContain("of-the-profile", ClientOfBundle("other.tar.gz"));
        Assert.Contains("of-the-profile", ClientOfBundle("named.tar.gz", "--profile", "prod"));

        string ClientOfBundle(string name, params string[] more)
        {
            string archive = Path.Combine(_node.Directory, name);
            ToolResult result =
                Run(["debug", "bundle", "--file", archive, "--bootstrap-server", other, .. more]);
            Assert.Contains("Not in the bundle: the cluster: no broker answers", result.Error);
            string properties = Unpack(archive)["client.properties"];
            Assert.Contains($"bootstrap.servers={other}", properties);
            return properties;
        }
    }

    [Fact]
    public void Health_says_what_to_do_if_no_broker_listens()
    {
        ToolResult result = Run(["cluster", "health", "--bootstrap-server", ClosedPort.Address]);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("start the nodes that are down", result.Error);
    }

    [Theory]
    [InlineData("../x")]
    [InlineData(".hidden")]
    [InlineData("a\n")]
    [InlineData("")]
    public void A_profile_cannot_name_another_file(string name) =>
        Assert.Throws<CommandFailure>(() => new ProfileStore(_node.Directory).FileOf(name));

    [Theory]
    [InlineData("5000000", 5_000_000)]
    [InlineData("80M", 80_000_000)]
    [InlineData("1.5GB/s", 1_500_000_000)]
    [InlineData("64MiB", 64 << 20)]
    [InlineData("80Mb", -1)]
    [InlineData("-1", -1)]
    public void A_throttle_is_in_bytes_with_an_optional_unit(string text, long expected)
    {
        if (expected < 0)
        {
            Assert.Throws<CommandFailure>(() => MoveCommand.ParseRate(text));
        }
        else
        {
            Assert.Equal(expected, MoveCommand.ParseRate(text));
        }
    }

    [Fact]
    public void The_health_of_a_large_broken_cluster_fits_on_a_screen()
    {
        BrokerStatus[] brokers =
        [
            .. Enumerable.Range(0, 100).Select(static id =>
                new BrokerStatus(id, "h\e[2J:1", null, BrokerState.Down) { Failure = "h\e[2J:1 refuses" }),
        ];
        PartitionStatus[] partitions =
        [
            .. Enumerable.Range(0, 50_000)
                .Select(static number => new PartitionStatus("t", number, null, 0, [new(number % 100, true)])),
        ];
        using StringWriter output = new();
        HealthReport report = ClusterHealth.Check(new("c", default, brokers, [new("t", false, partitions)]));
        Assert.Equal(3, HealthCommand.Print(report, CommandTarget.None, output, false, false));
        Assert.InRange(output.ToString().Count('\n'), 10, 24);
        Assert.DoesNotContain('\e', output.ToString());
    }

    [Theory]
    [InlineData(Severity.Info, "records-set-aside", "is healthy, but may lack records that were set aside.")]
    [InlineData(Severity.Critical, "no-controller", "is in a critical state, or too slow for --timeout.")]
    [InlineData(Severity.Critical, "partition-offline", "is in a critical state.")]
    public void The_summary_of_health_states_what_is_uncertain(Severity severity, string code, string verdict)
    {
        ClusterStatus cluster = new("c", default, [new(1, null, null, BrokerState.Unreachable)], []);
        HealthReport report =
            ClusterHealth.Check(cluster) with { Findings = [new(severity, code, "", "", "") { IsInferred = true }] };
        using StringWriter output = new();
        HealthCommand.Print(report, CommandTarget.None, output, false, false);
        Assert.StartsWith($"Cluster c {verdict}", output.ToString());
        Assert.Contains("0 of 1 up, 1 unknown", output.ToString());
    }

    [Fact]
    public void An_approval_states_what_was_not_checked()
    {
        HealthFinding partial = new(Severity.Info, "not-checked", "Not all logs", "time", "Repeat it");
        using StringWriter output = new();
        Assert.Equal(0, HealthCommand.Print(new StopVerdict(1, [partial]), CommandTarget.None, output, false, false));
        Assert.StartsWith("It is safe to stop node 1, as far as that was checked.", output.ToString());
        Assert.Contains("cannot see damaged records", output.ToString());
    }

    [Fact]
    public void Health_states_how_old_its_knowledge_of_the_voters_is()
    {
        ClusterStatus cluster = new("c", default, [], [])
        {
            Quorum = new(1, 1, 100, [new(1, null, 0, 0, 0), new(2, null, 0, 0, 0), new(3, null, 0, 2_900, 2_900)]),
        };
        using StringWriter output = new();
        HealthCommand.Print(ClusterHealth.Check(cluster), CommandTarget.None, output, false, false);
        Assert.Contains("3 of 3 voters in sync (a failure takes up to 4 s to show)", output.ToString());
    }

    private static Dictionary<string, string> Unpack(string archive)
    {
        Dictionary<string, string> files = [];
        using TarReader tar = new(new GZipStream(File.OpenRead(archive), CompressionMode.Decompress));
        while (tar.GetNextEntry(copyData: true) is { } entry)
        {
            using StreamReader text = new(entry.DataStream ?? Stream.Null);
            files.Add(Path.GetFileName(entry.Name), text.ReadToEnd());
        }

        return files;
    }

    private ToolResult Run(params string[] arguments) => OwnTool.RunWith(
        new() { ["XDG_CONFIG_HOME"] = _node.Directory, [ProfileOption.Variable] = "" }, "", arguments);

    private string Write(string name, string text)
    {
        string path = Path.Combine(_node.Directory, name);
        File.WriteAllText(path, text);
        return path;
    }
}
