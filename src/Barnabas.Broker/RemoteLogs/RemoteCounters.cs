using System.Collections.Concurrent;
using Barnabas.Kernel;

namespace Barnabas.Broker;

/// <summary>The traffic between a broker and its remote store. From any thread.</summary>
public sealed class RemoteCounters
{
    private const int Kinds = (int)RemoteCount.BuildRemoteLogAuxStateErrors + 1;

    private readonly long[] _total = new long[Kinds];
    private readonly ConcurrentDictionary<string, long[]> _topics = new(StringComparer.Ordinal);

    /// <summary>How long reads from the store have taken, in microseconds.</summary>
    public Histogram ReadTimes { get; } = new();

    /// <summary>Searches by time.</summary>
    public Counter SearchesStarted { get; } = new();

    /// <summary>Answered or expired; never more than were started.</summary>
    public Counter SearchesEnded { get; } = new();

    public Counter SearchesExpired { get; } = new();

    public long Total(RemoteCount count) => Volatile.Read(ref _total[(int)count]);

    public IEnumerable<(string Topic, long Value)> ByTopic(RemoteCount count) =>
        _topics.Select(topic => (topic.Key, Volatile.Read(ref topic.Value[(int)count])));

    internal void Add(string topic, RemoteCount count, long amount = 1)
    {
        Interlocked.Add(ref _total[(int)count], amount);
        Interlocked.Add(ref _topics.GetOrAdd(topic, static _ => new long[Kinds])[(int)count], amount);
    }

    internal void Keep(Func<string, bool> exists)
    {
        foreach (string topic in _topics.Keys.Where(topic => !exists(topic)))
        {
            _topics.TryRemove(topic, out _);
        }
    }
}
