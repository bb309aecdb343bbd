using System.Globalization;
using System.Text;
using Barnabas.Configuration;
using Barnabas.Security;

namespace Barnabas.Client.Testing;

/// <summary>The ports, directories and configurations of the nodes of a cluster. Their ids begin with 1.</summary>
internal sealed class ClusterLayout
{
    private const int ReplicasMax = 3;

    private static readonly string[] InternalTopics =
        ["offsets.topic", "transaction.state.log", "share.coordinator.state.topic"];

    private readonly int[] _clientPorts;
    private readonly int[] _controllerPorts;
    private readonly SecureSetup? _security;

    public ClusterLayout(EmbeddedClusterOptions options, string root)
    {
        Options = options;
        Root = root;
        CheckStoredNodes();
        HashSet<int> taken = [.. options.Ports ?? [], .. options.Registry?.Ports ?? []];
        _clientPorts = [.. options.Ports ?? ChoosePorts(taken)];
        _controllerPorts = ChoosePorts(taken);
        RegistryPorts = options.Registry is null ? [] : options.Registry.Ports ?? ChoosePorts(taken);
        // A node whose port is taken by another cluster while it is stopped must not be mistaken for one of that.
        ClusterId = options.Nodes == 1 || options.DataDirectory is not null
            ? Convert.ToBase64String(Encoding.ASCII.GetBytes("embedded-broker!")).TrimEnd('=')
            : $"embedded{Guid.NewGuid():N}"[..21] + "A";
        if (options.IsSecure)
        {
            _security = new SecureSetup(root);
            Credentials =
            [
                new("security.protocol", "SASL_SSL"),
                new("sasl.mechanism", SecureSetup.Mechanism),
                new("sasl.username", SecureSetup.User),
                new("sasl.password", _security.Prepare([], TimeProvider.System.GetUtcNow())),
                new("ssl.ca.pem", File.ReadAllText(_security.AuthorityFile)),
            ];
        }
    }

    public EmbeddedClusterOptions Options { get; }

    public string Root { get; }

    public string ClusterId { get; }

    /// <summary>The properties that a client needs besides the addresses.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Credentials { get; } = [];

    public IEnumerable<int> Ids => Enumerable.Range(1, Options.Nodes);

    public IReadOnlyDictionary<int, int> NodeOfPort =>
        Ids.SelectMany(id => new[] { (_clientPorts[id - 1], id), (_controllerPorts[id - 1], id) }).ToDictionary();

    /// <summary>The ports that were chosen automatically.</summary>
    public List<int> ChosenPorts { get; } = [];

    /// <summary>In the order of the nodes; empty without a schema registry.</summary>
    public IReadOnlyList<int> RegistryPorts { get; }

    /// <summary>The certificate of the authority; null unless the cluster is secure.</summary>
    public string? AuthorityFile => _security?.AuthorityFile;

    public string AddressOf(int id) => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{_clientPorts[id - 1]}");

    public string DirectoryOf(int id) => Options.Nodes == 1 ? Root : Path.Combine(Root, $"node-{id}");

    /// <exception cref="ArgumentException">A property is invalid; the message names it.</exception>
    public NodeConfiguration ConfigurationOf(int id)
    {
        Dictionary<string, string> all = Defaults();
        Dictionary<string, string> own = FixedProperties(id);
        foreach ((string key, string value) in Options.Properties.Concat(own))
        {
            all[key] = value;
        }

        NodeConfigurationResult parsed = NodeConfiguration.Parse(PropertiesFile.Parse(string.Join(
            '\n', all.Select(pair => $"{pair.Key}={(Options.IsLenient ? pair.Value : Escape(pair.Value))}"))));
        List<string> errors = [.. parsed.Problems.Select(static problem => problem.Message)];
        if (!Options.IsLenient)
        {
            errors.AddRange(Options.Properties.Keys.Where(own.ContainsKey)
                .Select(static key => $"{key} is set by the cluster and cannot be changed"));
            errors.AddRange(Options.Properties.Keys.Where(static key => key == SchemaRegistryKeys.Listener.Name)
                .Select(static key =>
                    $"instead of {key}, use WithSchemaRegistry of the package Barnabas.Client.Testing.SchemaRegistry"));
            errors.AddRange(parsed.Notes.Where(static note => ConfigTables.Broker.Find(note.Key) is null)
                .Select(static note => note.Message.Replace(" and is ignored", "", StringComparison.Ordinal)));
        }

        return errors.Count == 0 ? parsed.Configuration! : throw new ArgumentException(string.Join('\n', errors));
    }

