using Barnabas.Kernel;

namespace Barnabas.Client;

/// <summary>
/// The topics in which a record has timed out waiting for a partition. Further records for partitions that such a topic
/// does not have need not wait again: with a wrong number, each would hold up the records behind it. Thread-safe.
/// </summary>
internal sealed class MissingPartitions(TimeProvider time)
{
    /// <summary>After this time a record waits again: the application may be about to add partitions.</summary>
    private static readonly TimeSpan MemoryMax = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (int Partitions, MonotonicTime Since)> _topics = new(StringComparer.Ordinal);

    /// <summary>Called when a record has timed out waiting for a partition that is not in this metadata.</summary>
    public void Add(TopicInfo topic)
    {
        MonotonicTime now = time.Monotonic;
        lock (_gate)
        {
            foreach ((string name, (int _, MonotonicTime since)) in _topics)
            {
                if (now - since >= MemoryMax)
                {
                    _topics.Remove(name);
                }
            }

            _topics[topic.Name] = (topic.PartitionArray.Length, now);
        }
    }

    /// <summary>
    /// True if a record has recently timed out waiting, and the topic has gained no partitions since.
    /// </summary>
    public bool Contains(TopicInfo topic)
    {
        lock (_gate)
        {
            return _topics.TryGetValue(topic.Name, out (int Partitions, MonotonicTime Since) entry)
                && entry.Partitions == topic.PartitionArray.Length
                && time.Monotonic - entry.Since < MemoryMax;
        }
    }
}
