using System.Globalization;
using System.Text.Json.Nodes;

namespace Barnabas.Cli;

/// <summary>Reads and changes the StatefulSets, pods and volume claims of one installation.</summary>
internal sealed class ReleaseObjects(KubernetesApi api, string cluster)
{
    private string Core => $"/api/v1/namespaces/{api.Namespace}";

    private string Sets => $"/apis/apps/v1/namespaces/{api.Namespace}/statefulsets";

    public async Task<ReleaseState> ReadAsync(bool withPods, CancellationToken cancellation)
    {
        JsonNode[] sets = await ListAsync(Sets, cancellation).ConfigureAwait(false);
        JsonNode[] pods = withPods ? await ListAsync($"{Core}/pods", cancellation).ConfigureAwait(false) : [];
        VolumeClaim[] claims =
            [.. (await ListAsync($"{Core}/persistentvolumeclaims", cancellation).ConfigureAwait(false)).Select(Claim)];
        return new([.. sets.Select(set => Pool(set, pods, claims)).OrderBy(static pool => pool.FirstId)], claims);
    }

    /// <summary>Sets the state of a claim, and those of its other fields that are not null.</summary>
    public Task RecordAsync(VolumeClaim claim, CancellationToken cancellation)
    {
        JsonObject annotations = new() { ["barnabas/state"] = claim.State.ToString() };
        JsonObject labels = new() { ["barnabas/cluster"] = cluster };
        if (claim.ClusterId is not null)
        {
            annotations["barnabas/cluster-id"] = claim.ClusterId;
        }

        if (claim.Factor is { } factor)
        {
            annotations["barnabas/replication-factor"] = factor.ToString(CultureInfo.InvariantCulture);
        }

        if (claim.Lowered is not null)
        {
            annotations["barnabas/lowered-min-insync"] = claim.Lowered;
        }

        if (claim.Layout is not null)
        {
            labels["barnabas/layout"] = claim.Layout;
        }

        JsonObject patch =
            new() { ["metadata"] = new JsonObject { ["annotations"] = annotations, ["labels"] = labels } };
        return api.SendAsync(HttpMethod.Patch, $"{Core}/persistentvolumeclaims/{claim.Name}", patch, cancellation);
    }

    public Task ScaleAsync(NodePool pool, int replicas, CancellationToken cancellation) => api.SendAsync(
        HttpMethod.Patch,
        $"{Sets}/{pool.Name}/scale",
        new JsonObject { ["spec"] = new JsonObject { ["replicas"] = replicas } },
        cancellation);

    /// <summary>A pod that serves is evicted, so that the disruption budget also counts a drain of machines.</summary>
    public Task RestartAsync(NodePod pod, bool evicts, CancellationToken cancellation)
    {
        JsonObject options = new() { ["preconditions"] = new JsonObject { ["uid"] = pod.Uid } };
        if (!evicts)
        {
            return api.SendAsync(HttpMethod.Delete, $"{Core}/pods/{pod.Name}", options, cancellation);
        }

        JsonObject eviction = new()
        {
            ["apiVersion"] = "policy/v1",
            ["kind"] = "Eviction",
            ["metadata"] = new JsonObject { ["name"] = pod.Name },
            ["deleteOptions"] = options,
        };
        return api.SendAsync(HttpMethod.Post, $"{Core}/pods/{pod.Name}/eviction", eviction, cancellation);
    }

    private static string NameOf(JsonNode item) => (string)item["metadata"]!["name"]!;

    private static string? Annotation(JsonNode item, string name) =>
        (string?)item["metadata"]!["annotations"]?[$"barnabas/{name}"];

    private static int Number(JsonNode set, string name) =>
        int.TryParse(Annotation(set, name), CultureInfo.InvariantCulture, out int number)
            ? number
            : throw new CommandFailure($"The StatefulSet {NameOf(set)} lacks the annotation barnabas/{name}.");

    private static VolumeClaim Claim(JsonNode claim) => new(
        NameOf(claim),
        Enum.TryParse(Annotation(claim, "state"), out ClaimState state) ? state : ClaimState.Unknown,
        Annotation(claim, "cluster-id"),
        (string?)claim["metadata"]!["labels"]?["barnabas/layout"])
    {
        Factor = int.TryParse(Annotation(claim, "replication-factor"), CultureInfo.InvariantCulture, out int factor)
            ? factor
            : null,
        Lowered = Annotation(claim, "lowered-min-insync"),
    };

    private static NodePool Pool(JsonNode set, JsonNode[] pods, VolumeClaim[] claims)
    {
        string name = NameOf(set);
        string[] roles = (Annotation(set, "roles") ?? "").Split(',');
        string? template = (string?)set["status"]?["updateRevision"];
        bool isObserved = (long?)set["status"]?["observedGeneration"] == (long?)set["metadata"]!["generation"];
        return new(
            name,
            Number(set, "first-id"),
            roles.Contains("broker"),
            roles.Contains("controller"),
            (int)set["spec"]!["replicas"]!,
            Number(set, "replicas"))
        {
            Revision = isObserved ? Annotation(set, "revision") : null,
            Pods = ByOrdinal(pods.Select(pod => Pod(pod, template)), $"{name}-", static pod => pod.Name),
            Claims = ByOrdinal(claims, $"data-{name}-", static claim => claim.Name),
        };
    }

    private static Dictionary<int, T> ByOrdinal<T>(IEnumerable<T> items, string prefix, Func<T, string> nameOf)
    {
        Dictionary<int, T> found = [];
        foreach (T item in items.Where(item => nameOf(item).StartsWith(prefix, StringComparison.Ordinal)))
        {
            if (int.TryParse(nameOf(item).AsSpan(prefix.Length), CultureInfo.InvariantCulture, out int ordinal))
            {
                found[ordinal] = item;
            }
        }

        return found;
    }

    private static NodePod Pod(JsonNode pod, string? template)
    {
        JsonNode metadata = pod["metadata"]!;
        JsonNode? node = pod["status"]?["containerStatuses"]?.AsArray()
            .FirstOrDefault(static container => (string?)container!["name"] == "barnabas");
        bool isReady = pod["status"]?["conditions"]?.AsArray()
            .Any(static candidate => (string?)candidate!["type"] == "Ready"
                && (string?)candidate["status"] == "True") == true;
        PodPhase phase = metadata["deletionTimestamp"] is not null ? PodPhase.Terminating
            : isReady ? PodPhase.Ready
            : node?["state"]?["running"] is not null ? PodPhase.Starting
            : PodPhase.Stopped;
        bool isOutdated = (string?)metadata["labels"]?["controller-revision-hash"] != template;
        return new(NameOf(pod), (string)metadata["uid"]!, phase, isOutdated);
    }

    private async Task<JsonNode[]> ListAsync(string path, CancellationToken cancellation)
    {
        JsonNode list = await api.GetAsync($"{path}?labelSelector=barnabas/cluster%3D{cluster}", cancellation)
            .ConfigureAwait(false);
        return [.. list["items"]!.AsArray().OfType<JsonNode>()];
    }
}
