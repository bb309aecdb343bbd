using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Storage;

namespace Barnabas.Cli;

/// <summary>
/// <c>barnabas start --nodes N</c>: a cluster on this machine for trying things out. Each node is a process of its own,
/// which may be killed and started again; when this process ends, it shuts all of them down cleanly.
/// </summary>
internal sealed class LocalCluster
{
    /// <summary>More than a machine for trying things out needs.</summary>
    public const int NodesMax = 9;

    /// <summary>A node needs one port for clients and one for its controller.</summary>
    private const int PortsPerNode = 2;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    private readonly IReadOnlyList<LocalClusterNode> _nodes;
    private readonly TextWriter _output;
    private readonly Lock _lines = new();

    /// <summary>A node listens before it has joined the cluster, so only its log shows that it is ready.</summary>
    private readonly ConcurrentDictionary<int, bool> _ready = new();

    private LocalCluster(IReadOnlyList<LocalClusterNode> nodes, TextWriter output)
    {
        _nodes = nodes;
        _output = output;
    }

    /// <summary>The highest port for clients of the first node with which the last node still has both ports.</summary>
    public static int PortMax(int nodes) => ushort.MaxValue + 1 - (nodes * PortsPerNode);

    /// <param name="zooKeeper">The value of <c>zookeeper.connect</c>; null for KRaft mode.</param>
    /// <param name="extraProperties">By node id.</param>
    public static int Run(
        string folder,
        int port,
        int count,
        string? zooKeeper,
        SecureStart security,
        Func<int, string> extraProperties,
        InvocationConfiguration invocation)
    {
        string root = Path.GetFullPath(folder);
        List<LocalClusterNode> nodes;
        try
        {
            if ((zooKeeper is null ? NodesOf(root) : BrokersOf(root)) is { } present && present != count)
            {
                // The voters are fixed: those of another number could elect a leader without what was committed.
                // With ZooKeeper, fewer brokers would leave partitions offline.
                invocation.Error.WriteLine(
                    $"error: the cluster in {root} has {present} nodes: use --nodes {present} or another --data");
                return ExitCodes.Failure;
            }

            if ((security.IsOn || (zooKeeper is null && WasSecured(root)))
                && !security.TryPrepare([], invocation.Error))
            {
                return ExitCodes.Failure;
            }

            nodes = [.. Enumerable.Range(1, count).Select(id => new LocalClusterNode(
                id, zooKeeper is null ? FolderOf(root, id) : BrokerFolderOf(root, id), port + ((id - 1) * PortsPerNode))
            {
                ZooKeeper = zooKeeper,
            })];
            WriteConfigurations(nodes, security, extraProperties);
            if (zooKeeper is null)
            {
                Format(nodes);
            }
        }
        catch (Exception failure) when (
            failure is IOException or UnauthorizedAccessException or DiskException or LogDirectoryException
                or CheckpointFormatException or CommandFailure)
        {
            string user = HostSystem.IsPortable ? Environment.UserName : SystemUser.Current.ToString();
            string remedy = failure is UnauthorizedAccessException
                ? $" The user {user} must be able to write there: change its owner, or use another --data"
                : "";
            invocation.Error.WriteLine($"error: {failure.Message}{remedy}");
            return ExitCodes.Failure;
        }

        return new LocalCluster(nodes, invocation.Output).RunNodes(security);
    }

    /// <summary>The folder of a node. One that an earlier version has made is renamed if it is not in use.</summary>
    internal static string FolderOf(string root, int id)
    {
        string folder = Path.Combine(root, $"node{id}");
        // A single node that is started in the same place takes this name for a partition of an unknown topic "node",
        // and puts it aside.
        string former = Path.Combine(root, $"node-{id}");
        if (Directory.Exists(folder) || !File.Exists(Path.Combine(former, LocalClusterNode.PropertiesName)))
        {
            return folder;
        }

        string data = Path.Combine(former, LocalClusterNode.DataName);
        if (new LogDirectoryInspection(HostSystem.CreateDisk(), data).IsInUse())
        {
            return former;
        }

        Directory.Move(former, folder);
        return folder;
    }

    /// <summary>How many nodes the cluster in a folder was made with; null if there is none.</summary>
    private static int? NodesOf(string root)
    {
        string file = Path.Combine(FolderOf(root, id: 1), LocalClusterNode.PropertiesName);
        return File.Exists(file)
            && PropertiesFile.Parse(File.ReadAllText(file)).Entries.TryGetValue(
                LocalClusterNode.VotersKey, out PropertyEntry voters)
            ? voters.Value.Split(',').Length
            : null;
    }

    /// <summary>The files of <c>--secure</c> alone may belong to a single node in the same place.</summary>
    private static bool WasSecured(string root)
    {
        string file = Path.Combine(FolderOf(root, id: 1), LocalClusterNode.PropertiesName);
        return File.Exists(file) && File.ReadAllText(file).Contains("listeners=SASL_SSL:", StringComparison.Ordinal);
    }

