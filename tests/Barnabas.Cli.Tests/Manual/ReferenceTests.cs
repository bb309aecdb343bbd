using System.Buffers.Binary;
using System.CommandLine;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Barnabas.Client;
using Barnabas.Configuration;
using Barnabas.Protocol;
using static Barnabas.Cli.Tests.GeneratedPage;

namespace Barnabas.Cli.Tests;

/// <summary>Generates the reference pages of <c>docs/</c> from the code, and fails if they are outdated.</summary>
public sealed partial class ReferenceTests
{
    [Fact]
    public void The_configuration_reference_is_current()
    {
        GeneratedPage page = new("reference/configuration.md");
        (string Title, ConfigTable Table)[] tables =
        [
            ("Nodes", ConfigTables.Broker),
            ("Nodes that use ZooKeeper", ConfigTables.ZooKeeper),
            ("Replication throttles", ConfigTables.DynamicBroker),
            ("Topics", ConfigTables.Topic),
            ("Groups", ConfigTables.Group),
            ("Client metrics", ConfigTables.ClientMetrics),
        ];
        foreach ((string title, ConfigTable table) in tables)
        {
            page.Paragraph($"## {title}");
            page.Table(
                ["Key", "Type and values", "Default", "Meaning"],
                table.Keys.Where(static key => key.HasEffect).Select(static key =>
                    (string[])[Code(key.Name), TypeOf(key), DefaultOf(key), MeaningOf(key)]));
        }

        page.Paragraph("## Keys without effect");
        foreach ((string title, ConfigTable table) in tables)
        {
            string[] names = [.. table.Keys.Where(static key => !key.HasEffect).Select(static key => Code(key.Name))];
            if (names.Length > 0)
            {
                page.Paragraph($"**{title}:**\n{string.Join(",\n", names)}");
            }
        }

        page.AssertCurrent();
    }

    [Fact]
    public void The_command_reference_is_current()
    {
        GeneratedPage page = new("reference/commands.md");
        RootCommand root = Program.Root();
        page.Table(
            ["Command", "Purpose"],
            root.Subcommands.Select(static subcommand =>
                (string[])[$"[`{subcommand.Name}`](#{subcommand.Name})", Plain(subcommand.Description)]));
        foreach (Command command in root.Subcommands)
        {
            AddCommand(page, command, command.Name);
        }

        page.AssertCurrent();
    }

    /// <summary>Both come from a running node, so they show what is served and not what is declared.</summary>
    [Fact]
    public async Task The_references_of_metrics_and_APIs_are_current()
    {
        DirectoryInfo data = Directory.CreateTempSubdirectory("barnabas-reference-");
        int port = TestPorts.Take(2);
        int metricsPort = TestPorts.Take();
        using Process node = OwnTool.Start(
            "start", "--host", "127.0.0.1", "--port", $"{port}", "--data", data.FullName, "--log-level", "error",
            "--override", $"barnabas.metrics.listener=127.0.0.1:{metricsPort}",
            "--override", $"barnabas.telemetry.otlp.endpoint=http://{ClosedPort.Address}");
        try
        {
            await using KafkaAdmin admin = new(new AdminOptions { BootstrapServers = $"127.0.0.1:{port}" });
            await admin.DescribeClusterAsync();
            using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
            MetricsPage(await http.GetStringAsync(new Uri($"http://127.0.0.1:{metricsPort}/metrics"))).AssertCurrent();
            ApiPage(await VersionsAsync(port), await VersionsAsync(port + 1)).AssertCurrent();
        }
        finally
        {
            node.Kill();
            await node.WaitForExitAsync();
            data.Delete(recursive: true);
        }
    }

