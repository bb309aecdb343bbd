using System.Runtime.InteropServices;

using Barnabas.Kernel;

namespace Barnabas.Replication;

/// <summary>
/// As in Apache Kafka, the metric of a topic counts each response of a session once for each of the topic's partitions
/// in it. For those that sleep, this adds them up about once a second. Guarded by the session.
/// </summary>
internal sealed class SleepingFetchCounts
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<TopicCounters, (int Sleeping, long CountedAt)> _topics = [];
    private long _responses;
    private MonotonicTime _due;

    /// <param name="change">1 if a partition of the topic goes to sleep, -1 if it is read again.</param>
    public void Change(LocalTopic? topic, int change)
    {
        if (topic is not null && Count(topic.Counters, change) == 0)
        {
            _topics.Remove(topic.Counters);
        }
    }

    public void OnResponse(MonotonicTime now)
    {
        _responses++;
        if (now >= _due)
        {
            _due = now + Interval;
            foreach (TopicCounters topic in _topics.Keys)
            {
                Count(topic, 0);
            }
        }
    }

    private int Count(TopicCounters topic, int change)
    {
        ref (int Sleeping, long CountedAt) state =
            ref CollectionsMarshal.GetValueRefOrAddDefault(_topics, topic, out _);
        topic.Add(TopicCount.Fetches, state.Sleeping * (_responses - state.CountedAt));
        state = (state.Sleeping + change, _responses);
        return state.Sleeping;
    }
}
