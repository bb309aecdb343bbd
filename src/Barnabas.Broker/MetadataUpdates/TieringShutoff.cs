using Barnabas.Kernel;
using Barnabas.Metadata;
using Barnabas.Replication;
using Barnabas.Storage;

namespace Barnabas.Broker;

/// <summary>
/// Decides when the replicas of a topic whose remote storage was turned off give up their remote records. A broker
/// that learns of it late may have moved records there after it was turned on again. So the replicas first stop
/// deleting, and give up only if metadata from after that still have it off. On the metadata mailbox.
/// </summary>
internal sealed class TieringShutoff
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    private readonly IMetadataSource _source;
    private readonly LocalTopics _topics;
    private readonly LocalReplicas _replicas;
    private readonly TimeProvider _time;
    private readonly ActionTimer _timer;
    private readonly Dictionary<string, MonotonicTime> _heldSince = new(StringComparer.Ordinal);

    public TieringShutoff(IMetadataSource source, LocalTopics topics, LocalReplicas replicas, TimeProvider time)
    {
        (_source, _topics, _replicas, _time) = (source, topics, replicas, time);
        _timer = new(Check);
    }

    /// <summary>Applies the configuration that a topic has in the image, except for what must wait.</summary>
    public void Configure(MetadataImage image, LocalTopic topic)
    {
        if (TieredTopics.Contains(image, topic.Name) || !Has(topic, static log => log.Config.Tiering is not null))
        {
            _heldSince.Remove(topic.Name);
            _replicas.Configure(topic);
            return;
        }

        _replicas.Configure(topic, keepsRemote: true);
        if (!Has(topic, static log => log.Local.HasRemotePrefix))
        {
            _heldSince.Remove(topic.Name);
            _replicas.Configure(topic);
        }
        else if (_heldSince.TryAdd(topic.Name, _time.Monotonic) && _heldSince.Count == 1)
        {
            _source.Mailbox.Arm(_timer, CheckInterval);
        }
    }

    private static bool Has(LocalTopic topic, Func<PartitionLog, bool> test) =>
        Enumerable.Range(0, topic.PartitionCount)
            .Any(number => topic.Find(number) is { IsOnline: true } partition && test(partition.Log));

    private void Check()
    {
        foreach ((string name, MonotonicTime since) in _heldSince.ToList())
        {
            if (!_topics.TryFind(name, out LocalTopic? topic))
            {
                _heldSince.Remove(name);
            }
            else if (_source.CommittedAsOf >= since && !TieredTopics.Contains(_source.CommittedImage, name))
            {
                _heldSince.Remove(name);
                _replicas.Configure(topic);
            }
        }

        if (_heldSince.Count > 0)
        {
            _source.Mailbox.Arm(_timer, CheckInterval);
        }
    }
}
