using System.Collections.Immutable;
using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Protocol;

namespace Barnabas.ZooKeeper;

/// <summary>
/// The topics that are marked for deletion. Their znodes stay, and their names are taken, until every broker has
/// confirmed that its replicas are deleted: otherwise it would serve them as part of a new topic. The group
/// coordinators must have learned of the deletion too, since the next controller announces only what is still marked.
/// </summary>
internal sealed class TopicDeletions(TermMemory memory, Func<IEnumerable<BrokerId>> coordinators)
{
    private const string Subject = "deletions";
    private const int NamesMax = 5;

    private readonly SortedDictionary<string, Deletion> _deletions = new(StringComparer.Ordinal);

    public ImmutableSortedDictionary<Uuid, TopicImage> Topics { get; private set; } =
        ImmutableSortedDictionary<Uuid, TopicImage>.Empty;

    /// <summary>The topics that wait for no broker.</summary>
    public IEnumerable<string> Confirmed =>
        _deletions.Where(entry => !Missing(entry.Value).Any()).Select(static entry => entry.Key);

    public bool Contains(string topic) => _deletions.ContainsKey(topic);

    public void Add(TopicImage topic)
    {
        SortedSet<BrokerId> replicas =
            [.. ControlMessages.PartitionsOf(topic).SelectMany(static item => item.Partition.Replicas)];
        _deletions[topic.Name] = new Deletion(topic.Id, replicas, [], []) { HasPartitions = replicas.Count > 0 };
        Topics = Topics.SetItem(topic.Id, topic);
    }

    public void Remove(string topic)
    {
        if (_deletions.Remove(topic, out Deletion? deletion))
        {
            Topics = Topics.Remove(deletion.Id);
        }
    }

    /// <summary>Why a topic of this name cannot be created yet.</summary>
    public string Describe(string topic) =>
        _deletions.TryGetValue(topic, out Deletion? deletion) && Missing(deletion).Any()
            ? $"Topic '{topic}' is marked for deletion, which waits for broker {string.Join(", ", Missing(deletion))}."
            : $"Topic '{topic}' is marked for deletion.";

    /// <summary>True if the response concerns a deletion.</summary>
    public bool OnStopped(BrokerId broker, StopReplicaRequest request, StopReplicaResponse response)
    {
        HashSet<string> failed =
        [
            .. response.PartitionErrors.Where(static error => error.ErrorCode != 0)
                .Select(static error => error.TopicName),
        ];
        bool isConcerned = false;
        foreach (StopReplicaRequest.StopReplicaTopicState topic in request.TopicStates)
        {
            if (topic.PartitionStates[0].LeaderEpoch == ControlMessages.DuringDeletion
                && _deletions.TryGetValue(topic.TopicName, out Deletion? deletion))
            {
                isConcerned = true;
                _ = failed.Contains(topic.TopicName) ? deletion.Failed.Add(broker) : deletion.Awaited.Remove(broker);
            }
        }

        return isConcerned;
    }

    /// <summary>A broker has accepted the request. True if that may complete a deletion.</summary>
    public bool OnAnnounced(BrokerId broker, UpdateMetadataRequest request)
    {
        bool isConcerned = false;
        foreach (UpdateMetadataRequest.UpdateMetadataTopicState topic in request.TopicStates)
        {
            if (_deletions.TryGetValue(topic.TopicName, out Deletion? deletion)
                && deletion.Id == topic.TopicId
                && topic.PartitionStates is [{ Leader: ControlMessages.DuringDeletion }, ..])
            {
                isConcerned |= deletion.Informed.Add(broker) && deletion.Awaited.Count == 0;
            }
        }

        return isConcerned;
    }

    /// <summary>Names the brokers that block deletions, whenever that changes.</summary>
    public void ReportBlocked(MetadataImage image)
    {
        List<string> reasons = [];
        foreach (IGrouping<BrokerId, KeyValuePair<string, Deletion>> waiting in _deletions
            .SelectMany(
                static entry => entry.Value.Awaited, static (entry, broker) => (Deletion: entry, Broker: broker))
            .GroupBy(static item => item.Broker, static item => item.Deletion))
        {
            bool isAway = image.Brokers.GetValueOrDefault(waiting.Key) is null or { Fenced: true };
            string[] topics =
            [
                .. waiting.Where(entry => isAway || entry.Value.Failed.Contains(waiting.Key)).Select(entry => entry.Key)
            ];
            if (topics.Length > 0)
            {
                string more = topics.Length > NamesMax ? $" and {topics.Length - NamesMax} more topics" : "";
                string why = isAway ? "is not running" : "cannot delete its replicas until it is restarted";
                reasons.Add($"The deletion of {string.Join(", ", topics.Take(NamesMax))}{more} waits for broker "
                    + $"{waiting.Key}, which {why}");
            }
        }

        if (reasons.Count == 0)
        {
            memory.Resolve(Subject);
        }
        else
        {
            memory.Warn(Subject, string.Join(". ", reasons));
        }
    }

    /// <summary>A topic without partitions is not announced.</summary>
    private IEnumerable<BrokerId> Missing(Deletion deletion) =>
        deletion.Awaited.Count > 0 || !deletion.HasPartitions
            ? deletion.Awaited
            : coordinators().Except(deletion.Informed);

    private sealed record Deletion(
        Uuid Id, SortedSet<BrokerId> Awaited, HashSet<BrokerId> Failed, HashSet<BrokerId> Informed)
    {
        public required bool HasPartitions { get; init; }
    }
}
