using System.Diagnostics;
using System.Text.Json;

namespace Barnabas.Cli.Tests;

/// <summary>A quorum whose voters change, in the steps of <c>docs/operate/scaling.md</c>.</summary>
[Trait("Suite", "Faults")]
public sealed class QuorumTests : IDisposable
{
    private const string ClusterId = "MkU3OEVBNTcwNTJENDM2Qg";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly string _folder = Directory.CreateTempSubdirectory("barnabas-quorum-").FullName;
    private readonly int _port = TestPorts.Take(3);

    [Fact]
    public async Task A_controller_is_added_and_removed()
    {
        using Process first = Start(1, "broker,controller", $"PLAINTEXT://localhost:{_port},", "--standalone");
        Process? second = null;
        try
        {
            second = Start(2, "controller", "", "--no-initial-controllers");
            await UntilAsync("2 Observer");
            Run("add-controller", "--command-config", Configuration(2));
            await UntilAsync("2 Follower");
            string directory = Replicas().Single(static replica => replica.GetProperty("nodeId").GetInt32() == 2)
                .GetProperty("directoryId").GetString()!;
            Run("remove-controller", "--controller-id", "2", "--controller-directory-id", directory);
            await UntilAsync("2 Observer");
        }
        finally
        {
            foreach (Process? node in (Process?[])[second, first])
            {
                node?.Kill();
                await (node?.WaitForExitAsync() ?? Task.CompletedTask);
            }

            second?.Dispose();
        }
    }

    [Fact]
    public async Task A_controller_answers_while_there_is_no_broker()
    {
        using Process controller = Start(1, "controller", "", "--standalone");
        try
        {
            Assert.Contains("LeaderId:               1", Ask("metadata-quorum", "describe", "--status"));
            Assert.Equal($"Cluster ID: {ClusterId}\n", Ask("cluster", "cluster-id"));
            Assert.Contains($"localhost {_port + 1}", Ask("cluster", "list-endpoints"));
            Assert.Contains("kraft.version", Ask("features", "describe"));
            Assert.Equal(
                "Completed updating default config for brokers in the cluster.\n",
                Ask("configs", "--alter", "--broker-defaults", "--add-config", "log.retention.ms=5"));
            Assert.Contains("log.retention.ms=5", Ask("configs", "--describe", "--broker-defaults"));
            Assert.Equal("No partition reassignments found.\n", Ask("reassign-partitions", "--list"));
            ToolResult both = OwnTool.Run(
                "", "cluster", "cluster-id", "--bootstrap-controller", "a:1", "--bootstrap-server", "a:1");
            Assert.Equal(1, both.ExitCode);
        }
        finally
        {
            controller.Kill();
            await controller.WaitForExitAsync();
        }

        string Ask(params string[] arguments)
        {
            ToolResult result =
                OwnTool.Run("", [.. arguments, "--bootstrap-controller", $"localhost:{_port + 1}"]);
            Assert.True(result.ExitCode == 0, result.Error);
            return result.Output;
        }
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private string Configuration(int id) => Path.Combine(_folder, $"{id}.properties");

    private Process Start(int id, string roles, string listeners, string voters)
    {
        File.WriteAllText(Configuration(id), $"""
            process.roles={roles}
            node.id={id}
            listeners={listeners}CONTROLLER://localhost:{_port + id}
            controller.listener.names=CONTROLLER
            controller.quorum.bootstrap.servers=localhost:{_port + 1}
            log.dirs={_folder}/{id}
            """);
        ToolResult formatted =
            OwnTool.Run("", "storage", "format", "-c", Configuration(id), "--cluster-id", ClusterId, voters);
        Assert.True(formatted.ExitCode == 0, formatted.Error);
        Process node = OwnTool.Start("server-start", Configuration(id));
        node.OutputDataReceived += static (_, _) => { };
        node.ErrorDataReceived += static (_, _) => { };
        node.BeginOutputReadLine();
        node.BeginErrorReadLine();
        return node;
    }

    private async Task UntilAsync(string status)
    {
        long began = Stopwatch.GetTimestamp();
        while (!Replicas().Any(replica => $"{replica.GetProperty("nodeId")} {replica.GetProperty("status")}" == status))
        {
            Assert.True(Stopwatch.GetElapsedTime(began) < Patience, $"There is no {status}.");
            await Task.Delay(100);
        }
    }

    private JsonElement[] Replicas()
    {
        using JsonDocument quorum = JsonDocument.Parse(Run("describe", "--replication", "--output", "json"));
        return [.. quorum.RootElement.GetProperty("replicas").Clone().EnumerateArray()];
    }

    private string Run(params string[] arguments)
    {
        ToolResult result =
            OwnTool.Run("", ["metadata-quorum", .. arguments, "--bootstrap-server", $"localhost:{_port}"]);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Output;
    }
}
