using Barnabas.Kernel;

namespace Barnabas.Coordination;

/// <summary>
/// Looks up the subscribed topics for one assignment. A topic may change meanwhile, but all members see the same state.
/// </summary>
internal sealed class AssignorTopics(ICoordinatorTopics topics)
{
    /// <summary>
    /// Members with the same subscription share the topics that were looked up for it. Most groups have only one.
    /// </summary>
    private const int SharedMax = 8;

    private readonly Dictionary<string, AssignorTopic> _looked = new(StringComparer.Ordinal);
    private readonly List<(string[] Names, string[]? Matched, AssignorTopic[] Topics)> _shared = [];

    /// <summary>See <see cref="IAssignment{TMember,TTarget}.Size"/>.</summary>
    public long SizeOf(IReadOnlyCollection<string> names, int members) =>
        ((long)names.Count * members) + names.Sum(name => (long)LookUp(name).PartitionCount);

    /// <summary>The topics that exist, sorted by id.</summary>
    /// <param name="matched">Further names, which a pattern has matched.</param>
    public AssignorTopic[] Of(string[] names, string[]? matched = null)
    {
        foreach ((string[] otherNames, string[]? otherMatched, AssignorTopic[] known) in _shared)
        {
            if (ReferenceEquals(matched, otherMatched) && names.SequenceEqual(otherNames, StringComparer.Ordinal))
            {
                return known;
            }
        }

        AssignorTopic[] sorted =
        [
            .. (matched is null ? names : names.Union(matched, StringComparer.Ordinal))
                .Select(LookUp)
                .Where(static topic => topic.PartitionCount > 0)
                .OrderBy(static topic => topic.Id),
        ];
        if (_shared.Count < SharedMax)
        {
            _shared.Add((names, matched, sorted));
        }

        return sorted;
    }

    private AssignorTopic LookUp(string name)
    {
        if (!_looked.TryGetValue(name, out AssignorTopic topic))
        {
            topic = topics.TryGetId(name, out Uuid id) ? new AssignorTopic(id, topics.PartitionCount(id)) : default;
            _looked.Add(name, topic);
        }

        return topic;
    }
}
