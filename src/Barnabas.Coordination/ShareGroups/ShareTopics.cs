using System.Collections.Immutable;
using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// For which partitions a share group has state at the share coordinators. A change is written here before it is sent
/// to them and again when it is complete, so that the next group coordinator knows what may exist. Immutable.
/// </summary>
/// <param name="Initializing">May have state.</param>
/// <param name="Initialized">Have state. Only these are assigned to members (I-100).</param>
/// <param name="Deleting">The names of topics of which some partitions may still have state.</param>
internal sealed record ShareTopics(
    ImmutableSortedDictionary<Uuid, ShareTopic> Initializing,
    ImmutableSortedDictionary<Uuid, ShareTopic> Initialized,
    ImmutableSortedDictionary<Uuid, string> Deleting)
{
    public static ShareTopics None { get; } = new(
        ImmutableSortedDictionary<Uuid, ShareTopic>.Empty,
        ImmutableSortedDictionary<Uuid, ShareTopic>.Empty,
        ImmutableSortedDictionary<Uuid, string>.Empty);

    public IEnumerable<Uuid> TopicIds => Initializing.Keys.Union(Initialized.Keys).Union(Deleting.Keys);

    /// <summary>Null if the topic is in none of the three.</summary>
    public string? NameOf(Uuid topicId) =>
        (Initialized.GetValueOrDefault(topicId) ?? Initializing.GetValueOrDefault(topicId))?.Name
        ?? Deleting.GetValueOrDefault(topicId);

    public ImmutableSortedSet<int> InitializedOf(Uuid topicId) => PartitionsOf(Initialized, topicId);

    public ImmutableSortedSet<int> InitializingOf(Uuid topicId) => PartitionsOf(Initializing, topicId);

    /// <summary>The partitions that members can get. This node may not know of the newest ones yet.</summary>
    public IEnumerable<int> AssignableOf(AssignorTopic topic) =>
        InitializedOf(topic.Id).Where(partition => partition < topic.PartitionCount);

    public ShareTopics BeginInitializing(Uuid topicId, ShareTopic topic) => this with
    {
        Initializing = With(Initializing, topicId, topic.Name, InitializingOf(topicId).Union(topic.Partitions)),
        Deleting = Deleting.Remove(topicId),
    };

    public ShareTopics EndInitializing(Uuid topicId, ShareTopic topic) => this with
    {
        Initializing = With(Initializing, topicId, topic.Name, InitializingOf(topicId).Except(topic.Partitions)),
        Initialized = With(Initialized, topicId, topic.Name, InitializedOf(topicId).Union(topic.Partitions)),
    };

    public ShareTopics BeginDeleting(Uuid topicId, string name) =>
        Without(topicId) with { Deleting = Deleting.SetItem(topicId, name) };

    public ShareTopics Without(Uuid topicId) =>
        new(Initializing.Remove(topicId), Initialized.Remove(topicId), Deleting.Remove(topicId));

    private static ImmutableSortedSet<int> PartitionsOf(
        ImmutableSortedDictionary<Uuid, ShareTopic> topics, Uuid topicId) =>
        topics.GetValueOrDefault(topicId)?.Partitions ?? [];

    private static ImmutableSortedDictionary<Uuid, ShareTopic> With(
        ImmutableSortedDictionary<Uuid, ShareTopic> topics,
        Uuid topicId,
        string name,
        ImmutableSortedSet<int> partitions) =>
        partitions.IsEmpty ? topics.Remove(topicId) : topics.SetItem(topicId, new ShareTopic(name, partitions));
}
