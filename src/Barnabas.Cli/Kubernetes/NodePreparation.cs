using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Barnabas.Broker;
using Barnabas.Configuration;
using Barnabas.Kernel;
using Barnabas.Platform;
using Barnabas.Storage;

namespace Barnabas.Cli;

/// <summary>The init container of a node: writes its configuration, and formats its volume if that is empty.</summary>
/// <param name="folder">Where the files go. It is in memory, because they contain secrets.</param>
internal sealed class NodePreparation(KubernetesApi api, NodeSpec spec, string folder, RetryLoop loop)
{
    private readonly ReleaseObjects _objects = new(api, spec.Access.Name);
    private readonly string _pod = KubernetesApi.Variable("POD_NAME");

    private int Ordinal => int.Parse(_pod.AsSpan(_pod.LastIndexOf('-') + 1), CultureInfo.InvariantCulture);

    /// <summary>Returns false if it must be called again later.</summary>
    public async Task<bool> TryAsync(CancellationToken cancellation)
    {
        ReleaseState release = await _objects.ReadAsync(withPods: false, cancellation).ConfigureAwait(false);
        if (!release.IsComplete)
        {
            return loop.Wait("Waiting for the StatefulSets");
        }

        NodePool pool = release.Pools.First(candidate => candidate.Name == spec.Pool);
        if (await KeysAsync(release, pool, cancellation).ConfigureAwait(false) is not { } keys)
        {
            return loop.Wait($"Waiting for an address of the service {_pod}-external");
        }

        WriteFiles(release, keys);
        NodeSetup setup = new(PropertiesFile.Parse(""), keys, new ProvidedValues());
        NodeConfiguration node = NodeRun.Accept(setup.Result, "config", Console.Error)
            ?? throw new CommandFailure("The configuration is invalid. Correct the values, and upgrade again.");
        try
        {
            return await PrepareVolumeAsync(release, pool, node, cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (
            failure is StorageFormatException or LogDirectoryException or CheckpointFormatException or DiskException)
        {
            throw new CommandFailure(failure.Message);
        }
    }

    private static string ToProperties(Dictionary<string, string> keys) =>
        string.Concat(keys.Select(static entry => $"{entry.Key}={StartCommand.Escape(entry.Value)}\n"));

    private async Task<bool> PrepareVolumeAsync(
        ReleaseState release, NodePool pool, NodeConfiguration node, CancellationToken cancellation)
    {
        IDisk disk = HostSystem.CreateDisk();
        string? stored = LogDirectories.ReadMeta(disk, node.MetadataLogDirectory)?.ClusterId;
        string? id = VolumeRules.ClusterId(release, stored, spec.Layout);
        VolumeClaim claim = new(pool.ClaimName(Ordinal), ClaimState.Empty, null, spec.Layout);
        ClaimState? recorded = pool.Claims.GetValueOrDefault(Ordinal)?.State;
        if (stored is null)
        {
            LogDirectories.RequireEmpty(disk, node.MetadataLogDirectory);
        }

        if (NextOfRestore(release, pool, node, stored, recorded) is var (state, waitsFor))
        {
            if (state != recorded)
            {
                string? restored = LogDirectories.ReadMeta(disk, node.MetadataLogDirectory)?.ClusterId;
                await _objects.RecordAsync(claim with { State = state, ClusterId = restored }, cancellation)
                    .ConfigureAwait(false);
            }

            return loop.Wait(waitsFor);
        }

        if (stored is null)
        {
            bool isNew = id is null;
            if (isNew && VolumeRules.ReasonToWait(release, pool, Ordinal) is { } reason)
            {
                if (recorded != ClaimState.Empty)
                {
                    await _objects.RecordAsync(claim, cancellation).ConfigureAwait(false);
                }

                return loop.Wait(reason);
            }

            // Recorded only afterwards: a crash in between must not leave an id that no controller has.
            id ??= Uuid.Random(new SystemEntropy()).ToString();
            StorageCommand.Format(
                node,
                id,
                isNew ? StorageCommand.Alone(node) : null,
                options => options with { NoInitialControllers = !isNew && pool.IsController },
                TextWriter.Null);
            loop.Log(isNew ? $"Formed the new cluster {id}" : $"Formatted an empty volume to join the cluster {id}");
        }

        if (recorded != ClaimState.Member)
        {
            await _objects.RecordAsync(claim with { State = ClaimState.Joined, ClusterId = id }, cancellation)
                .ConfigureAwait(false);
        }

        loop.Log($"Node {node.NodeId} of the cluster {id} can start");
        return true;
    }

    /// <summary>
    /// Takes a step of a restore, and returns the new state of the claim with the reason to wait. Null if no restore
    /// holds this node back. A volume with data that no restore has written continues its cluster.
    /// </summary>
    private (ClaimState State, string Reason)? NextOfRestore(
        ReleaseState release, NodePool pool, NodeConfiguration node, string? stored, ClaimState? recorded)
    {
        if (VolumeRules.HasStarted(release))
        {
            return null;
        }

        if (stored is not null)
        {
            // The claim is still Empty if the pod ended just after the download.
            return (recorded == ClaimState.Restored || (recorded == ClaimState.Empty && spec.Restore is not null))
                && VolumeRules.ReasonToAwaitRestores(release) is { } others ? (ClaimState.Restored, others) : null;
        }

        if (spec.Restore is not { } request)
        {
            return release.Claims.Any(static claim => claim.State == ClaimState.Restored)
                ? throw new CommandFailure(
                    "Other volumes are restored from a backup. Set tiering.restore.from again, or delete all claims.")
                : null;
        }

        if (VolumeRules.ReasonToAwaitVolumes(release) is { } unseen)
        {
            return (ClaimState.Empty, unseen);
        }

        return (ClaimState.Restored, Restore(release, pool, node, request));
    }

    private string Restore(ReleaseState release, NodePool pool, NodeConfiguration node, RestoreRequest request) =>
        Restorer.With(node, request, restorer =>
        {
            RestorePrinter.Print(restorer.Plan, Console.Out);
            RestorePrinter.Warn(restorer.Warnings, Console.Out);
            int needed = restorer.Plan.Brokers.LastOrDefault() + 1;
            if (needed > release.Pools.First(static nodePool => nodePool.IsBroker).Wanted)
            {
                throw new CommandFailure($"The backup has replicas on broker {needed - 1}. Set replicas={needed}.");
            }

            string id = $"{restorer.Plan.ClusterId}";
            if (release.Claims.Any(claim => (claim.ClusterId ?? id) != id))
            {
                throw new CommandFailure("Other volumes were restored from another backup, or under another name. "
                    + "Make sure that the old cluster is stopped, then delete all claims and begin again.");
            }

            bool isFirst = VolumeRules.IsFirstController(pool, Ordinal);
            restorer.Execute(isFirst ? StorageCommand.Alone(node) : null, !isFirst && pool.IsController, []);
            return $"Restored the backup {request.From} as the cluster {id}";
        });

    /// <summary>Null while the external address is unknown.</summary>
    private async Task<Dictionary<string, string>?> KeysAsync(
        ReleaseState release, NodePool pool, CancellationToken cancellation)
    {
        Dictionary<string, string> keys = new(StringComparer.Ordinal);
        if (spec.SecretConfig is { } file)
        {
            keys = InputFile.ReadEntries(new FileInfo(file), new Messages(OutputFormat.Text))
                .ToDictionary(static entry => entry.Key, static entry => entry.Value.Value);
            // It would make the node ignore the voters in its log.
            keys.Remove("controller.quorum.voters");
        }

        NodePool brokers = release.Pools.First(static candidate => candidate.IsBroker);
        spec.Config.ToList().ForEach(entry => keys[entry.Key] = ReplicationGoal.Resolve(entry.Value, brokers));
        string id = keys["node.id"] = (pool.FirstId + Ordinal).ToString(CultureInfo.InvariantCulture);
        keys["controller.quorum.bootstrap.servers"] = spec.Access.Addresses(
            release.Pools.First(static candidate => candidate.IsController), ClusterAccess.ControllerPort);
        keys["advertised.listeners"] = keys["advertised.listeners"].Replace("{pod}", _pod, StringComparison.Ordinal);
        if (spec.ExternalType is not null)
        {
            if (await ExternalAddressAsync(id, cancellation).ConfigureAwait(false) is not { } address)
            {
                return null;
            }

            keys["advertised.listeners"] += $",EXTERNAL://{address}";
        }

        if (spec.RackLabel is { } label)
        {
            JsonNode machine = await api
                .GetAsync($"/api/v1/nodes/{KubernetesApi.Variable("NODE_NAME")}", cancellation).ConfigureAwait(false);
            if ((string?)machine["metadata"]!["labels"]?[label] is { Length: > 0 } rack)
            {
                keys["broker.rack"] = rack;
            }
        }

        if (spec.Access.PasswordFile is { } password)
        {
            string jaas = ClusterAccess.Jaas(ClusterAccess.ReadSecret(password), isServer: true);
            keys["listener.name.controller.plain.sasl.jaas.config"] = jaas;
            keys["listener.name.brokers.plain.sasl.jaas.config"] = jaas;
        }

        return keys;
    }

    private async Task<string?> ExternalAddressAsync(string id, CancellationToken cancellation)
    {
        JsonNode service = await api
            .GetAsync($"/api/v1/namespaces/{api.Namespace}/services/{_pod}-external", cancellation)
            .ConfigureAwait(false);
        bool isNodePort = spec.ExternalType == "NodePort";
        JsonNode? ingress = service["status"]?["loadBalancer"]?["ingress"]?.AsArray().FirstOrDefault();
        string? host = spec.ExternalHost?.Replace("{id}", id, StringComparison.Ordinal)
            ?? (isNodePort ? KubernetesApi.Variable("HOST_IP") : (string?)(ingress?["hostname"] ?? ingress?["ip"]));
        int port = (int)service["spec"]!["ports"]![0]![isNodePort ? "nodePort" : "port"]!;
        return host is null ? null
            : host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port}" : $"{host}:{port}";
    }

    private void WriteFiles(ReleaseState release, Dictionary<string, string> keys)
    {
        Write("server.properties", ToProperties(keys));
        Write("client.properties", ToProperties(spec.Access.ClientKeys(release)));
        if (spec.Access.TlsFolder is { } tls)
        {
            _ = ClusterAccess.ReadSecret($"{tls}/ca.crt");
            Write("node.pem", $"{ClusterAccess.ReadSecret($"{tls}/tls.key")}\n"
                + $"{ClusterAccess.ReadSecret($"{tls}/tls.crt")}\n");
        }

        void Write(string name, string text) => PrivateFile.Write(
            Path.Combine(folder, name), replaces: true, file => file.Write(Encoding.UTF8.GetBytes(text)));
    }
}
