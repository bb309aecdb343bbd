using System.Diagnostics;

namespace Barnabas.Cli.Tests;

/// <summary>Scripts that were written for Kafka's tools.</summary>
public sealed class KafkaCommandLineTests
{
    [Theory]
    [InlineData("topics --list", "kafka-topics", "--list")]
    [InlineData("topics --list", "/opt/kafka/bin/kafka-topics.sh", "--list")]
    [InlineData("topics --list", "out/barnabas", "topics", "--list")]
    [InlineData("nothing --list", "kafka-nothing.sh", "--list")]
    [InlineData(
        "topics --topic -list --list --partitions=3", "kafka-topics", "-topic", "-list", "-list", "-partitions=3")]
    [InlineData("storage format -gs -t id -c file", "kafka-storage", "format", "-gs", "-t", "id", "-c", "file")]
    [InlineData(
        "cluster unregister -i 1 --command-config f",
        "kafka-cluster", "unregister", "-i", "1", "-command-config", "f")]
    [InlineData("topics -unknown -- -list", "kafka-topics", "-unknown", "--", "-list")]
    public void A_command_line_of_a_script_is_understood(string words, string program, params string[] arguments) =>
        Assert.Equal(words, string.Join(' ', KafkaCommandLine.Translate(program, arguments, Program.Root())));

    [Fact]
    public async Task A_link_with_the_name_of_a_script_runs_its_command()
    {
        string folder = Directory.CreateTempSubdirectory("barnabas-link-").FullName;
        string link = Path.Combine(folder, "kafka-storage.sh");
        File.CreateSymbolicLink(link, Path.Combine(AppContext.BaseDirectory, "barnabas"));
        ProcessStartInfo start = new(link, "random-uuid") { RedirectStandardOutput = true };
        using Process script = Process.Start(start)!;
        Assert.Matches("^[A-Za-z0-9_-]{22}\n$", await script.StandardOutput.ReadToEndAsync());
        await script.WaitForExitAsync();
        Directory.Delete(folder, recursive: true);
    }

    [Theory]
    [InlineData("--version")]
    [InlineData("topics", "--version")]
    [InlineData("storage", "format", "--version")]
    [InlineData("console-producer", "--version")]
    public void Each_command_tells_the_version(params string[] arguments)
    {
        ToolResult result = OwnTool.Run("", arguments);
        Assert.Equal((0, ""), (result.ExitCode, result.Error));
        Assert.Matches(@"^(\d+\.\d+\.\d+) \(barnabas \1, Kafka 4\.", result.Output);
    }
}
