using System.Collections.Immutable;

namespace Barnabas.Coordination;

/// <summary>Some partitions of a topic, with its name at the time.</summary>
internal sealed record ShareTopic(string Name, ImmutableSortedSet<int> Partitions);
