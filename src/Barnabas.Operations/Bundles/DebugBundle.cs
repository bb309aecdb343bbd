using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Operations;

/// <summary>
/// The files of a troubleshooting archive. It contains no records, users, tokens or secret settings. What cannot be
/// collected is noted, and does not stop the rest. Not thread-safe.
/// </summary>
public sealed class DebugBundle
{
    /// <summary>For all files together, before compression.</summary>
    public const int BytesMax = 128 * 1024 * 1024;

    private readonly SortedDictionary<string, byte[]> _files = new(StringComparer.Ordinal);
    private readonly List<string> _missing = [];
    private long _bytes;

    /// <summary>For all configurations and logs that are added.</summary>
    public SecretFilter Secrets { get; } = new();

    public IReadOnlyCollection<string> Files => _files.Keys;

    /// <summary>What could not be collected, and why.</summary>
    public IReadOnlyList<string> Missing => _missing;

    /// <summary>Adds a file as it is, if it fits.</summary>
    public void Add(string name, string text) => Add(name, Encoding.UTF8.GetBytes(text));

    public void NoteMissing(string what, string reason) => _missing.Add(Secrets.Text($"{what}: {reason}"));

    /// <summary>Adds what the nodes report. Takes at most about four times the timeout.</summary>
    public async Task AddClusterAsync(ClusterClient client, TimeSpan timeout, CancellationToken cancellation = default)
    {
        ClusterStatus cluster;
        try
        {
            cluster = await client.ReadStatusAsync(new() { WithOffsets = true, Timeout = timeout }, cancellation)
                .ConfigureAwait(false);
        }
        catch (KafkaException error)
        {
            NoteMissing("the cluster", error.Message);
            return;
        }

        foreach (BrokerStatus broker in cluster.Brokers.Where(static broker => broker.State != BrokerState.Up))
        {
            NoteMissing($"broker {broker.Id}", broker.Failure ?? broker.State.ToString().ToLowerInvariant());
        }

        OperationsJson json = OperationsJson.Default;
        Add("health.json", ClusterHealth.Check(cluster), json.HealthReport);
        Add("events.json", await client.ReadEventsAsync(cluster, cancellation).ConfigureAwait(false),
            json.IReadOnlyListNodeEvent);
        Diagnoser diagnoser = new(client) { Timeout = timeout / 2 };
        Add("transactions.json", await diagnoser.OpenTransactionsAsync(cluster, cancellation).ConfigureAwait(false),
            json.IReadOnlyListTransactionStatus);
        using Deadline deadline = new(timeout, client.Time, cancellation);
        await AddBrokersAsync(client.Nodes, cluster, deadline).ConfigureAwait(false);

        // The largest comes last, so that it is what is left out.
        Add("status.json", cluster, json.ClusterStatus);
    }

    /// <summary>Writes a tar archive with gzip. Its files are in one folder, with <c>missing.txt</c>.</summary>
    public void WriteTo(Stream archive, string folder)
    {
        using GZipStream compressed = new(archive, CompressionLevel.Optimal, leaveOpen: true);
        using TarWriter tar = new(compressed);
        byte[] missing = Encoding.UTF8.GetBytes(string.Concat(_missing.Select(static line => $"{line}\n")));
        foreach ((string name, byte[] content) in _files.Append(KeyValuePair.Create("missing.txt", missing)))
        {
            using MemoryStream data = new(content);
            tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, $"{folder}/{name}") { DataStream = data });
        }
    }

    private static DescribeConfigsRequest ConfigsOf(ConfigResourceType type, IEnumerable<string> names) => new()
    {
        Resources =
        [
            .. names.Select(name => new DescribeConfigsRequest.DescribeConfigsResource
            {
                ResourceType = (sbyte)type,
                ResourceName = name,
                ConfigurationKeys = null,
            }),
        ],
    };

    private async Task AddBrokersAsync(NodeCalls nodes, ClusterStatus cluster, Deadline deadline)
    {
        BrokerInfo[] brokers = [.. NodeReports.Responding(cluster)];
        var requested = Array.ConvertAll(brokers, broker => (
            Folder: $"broker-{broker.Id}",
            Configs: nodes.SendAsync<DescribeConfigsResponse>(
                broker, ConfigsOf(ConfigResourceType.Broker, [$"{broker.Id}"]), deadline),
            Groups: nodes.SendAsync<ListGroupsResponse>(broker, new ListGroupsRequest(), deadline)));
        foreach (var broker in requested)
        {
            string file = $"{broker.Folder}/configs.txt";
            Add(file, Describe(file, await broker.Configs.ConfigureAwait(false), ConfigSource.Default, isExcept: true));
            (ListGroupsResponse? groups, KafkaException? failure) = await broker.Groups.ConfigureAwait(false);
            if (groups is not { ErrorCode: 0 })
            {
                NoteMissing($"{broker.Folder}/groups.txt", failure?.Message ?? $"{(ErrorCode)groups!.ErrorCode}");
                continue;
            }

            Add($"{broker.Folder}/groups.txt", string.Concat(groups.Groups.Select(static group =>
                $"\"{JsonEncodedText.Encode(group.GroupId)}\" {group.GroupType} {group.GroupState}\n")));
        }

        // A response has all keys of each topic, so many topics take several.
        StringBuilder topics = new();
        foreach (TopicStatus[] some in cluster.Topics.Chunk(500).TakeWhile(_ => brokers.Length > 0))
        {
            NodeResult<DescribeConfigsResponse> result = await nodes.SendAsync<DescribeConfigsResponse>(
                brokers[0], ConfigsOf(ConfigResourceType.Topic, some.Select(static topic => topic.Name)), deadline)
                .ConfigureAwait(false);
            topics.Append(Describe("topic-configs.txt", result, ConfigSource.DynamicTopic, isExcept: false));
            if (result.Failure is not null)
            {
                break;
            }
        }

        Add("topic-configs.txt", topics.ToString());
    }

    /// <summary>The settings from one source, or from all except that one.</summary>
    private string Describe(
        string file, NodeResult<DescribeConfigsResponse> response, ConfigSource source, bool isExcept)
    {
        List<DescribeConfigsResponse.DescribeConfigsResult> results = response.Response?.Results ?? [];
        ErrorCode? error = (ErrorCode?)results.Find(static result => result.ErrorCode != 0)?.ErrorCode;
        if ((response.Failure?.Message ?? error?.ToString()) is { } problem)
        {
            NoteMissing(file, problem);
        }

        return string.Concat(results.SelectMany(result => result.Configs
            .Where(config => (ConfigSource)config.ConfigSource == source != isExcept)
            .OrderBy(static config => config.Name, StringComparer.Ordinal)
            .Select(config => $"{result.ResourceName} {(ConfigSource)config.ConfigSource} {config.Name}="
                + $"{Secrets.Value(config.Name, config.Value ?? "", !config.IsSensitive)}\n")));
    }

    private void Add<T>(string name, T value, JsonTypeInfo<T> type) =>
        Add(name, JsonSerializer.SerializeToUtf8Bytes(value, type));

    private void Add(string name, byte[] content)
    {
        if (_bytes + content.Length > BytesMax)
        {
            NoteMissing(name, $"with its {Wording.Bytes(content.Length)}, the bundle would exceed its limit");
            return;
        }

        _bytes += content.Length;
        _files[name] = content;
    }
}