    /// <summary>Covers the commands that <c>tests/Manual/run</c> cannot run, such as those with placeholders.</summary>
    [Fact]
    public void Commands_in_the_pages_have_their_options()
    {
        RootCommand root = Program.Root();
        List<string> wrong = [];
        int count = 0;
        foreach (string path in Directory.GetFiles(Path.Combine(Root, "docs"), "*.md", SearchOption.AllDirectories)
            .Append(Path.Combine(Root, "README.md")))
        {
            foreach (Match call in Call().Matches(File.ReadAllText(path)))
            {
                count++;
                string[] words = call.Groups[1].Value.Split(' ');
                List<Command> commands = [root];
                foreach (string word in words)
                {
                    commands.AddRange([.. commands[^1].Subcommands.Where(subcommand => subcommand.Name == word)]);
                }

                string[] known = [.. commands.SelectMany(static command => command.Options)
                    .SelectMany(static option => option.Aliases.Append(option.Name))];
                if (commands.Count == 1
                    || words.Any(word => word.StartsWith("--", StringComparison.Ordinal) && !known.Contains(word)))
                {
                    wrong.Add($"{Path.GetRelativePath(Root, path)}: barnabas {call.Groups[1].Value}");
                }
            }
        }

        Assert.NotEqual(0, count);
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    private static string TypeOf(ConfigKey key) =>
        Plain($"{key.Type} {key.Rule}".Trim()).Replace("[", "\\[", StringComparison.Ordinal);

    private static string DefaultOf(ConfigKey key) =>
        key.IsRequired ? "required"
        : TopicSynonyms.Of(key) is { Count: > 0 } synonyms
            ? $"{Code(key.Print(key.Default))} from {Code(synonyms[0].BrokerKey.Name)}".Trim()
            : Code(key.Print(key.Default));

    private static string MeaningOf(ConfigKey key) => Plain(key.Documentation) + key.Mode switch
    {
        DynamicMode.ClusterWide => " *Dynamic.*",
        DynamicMode.PerBroker => " *Dynamic for each broker.*",
        _ => "",
    } + (key.IsInternal ? " *Internal.*" : "");

    private static void AddCommand(GeneratedPage page, Command command, string name)
    {
        page.Paragraph($"{(name == command.Name ? "##" : "###")} {name}\n{Plain(command.Description)}");
        List<string[]> rows =
        [
            .. command.Arguments.Select(
                static argument => (string[])[Code($"<{argument.Name}>"), Plain(argument.Description)]),
            .. command.Options.Where(static option => !option.Hidden && option.Name != "--version").Select(RowOf),
        ];
        if (rows.Count > 0)
        {
            page.Table(["Argument or option", "Meaning"], rows);
        }

        foreach (Command inner in command.Subcommands.Where(static subcommand => !subcommand.Hidden))
        {
            AddCommand(page, inner, $"{name} {inner.Name}");
        }
    }

    private static string[] RowOf(Option option)
    {
        string value = option.ValueType == typeof(bool) ? "" : $" <{option.HelpName ?? option.Name.TrimStart('-')}>";
        string[] names = [option.Name + value, .. option.Aliases.Order(StringComparer.Ordinal)];
        object? fallback = option.HasDefaultValue ? option.GetDefaultValue() : null;
        string note = option.Required ? " (required)"
            : fallback is IConvertible and not (bool or "") ? FormattableString.Invariant($" (default `{fallback}`)")
            : "";
        return [string.Join(", ", names.Select(Code)), Plain(option.Description) + note];
    }

    private static GeneratedPage MetricsPage(string text)
    {
        GeneratedPage page = new("reference/metrics.md");
        MatchCollection metrics = MetricHeading().Matches(text);
        Assert.NotEmpty(metrics);
        page.Table(["Metric", "Type", "Unit", "MBean name"], metrics.Select(static metric => (string[])
        [
            Code(metric.Groups["name"].Value),
            metric.Groups["type"].Value,
            metric.Groups["unit"].Value,
            Code(metric.Groups["bean"].Value),
        ]));
        return page;
    }

    private static GeneratedPage ApiPage(Dictionary<ApiKey, string> broker, Dictionary<ApiKey, string> controller)
    {
        GeneratedPage page = new("reference/apis.md");
        page.Paragraph("## Advertised");
        page.Table(["Key", "API", "Broker", "Controller"], ApiKeys.All.Where(IsAdvertised).Select(api => (string[])
        [
            $"{(int)api.Key}",
            api.Name,
            broker.GetValueOrDefault(api.Key, ""),
            controller.GetValueOrDefault(api.Key, ""),
        ]));
        page.Paragraph("## Not supported");
        page.Table(["Key", "API"], ApiKeys.All
            .Where(api => !IsAdvertised(api) && !api.Retired)
            .Select(static api => (string[])[$"{(int)api.Key}", api.Name]));
        return page;

        bool IsAdvertised(ApiKeyFacts api) => broker.ContainsKey(api.Key) || controller.ContainsKey(api.Key);
    }

    /// <summary>The versions that a listener advertises, by ApiVersions 0.</summary>
    private static async Task<Dictionary<ApiKey, string>> VersionsAsync(int port)
    {
        using TcpClient client = new();
        await client.ConnectAsync("localhost", port);
        NetworkStream stream = client.GetStream();
        // Size, API key, version, correlation id, empty client id.
        await stream.WriteAsync(Convert.FromHexString("0000000A" + "0012" + "0000" + "00000001" + "0000"));
        byte[] size = new byte[4];
        await stream.ReadExactlyAsync(size);
        byte[] response = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
        await stream.ReadExactlyAsync(response);
        // After the correlation id, the error code and the count, each API has its key and two versions.
        return response.Skip(10).Chunk(2).Select(static pair => BinaryPrimitives.ReadInt16BigEndian(pair)).Chunk(3)
            .ToDictionary(
                static api => (ApiKey)api[0], static api => api[1] == api[2] ? $"{api[1]}" : $"{api[1]} to {api[2]}");
    }

    [GeneratedRegex(@"# HELP (?<name>\S+) (?<bean>\S+) in (?<unit>.+)\n# TYPE \S+ (?<type>\w+)")]
    private static partial Regex MetricHeading();

    // A call begins a line, a code span or a prompt, and ends with it or at an operator of the shell.
    [GeneratedRegex(@"(?:^ *|`|[$|] |out/)barnabas ([a-z][^`\n|;>#()]*)", RegexOptions.Multiline)]
    private static partial Regex Call();
}
