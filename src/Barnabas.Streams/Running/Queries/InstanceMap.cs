using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>Finds stores and keys on the instances of the application, as of the last rebalance. Pure.</summary>
/// <param name="sources">The source topics of the application.</param>
/// <param name="view">The instances and their tasks.</param>
/// <param name="topics">The topics of the cluster, for their partition counts.</param>
internal sealed class InstanceMap(
    SourceTopics sources, GroupView view, IReadOnlyDictionary<string, TopicInfo> topics)
{
    public IReadOnlyList<StreamsInstance> Instances() =>
    [
        .. view.ActiveByHost.Keys.Union(view.StandbyByHost.Keys)
            .OrderBy(static host => host.Host, StringComparer.Ordinal).ThenBy(static host => host.Port).Select(host =>
            {
                IReadOnlyList<TopicPartition> active = view.ActiveByHost.GetValueOrDefault(host, []);
                IReadOnlyList<TopicPartition> standby = view.StandbyByHost.GetValueOrDefault(host, []);
                return new StreamsInstance(host, StoresOf(active), active, StoresOf(standby), standby);
            }),
    ];

    /// <summary>Null if no store has this name, or if no known instance holds any partition of it.</summary>
    /// <param name="store">The name of the store.</param>
    /// <param name="key">Serializes the key for a topic: with a schema registry, the bytes depend on it.</param>
    /// <param name="partitioner">Returns the partition for their number; null hashes the key.</param>
    public KeyLocation? Locate(string store, Func<string, byte[]> key, Func<int, int>? partitioner)
    {
        if (Enumerable.Range(0, sources.Subtopologies.Count).Where(number => Has(number, store))
            .Select(static number => (int?)number).FirstOrDefault() is not { } subtopology)
        {
            return null;
        }

        // Not those of the known instances: the last one may just be moving.
        IReadOnlySet<SourceDefinition> before = sources.SourcesBefore(store);
        TopicInfo? source = topics.Values
            .Where(topic => sources.SourceOf(topic.Name) is { } source && before.Contains(source))
            .MaxBy(static topic => topic.Partitions.Count);
        if (source is not { Partitions.Count: > 0 and var partitions }
            || !view.ActiveByHost.Values.Concat(view.StandbyByHost.Values)
                .Any(held => held.Any(partition => sources.SubtopologyOf(partition.Topic) == subtopology)))
        {
            return null;
        }

        int found = partitioner?.Invoke(partitions) ?? Murmur2.Partition(key(source.Name), partitions);
        HostInfo[] active = [.. HostsOf(view.ActiveByHost, subtopology, found)];
        return new KeyLocation(
            found, active.Length > 0 ? active[0] : null, [.. HostsOf(view.StandbyByHost, subtopology, found)]);
    }

    private IEnumerable<HostInfo> HostsOf(
        IReadOnlyDictionary<HostInfo, IReadOnlyList<TopicPartition>> hosts, int subtopology, int partition) => hosts
        .Where(host => host.Value.Any(id =>
            id.Partition == partition && sources.SubtopologyOf(id.Topic) == subtopology))
        .Select(static host => host.Key);

    private HashSet<string> StoresOf(IReadOnlyList<TopicPartition> partitions) => partitions
        .Select(partition => sources.SubtopologyOf(partition.Topic)).OfType<int>().Distinct()
        .SelectMany(StoresOf).ToHashSet(StringComparer.Ordinal);

    private bool Has(int subtopology, string store) => StoresOf(subtopology).Contains(store);

    private IEnumerable<string> StoresOf(int subtopology) =>
        sources.Subtopologies[subtopology].OfType<ProcessorDefinition>().SelectMany(static node => node.Stores);
}
