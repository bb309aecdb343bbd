using Barnabas.Client;
using Barnabas.Kernel;

namespace Barnabas.Streams;

/// <summary>
/// Gets the end offsets of changelogs from the cluster, from which the leader computes the lag of each instance. Where
/// a source topic replaces the changelog, stores follow it up to the committed offset.
/// </summary>
internal sealed class ChangelogEnds
{
    /// <summary>
    /// Used if the cluster cannot be asked. With it, only the instance that runs a task counts as caught up.
    /// </summary>
    private const long Unknown = long.MaxValue / 2;

    private readonly StreamsOptions _options;
    private readonly Dictionary<int, List<string>> _changelogs = [];
    private readonly HashSet<string> _sources = new(StringComparer.Ordinal);

    public ChangelogEnds(Topology topology, StreamsOptions options, SourceTopics sources)
    {
        _options = options;
        InternalTopicNames names = topology.NamesFor(options.ApplicationId);
        for (int number = 0; number < sources.Subtopologies.Count; number++)
        {
            StoreBuilder[] stores = [.. sources.Subtopologies[number].OfType<ProcessorDefinition>()
                .SelectMany(static node => node.Stores).Distinct()
                .Select(store => topology.Stores.GetValueOrDefault(store)?.Builder).OfType<StoreBuilder>()
                .Where(static store => store.Logging || store.SourceTopic is not null)];
            List<string> changelogs = [.. stores.Select(store => store.SourceTopic ?? names.ChangelogOf(store.Name))];
            _sources.UnionWith(stores.Select(static store => store.SourceTopic).OfType<string>());
            if (changelogs.Count > 0)
            {
                _changelogs.Add(number, changelogs);
            }
        }
    }

    /// <summary>The sum of the end offsets of each task's changelogs. Tasks without a changelog are left out.</summary>
    public async Task<IReadOnlyDictionary<TaskId, long>> SumAsync(
        IReadOnlyCollection<TaskId> tasks, CancellationToken cancellation)
    {
        Dictionary<TaskId, List<TopicPartition>> wanted = tasks
            .Where(task => _changelogs.ContainsKey(task.Subtopology))
            .ToDictionary(static task => task, task => _changelogs[task.Subtopology]
                .ConvertAll(topic => new TopicPartition(topic, task.Partition)));
        if (wanted.Count == 0)
        {
            return new Dictionary<TaskId, long>();
        }

        try
        {
            KafkaAdmin admin = new(new AdminOptions(_options));
            await using (admin.ConfigureAwait(false))
            {
                IReadOnlyDictionary<TopicPartition, ListedOffset> ends = await admin.ListOffsetsAsync(
                    wanted.Values.SelectMany(static partitions => partitions)
                        .Where(partition => !_sources.Contains(partition.Topic))
                        .ToDictionary(static partition => partition, static _ => OffsetSpec.Latest),
                    cancellation: cancellation).ConfigureAwait(false);
                Dictionary<TopicPartition, long> committed = _sources.Count == 0 ? [] : (await admin
                    .ListGroupOffsetsAsync(_options.ApplicationId, cancellation).ConfigureAwait(false))
                    .ToDictionary(static listed => listed.Partition, static listed => listed.Committed.Offset.Value);
                return wanted.ToDictionary(
                    static entry => entry.Key,
                    entry => entry.Value.Sum(partition => ends.TryGetValue(partition, out ListedOffset end)
                        ? end.Offset?.Value ?? 0
                        : committed.GetValueOrDefault(partition)));
            }
        }
        catch (KafkaException)
        {
            return wanted.ToDictionary(static entry => entry.Key, static _ => Unknown);
        }
    }
}
