using System.Diagnostics;
using System.Text;
using Barnabas.Client;

namespace Barnabas.Cli.Tests;

/// <summary>Commands that print until they are stopped, and those that reset what they have committed.</summary>
public sealed class ConsumerToolsTests(OwnNode node) : IClassFixture<OwnNode>
{
    // Far longer than any of these commands takes to end.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task A_consumer_whose_reader_has_gone_ends_and_commits_only_what_was_written()
    {
        const int Records = 3000;
        Run("topics", "--create", "--topic", "piped", "--partitions", "1");
        Run(
            "producer-perf-test", "--topic", "piped", "--num-records", $"{Records}", "--record-size", "5000",
            "--throughput", "-1");
        using Process consumer = OwnTool.Start(
            "console-consumer", "--topic", "piped", "--group", "piped", "--from-beginning",
            "--bootstrap-server", node.Address);
        await consumer.StandardOutput.ReadLineAsync();
        consumer.StandardOutput.Close();
        await EndAsync(consumer);
        Assert.Equal(0, consumer.ExitCode);

        await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = node.Address });
        long committed = (await admin.ListGroupOffsetsAsync("piped"))
            .Select(static listing => listing.Committed.Offset.Value).SingleOrDefault();
        Assert.InRange(committed, 0, Records - 1);
    }

    [Theory]
    [InlineData("verifiable-producer", "--topic", "endless")]
    [InlineData("verifiable-consumer", "--topic", "endless", "--group-id", "endless", "--verbose")]
    public async Task A_verifiable_tool_whose_reader_has_gone_ends(params string[] arguments)
    {
        Run("verifiable-producer", "--topic", "endless", "--max-messages", "20000");
        using Process tool = OwnTool.Start([.. arguments, "--bootstrap-server", node.Address]);
        await tool.StandardOutput.ReadLineAsync();
        tool.StandardOutput.Close();
        await EndAsync(tool);
        Assert.Equal(0, tool.ExitCode);
    }

    [Fact]
    public async Task A_verifiable_producer_that_is_stopped_tells_what_it_has_sent()
    {
        using Process producer = OwnTool.Start(
            "verifiable-producer", "--topic", "stopped", "--throughput", "1000", "--bootstrap-server", node.Address);
        while (!(await producer.StandardOutput.ReadLineAsync())!.Contains("producer_send_success"))
        {
            // Until the first record is stored.
        }

        Process.Start("kill", ["-TERM", $"{producer.Id}"]).Dispose();
        string last = (await producer.StandardOutput.ReadToEndAsync()).TrimEnd().Split('\n')[^1];
        Assert.Contains("\"name\":\"tool_data\",\"sent\":", last, StringComparison.Ordinal);
        Assert.DoesNotContain("\"sent\":0,", last, StringComparison.Ordinal);
    }

    [Fact]
    public void A_consumer_waits_for_a_topic_that_does_not_exist_yet() => Assert.Equal(
        """
        Topic 'missing' does not exist. Waiting until it is created.
        Processed a total of 0 messages
        Error: The topic was not created within the 10000 ms of --timeout-ms.

        """,
        OwnTool.Run(
            "", "console-consumer", "--topic", "missing", "--timeout-ms", "10000", "--bootstrap-server", node.Address,
            "--command-property", "allow.auto.create.topics=false",
            "--command-property", "default.api.timeout.ms=100").Error);

    [Fact]
    public async Task A_consumer_without_a_group_reads_partitions_that_are_added()
    {
        Run("topics", "--create", "--topic", "growing", "--partitions", "1");
        using Process consumer = OwnTool.Start(
            "console-consumer", "--topic", "growing", "--command-property", "metadata.max.age.ms=100",
            "--from-beginning", "--bootstrap-server", node.Address);
        try
        {
            await using KafkaProducer producer = new(new ProducerOptions
            {
                BootstrapServers = node.Address,
                MetadataAgeMax = TimeSpan.FromMilliseconds(100),
            });
            await producer.ProduceAsync(NewRecord("first", 0));
            Assert.Equal("first", await consumer.StandardOutput.ReadLineAsync().WaitAsync(Patience));
            Run("topics", "--alter", "--topic", "growing", "--partitions", "2");
            while ((await producer.TopicAsync("growing")).Partitions.Count < 2)
            {
                await Task.Delay(100);
            }

            await producer.ProduceAsync(NewRecord("second", 1));
            Assert.Equal("second", await consumer.StandardOutput.ReadLineAsync().WaitAsync(Patience));
        }
        finally
        {
            consumer.Kill();
        }

        static ProducerRecord NewRecord(string value, int partition) =>
            new("growing") { Partition = partition, Value = Encoding.UTF8.GetBytes(value) };
    }

    [Fact]
    public void Offsets_of_several_groups_are_exported_and_reset_from_the_file()
    {
        Run("verifiable-producer", "--topic", "shared", "--max-messages", "9");
        Reset("--group", "one", "--topic", "shared", "--to-offset", "1", "--execute");
        Reset("--group", "two", "--topic", "shared", "--to-offset", "2", "--execute");
        string[] both = ["--group", "one", "--group", "two"];
        string exported = Reset([.. both, "--all-topics", "--to-current", "--export"]);
        Assert.Equal("one,shared,0,1\ntwo,shared,0,2\n", exported);
        Reset([.. both, "--topic", "shared", "--to-latest", "--execute"]);

        string file = Path.GetTempFileName();
        File.WriteAllText(file, exported);
        Reset("--group", "one", "--from-file", file, "--execute");
        Assert.Equal("one,shared,0,1\ntwo,shared,0,9\n", Reset([.. both, "--all-topics", "--to-current", "--export"]));
        Reset([.. both, "--from-file", file, "--execute"]);
        File.Delete(file);
        string all = Reset("--all-groups", "--all-topics", "--to-current", "--export");
        Assert.Contains("two,shared,0,2\n", all, StringComparison.Ordinal);

        string Reset(params string[] arguments) => Run(["consumer-groups", "--reset-offsets", .. arguments]).Output;
    }

    [Fact]
    public void Latency_is_measured_with_keys_and_headers_on_a_topic_that_is_made()
    {
        string[] options =
        [
            "--record-key-size", "4", "--num-headers", "2", "--record-header-key-size", "3", "--record-header-size",
            "-1",
        ];
        ToolResult measured = Run([
            "e2e-latency", "--topic", "latency", "--num-records", "3", "--producer-acks", "1", "--record-size", "5",
            .. options,
        ]);
        Assert.Contains("Topic \"latency\" does not exist.", measured.Error, StringComparison.Ordinal);
        string[] printed = Run(
            "console-consumer", "--topic", "latency", "--from-beginning", "--max-messages", "3",
            "--formatter-property", "print.key=true", "--formatter-property", "print.headers=true").Output.Split('\n');
        Assert.Matches("^[A-Z]{3}:null,[A-Z]{3}:null\t[A-Z]{4}\t[A-Z]{5}$", printed[0]);
        Assert.Equal(4, printed.Length);
    }

    [Fact]
    public void Options_of_another_action_do_not_make_a_group_lose_its_offsets()
    {
        Run("verifiable-producer", "--topic", "refused", "--max-messages", "3");
        string[] group = ["consumer-groups", "--group", "refused"];
        Run([.. group, "--reset-offsets", "--topic", "refused", "--to-offset", "2", "--execute"]);
        Refuse("Option \"[topic]\" can't be used with option \"[delete]\"", "--delete", "--topic", "refused");
        Refuse("Option \"[state]\" can't be used with option \"[delete]\"", "--delete", "--state", "Empty");
        Refuse("Option \"[type]\" can't be used with option \"[delete]\"", "--delete", "--type", "Classic");
        Refuse(
            "Option \"[dry-run]\" can't be used with option \"[delete-offsets]\"",
            "--delete-offsets", "--topic", "refused", "--dry-run");
        Refuse(
            "Option [reset-offsets] only accepts one of [execute] and [dry-run]",
            "--reset-offsets", "--topic", "refused", "--to-latest", "--execute", "--dry-run");
        ToolResult moved = Run([.. group, "--reset-offsets", "--topic", "refused", "--to-offset", "9", "--export"]);
        Assert.StartsWith(
            "Partition refused-0 has offsets from 0 to 3: it is set to 3, not 9.\n", moved.Error);
        Assert.Equal("refused,0,3\n", moved.Output);
        Assert.Equal(
            "refused,0,2\n", Run([.. group, "--reset-offsets", "--all-topics", "--to-current", "--export"]).Output);

        void Refuse(string error, params string[] arguments)
        {
            ToolResult result = OwnTool.Run("", [.. group, .. arguments, "--bootstrap-server", node.Address]);
            Assert.Equal((1, $"Error: {error}\n"), (result.ExitCode, result.Error));
        }
    }

    [Fact]
    public void A_streams_application_begins_anew()
    {
        Run("verifiable-producer", "--topic", "lines", "--max-messages", "3");
        Run("topics", "--create", "--topic", "words-counts-changelog");
        Run("topics", "--create", "--topic", "words-output");
        Run("consumer-groups", "--reset-offsets", "--group", "words", "--topic", "lines", "--to-latest", "--execute");
        string[] reset = ["streams-application-reset", "--application-id", "words", "--input-topics", "lines"];
        Assert.Contains("to delete: words-counts-changelog\n", Run([.. reset, "--dry-run"]).Output);
        Assert.Equal((3, true), State());
        Assert.Contains("lines           0          0\n", Run(reset).Output);
        Assert.Equal((0, false), State());

        (int Offset, bool HasChangelog) State()
        {
            string offsets = Run(
                "consumer-groups", "--reset-offsets", "--group", "words", "--all-topics", "--to-current",
                "--export").Output;
            string[] topics = Run("topics", "--list").Output.Split('\n');
            Assert.Contains("words-output", topics);
            return (int.Parse(offsets.Split(',')[2]), topics.Contains("words-counts-changelog"));
        }
    }

    private static async Task EndAsync(Process process)
    {
        try
        {
            await process.WaitForExitAsync().WaitAsync(Patience);
        }
        catch (TimeoutException)
        {
            process.Kill();
            throw;
        }
    }

    private ToolResult Run(params string[] arguments)
    {
        ToolResult result = OwnTool.Run("", [.. arguments, "--bootstrap-server", node.Address]);
        Assert.True(result.ExitCode == 0, result.Error);
        return result;
    }
}