    private int[] ChoosePorts(HashSet<int> taken)
    {
        int[] ports = new int[Options.Nodes];
        for (int i = 0; i < ports.Length; i++)
        {
            do
            {
                ports[i] = LoopbackPort.Choose();
            }
            while (!taken.Add(ports[i]));
        }

        ChosenPorts.AddRange(ports);
        return ports;
    }

    private void CheckStoredNodes()
    {
        int stored = File.Exists(Path.Combine(Root, "meta.properties"))
            ? 1
            : Directory.Exists(Root) ? Directory.GetDirectories(Root, "node-?").Length : 0;
        if (stored > 0 && stored != Options.Nodes)
        {
            throw new ArgumentException(
                $"{Root} has the data of {stored} nodes, but Nodes is {Options.Nodes}. Use another DataDirectory.");
        }
    }

    private static string Escape(string value) =>
        value.Replace("\\", "\\\\", StringComparison.Ordinal).ReplaceLineEndings("\\n");

    // For fast tests: no initial rebalance delay, one partition per internal topic, and a short session.
    private Dictionary<string, string> Defaults()
    {
        Dictionary<string, string> all = new(_security?.NodeProperties ?? [])
        {
            ["group.initial.rebalance.delay.ms"] = "0",
        };
        foreach (string topic in InternalTopics)
        {
            all[$"{topic}.num.partitions"] = "1";
        }

        if (Options.Nodes > 1)
        {
            all["default.replication.factor"] = $"{Math.Min(Options.Nodes, ReplicasMax)}";
            all["min.insync.replicas"] = Options.Nodes < ReplicasMax ? "1" : "2";
            all["broker.heartbeat.interval.ms"] = "500";
            all["broker.session.timeout.ms"] = "3000";
            // Tests rely on a replaced node being fenced, so that new clients do not get its outdated metadata.
            all["barnabas.silence.timeout.ms"] = "600000";
        }

        AddReplication(all);
        return all;
    }

    private Dictionary<string, string> FixedProperties(int id)
    {
        // A node that is alone never connects to itself, and needs no known port for its controller.
        int controllerPort = Options.Nodes == 1 ? 0 : _controllerPorts[id - 1];
        string protocol = Options.IsSecure ? "SASL_SSL" : "PLAINTEXT";
        Dictionary<string, string> all = new()
        {
            ["process.roles"] = "broker,controller",
            ["node.id"] = $"{id}",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] =
                string.Join(',', Ids.Select(voter => $"{voter}@127.0.0.1:{_controllerPorts[voter - 1]}")),
            ["listeners"] = $"{protocol}://{AddressOf(id)},CONTROLLER://127.0.0.1:{controllerPort}",
            ["log.dirs"] = DirectoryOf(id).Replace('\\', '/'),
        };
        if (Options.IsLenient)
        {
            AddReplication(all);
        }

        return all;
    }

    private void AddReplication(Dictionary<string, string> all)
    {
        foreach (string topic in InternalTopics)
        {
            all[$"{topic}.replication.factor"] = $"{Math.Min(Options.Nodes, ReplicasMax)}";
        }

        all["transaction.state.log.min.isr"] = Options.Nodes < ReplicasMax ? "1" : "2";
        all["share.coordinator.state.topic.min.isr"] = all["transaction.state.log.min.isr"];
    }
}
