using System.CommandLine;
using System.Text.RegularExpressions;
using Barnabas.Operations;

namespace Barnabas.Cli.Tests;

/// <summary>The commands that findings and messages recommend.</summary>
public sealed partial class PrintedCommandTests
{
    private static readonly CommandTarget Target = new() { Brokers = "b:1", Controllers = "c:1", ConfigFile = "f" };

    [Theory]
    [InlineData("Barnabas.Operations", 35)]
    [InlineData("Barnabas.Cli/Commands", 10)]
    public void Each_command_in_the_source_parses_and_names_the_cluster(string folder, int countMin)
    {
        string[] commands =
        [
            .. from path in Directory.GetFiles(
                   Path.Combine(GeneratedPage.Root, "src", folder), "*.cs", SearchOption.AllDirectories)
               where !path.Contains("/obj/", StringComparison.Ordinal) && Path.GetFileName(path) != "ProfileStore.cs"
               let text = Placeholders().Replace(CommentsAndJoints().Replace(File.ReadAllText(path), ""), "1")
               from match in Mentions().Matches(text)
               select match.Value,
        ];
        Assert.InRange(commands.Length, countMin, int.MaxValue);
        RootCommand root = Program.Root();
        Assert.All(commands, command =>
        {
            string line = Target.AddTo(command)["barnabas ".Length..];
            ParseResult parsed = root.Parse(line);

            // "Check its files with barnabas fsck" only names a tool.
            Assert.Empty(line is "fsck" or "dump-log" ? [] : parsed.Errors.Select(static error => error.Message));
            Command leaf = parsed.CommandResult.Command;
            bool connects = leaf.Parents.OfType<Command>().Append(leaf).SelectMany(static item => item.Options)
                .Any(static option => option.Name is "--bootstrap-server" or "--bootstrap-controller");
            Assert.Equal(connects, parsed.Tokens.Any(static token => token.Value is "b:1" or "c:1"));
            Assert.Equal(connects, parsed.Tokens.Any(static token => token.Value == "--command-config"));
        });
    }

    [Theory]
    [InlineData("Run: barnabas why --topic t. Wait", "Run: barnabas why * --topic t. Wait")]
    [InlineData(@"barnabas why --group 'a'\'' barnabas why'", @"barnabas why * --group 'a'\'' barnabas why'")]
    [InlineData("barnabas why --group ' --bootstrap-server'", "barnabas why * --group ' --bootstrap-server'")]
    [InlineData("barnabas groups --list or barnabas why", "barnabas groups * --list or barnabas why *")]
    [InlineData("barnabas why --bootstrap-server other:1", "barnabas why --bootstrap-server other:1")]
    public void Options_are_quoted_and_names_are_left_alone(string text, string expected)
    {
        CommandTarget target = new() { Brokers = "[::1]:1", Profile = "p", ConfigFile = "my file" };
        const string Options = "--bootstrap-server '[::1]:1' --profile p --command-config 'my file'";
        Assert.Equal(expected.Replace("*", Options, StringComparison.Ordinal), target.AddTo(text));
    }

    [Fact]
    public void An_error_recommends_a_command_for_the_same_cluster()
    {
        string[] options = ["--bootstrap-server", ClosedPort.Address, "--command-config", "/dev/null"];
        Assert.Contains(
            $"run: barnabas cluster health {string.Join(' ', options)}", OwnTool.Run("", ["why", .. options]).Error);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("security.protocol=SASL_SSL", "sasl.mechanism security.protocol ssl.truststore.location")]
    public void Adding_a_controller_logs_in_with_the_client_properties_in_its_file(string line, string expected)
    {
        FileInfo file = new(Path.GetTempFileName());
        File.WriteAllText(file.FullName, $"node.id=4\nsasl.mechanism=PLAIN\nssl.truststore.location=ca\n{line}");
        ClientProperties properties = new(new Messages(OutputFormat.Text));
        properties.AddLoginOfNode(file);
        file.Delete();
        Assert.Equal(expected, string.Join(' ', properties.Values.Keys.Order(StringComparer.Ordinal)));
    }

    [GeneratedRegex(@"(?m)^\s*//.*|""\s+\+ \$?""")]
    private static partial Regex CommentsAndJoints();

    [GeneratedRegex(@"\{[^{}\s]+\}|""\s+\+ Quoted\(\w+\)|\bNUMBER\b|\bLOG_DIR\b")]
    private static partial Regex Placeholders();

    [GeneratedRegex(@"barnabas ((cluster|transactions|metadata-quorum|migration|profile) )?[a-z][\w-]*( 1)?"
        + @"( --[a-z-]+( \w([\w.:]*\w)?)?)*")]
    private static partial Regex Mentions();
}
