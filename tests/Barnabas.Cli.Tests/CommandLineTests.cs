using System.Diagnostics;
using System.Text.Json;

namespace Barnabas.Cli.Tests;

/// <summary>What the binary says and ends with when there is no node to talk to.</summary>
public sealed class CommandLineTests
{
    private static string Nobody => ClosedPort.Address;

    [Theory]
    [InlineData("for up to 60 s", "topics", "--list")]
    [InlineData("until it answers; Ctrl+C ends this", "console-consumer", "--topic", "t")]
    [InlineData("for up to 60 s", "console-producer", "--topic", "t")]
    public async Task A_broker_that_cannot_be_reached_is_told_while_it_is_tried(
        string howLong, params string[] arguments)
    {
        string first = await FirstErrorAsync([.. arguments, "--bootstrap-server", Nobody]);
        Assert.Contains(Nobody, first, StringComparison.Ordinal);
        Assert.EndsWith($"Trying again {howLong}.", first, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("topics", "--list")]
    [InlineData("groups", "--list")]
    [InlineData("reassign-partitions", "--list")]
    [InlineData("leader-election", "--election-type", "preferred", "--all-topic-partitions")]
    [InlineData("metadata-quorum", "describe", "--status")]
    [InlineData("console-consumer", "--topic", "t")]
    [InlineData("console-producer", "--topic", "t")]
    public async Task The_brokers_may_stand_in_the_file_with_properties(params string[] arguments)
    {
        string config = Path.GetTempFileName();
        await File.WriteAllTextAsync(config, $"bootstrap.servers={Nobody}");
        string first = await FirstErrorAsync([.. arguments, "--command-config", config]);
        File.Delete(config);
        Assert.Contains(Nobody, first, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("NetworkException|RequestTimedOut", "topics", "--list")]
    [InlineData(null, "topics", "--list", "--create")]
    [InlineData(null, "topics", "--nonsense")]
    [InlineData(null, "console-consumer")]
    public async Task Errors_are_json_where_results_are(string? code, params string[] arguments)
    {
        string config = Path.GetTempFileName();
        await File.WriteAllTextAsync(config, "default.api.timeout.ms=500");
        ToolResult result = OwnTool.Run(
            "", [.. arguments, "--output", "json", "--bootstrap-server", Nobody, "--command-config", config]);
        File.Delete(config);
        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        using JsonDocument told = JsonDocument.Parse(result.Error.TrimEnd().Split('\n')[^1]);
        Assert.NotEmpty(told.RootElement.GetProperty("error").GetString()!);
        Assert.Equal(code is not null, told.RootElement.TryGetProperty("code", out JsonElement known));
        Assert.True(code is null || code.Split('|').Contains(known.GetString()));
    }

    [Theory]
    [InlineData("'foo' is not a command of 'barnabas'.", "foo")]
    [InlineData("'topisc' is not a command of 'barnabas'. Did you mean 'topics'?", "topisc", "--list")]
    [InlineData("'fromat' is not a command of 'barnabas storage'. Did you mean 'format'?", "storage", "fromat")]
    [InlineData("'--lst' is not an option of 'barnabas topics'. Did you mean '--list'?", "topics", "--lst")]
    [InlineData("--port expects a whole number, not 'abc'.", "start", "--port", "abc")]
    [InlineData("--port must be between 1 and 65534.", "start", "--port", "70000")]
    [InlineData("--port must be at most 65530 with --nodes 3.", "start", "--nodes", "3", "--port", "65531")]
    [InlineData(
        "--host cannot be used with --nodes 3, only with a single node.", "start", "--nodes", "3", "--host", "a")]
    [InlineData("--partitions expects a whole number, not 'x'.", "topics", "--partitions", "x")]
    [InlineData(
        "--daemon is not there: a node runs in the foreground. Use systemd, or nohup with & at the end.",
        "server-start", "-daemon", "server.properties")]
    [InlineData("There is no 'server-stop': 'systemctl stop', or SIGTERM, ends a node cleanly.", "server-stop")]
    [InlineData(
        "--log-level expects one of trace, debug, information, warning, error, critical, none, not 'loud'.",
        "start", "--log-level", "loud")]
    public void A_wrong_command_line_is_answered_with_what_to_type_instead(string error, params string[] arguments)
    {
        ToolResult result = OwnTool.Run("", arguments);
        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        string[] lines = result.Error.Split('\n');
        Assert.Equal($"Error: {error}", lines[0]);
        Assert.EndsWith("--help' lists what there is.", lines[1], StringComparison.Ordinal);
        Assert.Equal(3, lines.Length);
    }

    [Theory]
    [InlineData("console-consumer", "--topic", "t")]
    [InlineData("console-consumer", "--topic", "t", "--group", "g")]
    [InlineData("console-consumer", "--topic", "t", "--partition", "0")]
    public void A_consumer_that_finds_no_broker_ends_in_time(params string[] arguments)
    {
        long began = Stopwatch.GetTimestamp();
        ToolResult result = OwnTool.Run("", [.. arguments, "--bootstrap-server", Nobody, "--timeout-ms", "500"]);
        Assert.InRange(Stopwatch.GetElapsedTime(began), TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(30));
        Assert.Contains(Nobody, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void An_upgrade_to_a_release_disables_no_feature()
    {
        Dictionary<string, short> upgrade = [];
        FeaturesCommand.AddRelease(upgrade, "3.8-IV0", isUpgrade: true);
        Dictionary<string, short> downgrade = [];
        FeaturesCommand.AddRelease(downgrade, "3.8-IV0", isUpgrade: false);
        Assert.Contains("metadata.version", upgrade.Keys);
        Assert.Contains((short)0, downgrade.Values);
        Assert.Equal(downgrade.Where(static feature => feature.Value > 0).ToDictionary(), upgrade);
    }

    [Fact]
    public void A_configuration_with_problems_is_named_as_it_was_given()
    {
        ToolResult result = OwnTool.Run("", "storage", "info", "-c", "/dev/null");
        Assert.Equal(2, result.ExitCode);
        Assert.StartsWith("error: /dev/null: ", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("list", "partitions", "--list", "--partitions", "1")]
    [InlineData("describe", "config", "--describe", "--config", "a=b")]
    [InlineData("partitions", "replica-assignment", "--create", "--partitions", "1", "--replica-assignment", "1")]
    [InlineData("topics-with-overrides", "unavailable-partitions",
        "--describe", "--topics-with-overrides", "--unavailable-partitions")]
    [InlineData("create", "if-exists", "--create", "--if-exists")]
    [InlineData("delete", "topic-id", "--delete", "--topic-id", "AAAAAAAAAAAAAAAAAAAAAQ")]
    public void Options_that_do_not_go_together_are_refused(string with, string option, params string[] arguments)
    {
        ToolResult result = OwnTool.Run("", ["topics", "--topic", "t", .. arguments]);
        Assert.Equal(1, result.ExitCode);
        Assert.Equal($"Error: Option \"[{option}]\" can't be used with option \"[{with}]\"\n", result.Error);
    }

    [Theory]
    [InlineData("'--print-data' is not an option of 'barnabas dump-log'.", "--print-data")]
    public void A_dump_does_not_take_an_option_for_a_file(string error, string option)
    {
        ToolResult result = OwnTool.Run("", "dump-log", "--files", "00000000000000000000.log", option);
        Assert.Equal((1, "", $"Error: {error}\n"), (result.ExitCode, result.Output, result.Error));
    }

    [Fact]
    public void Of_a_config_that_is_given_twice_the_last_value_counts() => Assert.Equal(
        new Dictionary<string, string> { ["retention.ms"] = "2", ["cleanup.policy"] = "compact" },
        TopicConfigs.Parse(["retention.ms=1", "cleanup.policy = compact", "retention.ms=2"]));

    [Theory]
    [InlineData("The regular expression `orders-.*` is valid.", 0, "orders-.*")]
    [InlineData("Error: The regular expression `a(` is invalid: missing closing ).", 1, "a(")]
    [InlineData("Error: The regular expression `(?=a)` is invalid: invalid or unsupported Perl syntax.", 1, "(?=a)")]
    public void A_regular_expression_is_checked_without_a_broker(string told, int exitCode, string regex)
    {
        ToolResult result = OwnTool.Run("", "consumer-groups", "--validate-regex", regex);
        Assert.Equal((exitCode, $"{told}\n"), (result.ExitCode, result.Output + result.Error));
    }

    /// <summary>Nothing is done then, so no broker is needed to find out.</summary>
    [Theory]
    [InlineData("delete", "metrics", "client-metrics", "--delete", "--name", "apps", "--metrics", "X")]
    [InlineData("list", "name", "client-metrics", "--list", "--name", "apps")]
    [InlineData("describe", "add-config", "configs", "--describe", "--topic", "t", "--add-config", "a=b")]
    [InlineData("describe", "delete-config", "configs", "--describe", "--topic", "t", "--delete-config", "a")]
    [InlineData("verify", "throttle", "reassign-partitions", "--verify", "--throttle", "5")]
    [InlineData("list", "reassignment-json-file", "reassign-partitions", "--list", "--reassignment-json-file", "f")]
    [InlineData("describe", "type", "consumer-groups", "--describe", "--all-groups", "--type", "classic")]
    public void Options_of_another_action_are_refused(string action, string option, params string[] arguments)
    {
        ToolResult result = OwnTool.Run("", arguments);
        Assert.Equal(1, result.ExitCode);
        Assert.Equal($"Error: Option \"[{option}]\" can't be used with option \"[{action}]\"\n", result.Error);
    }

    [Fact]
    public void A_controller_can_be_removed_and_unregistered_at_once() => Assert.Equal(
        """
        DRY RUN of removing KRaft controller 3 with directory id AAAAAAAAAAAAAAAAAAAAAQ
        DRY RUN of unregistering KRaft controller 3

        """,
        OwnTool.Run(
            "", "metadata-quorum", "remove-controller", "-i", "3", "-d", "AAAAAAAAAAAAAAAAAAAAAQ", "--dry-run",
            "--unregister").Output);

    /// <summary>The first line of standard error of a command that would go on trying.</summary>
    private static async Task<string> FirstErrorAsync(string[] arguments)
    {
        using Process process = OwnTool.Start(arguments);
        try
        {
            await process.StandardInput.WriteLineAsync("a line");
            return await process.StandardError.ReadLineAsync() ?? "";
        }
        finally
        {
            process.Kill();
        }
    }
}