    /// <summary>The folder of a broker in ZooKeeper mode, which never is that of a node in KRaft mode.</summary>
    private static string BrokerFolderOf(string root, int id) => Path.Combine(root, $"broker{id}");

    private static int? BrokersOf(string root) => Enumerable.Range(1, NodesMax)
        .Where(id => Directory.Exists(BrokerFolderOf(root, id))).Max(static id => (int?)id);

    private static void WriteConfigurations(
        List<LocalClusterNode> nodes, SecureStart security, Func<int, string> extraProperties)
    {
        foreach (LocalClusterNode node in nodes)
        {
            Directory.CreateDirectory(node.Data);
            File.WriteAllText(
                node.PropertiesFile,
                node.Properties(nodes, security.Protocol) + security.Properties + extraProperties(node.Id));
        }
    }

    /// <summary>Formats the directories that are not formatted yet.</summary>
    private static void Format(List<LocalClusterNode> nodes)
    {
        IDisk disk = HostSystem.CreateDisk();
        string? clusterId = null;
        foreach (LocalClusterNode node in nodes)
        {
            clusterId ??= LogDirectories.ReadMeta(disk, node.Data)?.ClusterId;
        }

        clusterId ??= Uuid.Random(new SystemEntropy()).ToString();
        foreach (LocalClusterNode node in nodes)
        {
            NodeConfigurationResult result =
                NodeConfiguration.Parse(PropertiesFile.Parse(File.ReadAllText(node.PropertiesFile)));
            AutomaticFormat.Run(result.Configuration!, clusterId, static () => null, (directory, stored) =>
            {
                if (stored != clusterId)
                {
                    throw new CommandFailure($"{directory} belongs to cluster {stored}, other nodes to {clusterId}");
                }
            });
        }
    }

    private int RunNodes(SecureStart security)
    {
        List<Process> processes = [.. _nodes.Select(Start)];
        using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using PosixSignalRegistration? controlBreak =
            OperatingSystem.IsWindows() ? PosixSignalRegistration.Create(PosixSignal.SIGQUIT, Stop) : null;
        if (AreReady(processes))
        {
            string addresses = string.Join(',', _nodes.Select(static node => $"localhost:{node.Port}"));
            string ensemble = _nodes[0].ZooKeeper is { } connect ? $", on ZooKeeper at {connect}" : "";
            string kill = OperatingSystem.IsWindows() ? "taskkill /f /pid" : "kill -9";
            Print($"""

                {(_nodes.Count == 1 ? "1 node is" : $"{_nodes.Count} nodes are")} ready: {addresses}{ensemble}
                Console: http://127.0.0.1:{StartCommand.MetricsPort(_nodes[0].Port)}/{security.Explanation}
                Ctrl+C ends them. To see one fail: {kill} {processes[^1].Id}; to bring it back:
                  {StartCommand.Called(Environment.GetCommandLineArgs()[0])} server-start {_nodes[^1].PropertiesFile}

                """);
        }

        foreach (Process process in processes)
        {
            process.WaitForExit();
        }

        return processes.TrueForAll(static process => process.ExitCode == 0) ? ExitCodes.Success : ExitCodes.Failure;

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            if (OperatingSystem.IsWindows())
            {
                // The nodes share this console, so they have received the same event.
                return;
            }

            foreach (Process process in processes.Where(static process => !process.HasExited))
            {
                Termination.Ask(process.Id);
            }
        }
    }

    private Process Start(LocalClusterNode node)
    {
        string program = Environment.ProcessPath!;
        ProcessStartInfo start = new(program) { RedirectStandardOutput = true, RedirectStandardError = true };
        if (Path.GetFileNameWithoutExtension(program) == "dotnet")
        {
            start.ArgumentList.Add(Environment.GetCommandLineArgs()[0]);
        }

        start.ArgumentList.Add("server-start");
        start.ArgumentList.Add(node.PropertiesFile);
        Process process = new() { StartInfo = start, EnableRaisingEvents = true };
        process.OutputDataReceived += (_, line) => Relay(node, line.Data);
        process.ErrorDataReceived += (_, line) => Relay(node, line.Data);
        process.Exited += (_, _) => Relay(node, $"ended with exit code {process.ExitCode}");
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private bool AreReady(List<Process> processes)
    {
        long began = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(began) < StartTimeout
            && processes.TrueForAll(static process => !process.HasExited))
        {
            if (_ready.Count == _nodes.Count)
            {
                return true;
            }

            Thread.Sleep(50);
        }

        return false;
    }

    private void Relay(LocalClusterNode node, string? line)
    {
        if (line is not null)
        {
            Print($"node {node.Id} | {line}");
            if (line.Contains($"Node {node.Id} is ready", StringComparison.Ordinal))
            {
                _ready[node.Id] = true;
            }
        }
    }

    private void Print(string text)
    {
        lock (_lines)
        {
            _output.WriteLine(text);
            _output.Flush();
        }
    }
}
